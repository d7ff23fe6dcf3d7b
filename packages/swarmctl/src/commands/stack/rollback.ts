import type { Service } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { warnOfBackups } from "../../operations/backup/warn-of-backups.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import { warnIfRouted } from "../../operations/down-proxies.ts";
import { findService } from "../../operations/find-object.ts";
import { type MessageFlag, messageFlag } from "../../operations/history/messages.ts";
import { forceFlag, unreleasedRefusal } from "../../operations/history/obstacles.ts";
import { findRevision, revisionFlag } from "../../operations/history/revision-flag.ts";
import { awaitUnchanged } from "../../stack/await-unchanged.ts";
import { DeploymentRecord } from "../../stack/deployment-record.ts";
import { formatLines } from "../../stack/format-plan.ts";
import { judgeHistory, specsOf } from "../../stack/judge-revisions.ts";
import {
  applySteps,
  chooseRevision,
  describeStep,
  findUnfinishedTarget,
  planRollback,
  type RollbackStep,
  toRollbackCause,
} from "../../stack/plan-rollback.ts";
import { loadPresent, nameOf } from "../../stack/present.ts";
import { withRevision } from "../../stack/record-revision.ts";
import { removeParts } from "../../stack/remove-parts.ts";
import { loadStackHistory } from "../../stack/stack-history.ts";
import { StackWait } from "../../stack/stack-wait.ts";
import type { WriteOptions } from "../../stack/write-changes.ts";

interface Flags extends MessageFlag, WaitFlags, YesFlag {
  readonly to: number;
  readonly force: boolean;
  readonly dryRun: boolean;
}

export const stackRollback: AnyCommand = defineCommand<Flags>({
  summary: "Return a stack's services, configs and secrets to an earlier deployment",
  argument: { name: "stack" },
  flags: {
    to: {
      ...revisionFlag,
      summary: "return to this revision (default: the previous successful one)",
    },
    force: forceFlag,
    ...messageFlag,
    dryRun: { kind: "switch", summary: "show the plan without changing anything" },
    ...yesFlag,
    ...waitFlags,
  },
  async run(context, { names: [stack], flags }) {
    const [history, present] = await Promise.all([
      loadStackHistory(context.client, stack),
      loadPresent(context, stack),
    ]);
    if (history.length === 0) await checkStackVisible(context.client, stack, "roll back");
    const judged = judgeHistory(history, present, stack);
    const to = flags.to ?? findUnfinishedTarget(history);
    const revision =
      to === undefined
        ? chooseRevision(judged, present, stack)
        : findRevision(judged, to, { kind: "stack", name: stack });
    const steps = await planRollback(context, present, stack, revision);
    if (revision.isUnreleased && flags.force !== true) {
      const what = `cannot roll back stack ${stack} to revision ${revision.number}`;
      throw new CliError("failed", { what, ...unreleasedRefusal });
    }
    const options = { isDetached: flags.detach === true, isQuiet: flags.quiet === true };
    const heading =
      steps.length === 0 ? `Stack ${stack} already matches` : `Rolling back stack ${stack} to`;
    if (!options.isQuiet || flags.dryRun === true)
      context.write(
        `${heading} revision ${revision.number}\n${formatLines(steps.map(describeStep))}`,
      );
    if (flags.dryRun === true) return;
    const awaitRest = (): Promise<void> =>
      awaitUnchanged(context, { present, stack, steps }, options);
    if (steps.length === 0) return await awaitRest();
    const lost = steps.flatMap((step) => (step.kind === "remove" ? [nameOf(step.service)] : []));
    if (flags.yes !== true) await confirmRemoval(context, lost, { what: "nothing was changed" });
    const cause = toRollbackCause(revision);
    const specs = applySteps(specsOf(present, stack), steps);
    if (!options.isQuiet) await warnOfBackups(context, specs, specsOf(present, stack));
    const record = new DeploymentRecord(context, stack, cause);
    const { message = "" } = flags;
    await withRevision(
      context,
      { stack, cause, message, present, history, specs, isDetached: options.isDetached },
      () => apply(context, { steps, record, cause: `stack ${cause}` }, options).then(awaitRest),
    );
    await warnIfRouted(context, [...specsOf(present, stack), ...specs]);
  },
});

interface Rollback {
  readonly steps: readonly RollbackStep[];
  readonly record: DeploymentRecord;
  readonly cause: string;
}

async function apply(
  context: CommandContext,
  { cause, record, steps }: Rollback,
  { isDetached, isQuiet }: WriteOptions,
): Promise<void> {
  await record.claim();
  const wait = new StackWait(context, isQuiet, context.timeoutMs);
  const names = new Set<string>();
  const lastRestored = steps.findLastIndex(({ kind }) => kind !== "remove");
  for (const [index, step] of steps.entries()) {
    await record.check();
    if (step.kind === "remove") {
      const removal = { kind: "service", id: step.service.id, name: nameOf(step.service) } as const;
      // A service that is restored later may write to the same volume.
      const waits = !isDetached || index < lastRestored;
      await removeParts(context, [removal], { isQuiet, waits });
      continue;
    }
    const service = await restore(context, step, cause);
    // A restored job has not been started, so the result of its last run says nothing about the rollback.
    if (service !== undefined && (step.kind === "create" || !isJob(service.spec))) {
      wait.addWritten(service);
      names.add(nameOf(service));
    }
    // The version that is being replaced may still need the services that are removed next.
    if (index === lastRestored && !isDetached) await wait.until(names, () => false);
  }
}

async function restore(
  context: CommandContext,
  step: Exclude<RollbackStep, { kind: "remove" }>,
  cause: string,
): Promise<Service | undefined> {
  const { client } = context;
  const { spec } = step;
  if (step.kind === "create") return (await client.call("RestoreService", { spec, cause })).service;
  const { service } = await changeNewest(step.service, {
    look: () => findService(context, step.service.id),
    write: ({ id: serviceId, meta }) =>
      client.call("RestoreService", { serviceId, serviceVersion: meta.version, spec, cause }),
  });
  return service;
}
