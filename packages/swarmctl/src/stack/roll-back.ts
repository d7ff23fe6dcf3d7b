// Returns a stack to a revision from its history.
import type { Service } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { CliError } from "../base/errors.ts";
import type { CommandContext } from "../cli/command/context.ts";
import { checkStackVisible } from "../operations/caller-rights.ts";
import { changeNewest } from "../operations/change-newest.ts";
import { warnIfRouted } from "../operations/down-proxies.ts";
import { findService } from "../operations/find-object.ts";
import { unreleasedRefusal } from "../operations/history/obstacles.ts";
import { findRevision } from "../operations/history/revision-flag.ts";
import { awaitUnchanged } from "./await-unchanged.ts";
import { DeploymentRecord } from "./deployment-record.ts";
import { judgeHistory, specsOf } from "./judge-revisions.ts";
import {
  applySteps,
  chooseRevision,
  findUnfinishedTarget,
  planRollback,
  type RollbackStep,
  toRollbackCause,
} from "./plan-rollback.ts";
import { loadPresent, nameOf } from "./present.ts";
import { type Change, withRevision } from "./record-revision.ts";
import { removeParts } from "./remove-parts.ts";
import { loadStackHistory, type StackRevision } from "./stack-history.ts";
import { StackWait } from "./stack-wait.ts";
import type { WriteOptions } from "./write-changes.ts";

export interface PreparedRollback extends Pick<Change, "history" | "present" | "specs" | "stack"> {
  readonly revision: StackRevision;
  readonly steps: readonly RollbackStep[];
}

/** Changes nothing. Throws CliError if the revision cannot be restored. */
export async function prepareRollback(
  context: CommandContext,
  stack: string,
  flags: { readonly to?: number | undefined; readonly force?: boolean | undefined },
): Promise<PreparedRollback> {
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
  const specs = applySteps(specsOf(present, stack), steps);
  return { stack, history, present, revision, steps, specs };
}

export async function applyRollback(
  context: CommandContext,
  rollback: PreparedRollback,
  options: WriteOptions,
  message = "",
): Promise<void> {
  const { present, revision, specs, stack, steps } = rollback;
  const cause = toRollbackCause(revision);
  const record = new DeploymentRecord(context, stack, cause);
  const change = { ...rollback, cause, message, isDetached: options.isDetached };
  await withRevision(context, change, async () => {
    await apply(context, { steps, record, cause: `stack ${cause}` }, options);
    await awaitUnchanged(context, rollback, options);
  });
  await warnIfRouted(context, [...specsOf(present, stack), ...specs]);
}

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
