// Returns a stack to a revision from its history.
import { isJob } from "@swarmkit/spec";
import { CliError } from "../../base/errors.ts";
import { asReviewed } from "../../operations/admission.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toAcceptedCodes } from "../../operations/history/obstacles.ts";
import { findRevision } from "../../operations/history/revision-flag.ts";
import { reportActivity } from "../../operations/progress-output.ts";
import { confirmRisks } from "../../operations/risks.ts";
import { awaitGone } from "../apply/await-gone.ts";
import type { DeploymentLease } from "../apply/deployment-lease.ts";
import { removeParts } from "../apply/remove-parts.ts";
import { StackWait } from "../apply/stack-wait.ts";
import type { Step } from "../apply/steps.ts";
import type { WriteOptions } from "../apply/write-changes.ts";
import { claimKeys, givesUpClaim } from "../plan/claims.ts";
import { listVersions, loadPresent, nameOf, type Present } from "../present.ts";
import { storeWithRollback } from "../stored/keep-project.ts";
import { awaitUnchanged } from "./await-unchanged.ts";
import { judgeHistory, specsOf } from "./judge-revisions.ts";
import {
  applySteps,
  chooseRevision,
  findUnfinishedTarget,
  loadRejectedSpecs,
  nameStep,
  planRollback,
  type RollbackPlan,
  type RollbackStep,
  toChange,
  toRollbackCause,
  withReleases,
} from "./plan-rollback.ts";
import { type Change, withRevision } from "./record-revision.ts";
import { loadStackHistory, type StackRevision } from "./stack-history.ts";

export interface PreparedRollback
  extends RollbackPlan,
    Pick<Change, "specs" | "stack" | "startedMs"> {
  readonly present: Present;
  readonly acceptedCodes: readonly string[];
  readonly revision: StackRevision;
}

/** Changes nothing. Throws CliError if the revision cannot be restored. */
export async function prepareRollback(
  context: CommandContext,
  stack: string,
  flags: { readonly to?: number | undefined; readonly force?: boolean | undefined },
): Promise<PreparedRollback> {
  const startedMs = context.now();
  const [history, present] = await Promise.all([
    loadStackHistory(context.client, stack),
    loadPresent(context, stack),
  ]);
  if (history.length === 0) await checkStackVisible(context.client, stack, "roll back");
  const judged = judgeHistory(history, present, stack);
  const to = flags.to ?? findUnfinishedTarget(history);
  const revision =
    to === undefined
      ? chooseRevision(judged, present, stack, await loadRejectedSpecs(context, present, stack))
      : findRevision(judged, to, { kind: "stack", name: stack });
  // The leader knows only the history of the services that still exist.
  if (revision.isUnreleased && flags.force !== true) {
    const what = `cannot roll back stack ${stack} to revision ${revision.number}`;
    throw new CliError("failed", {
      what,
      why: "it was never released, and a rollback skips pre-deploy hooks and canaries",
      remedy: "choose another revision, or use --force to run it anyway",
    });
  }
  const acceptedCodes = toAcceptedCodes(flags);
  const { risks, steps } = await planRollback(context, present, stack, revision, acceptedCodes);
  const specs = applySteps(specsOf(present, stack), steps);
  return { stack, startedMs, acceptedCodes, present, revision, risks, steps, specs };
}

export async function applyRollback(
  asking: CommandContext,
  rollback: PreparedRollback,
  options: WriteOptions,
  message = "",
): Promise<void> {
  const given = { ...asking, acceptedRisks: await confirmRisks(asking, rollback.risks) };
  const { acceptedCodes, revision, stack } = rollback;
  const { isDetached, isQuiet } = options;
  const context = asReviewed(given, toAcceptedCodes({ force: revision.isUnreleased }));
  const cause = toRollbackCause(revision);
  const pending = rollback.steps.map(nameStep);
  const hooks = await storeWithRollback(given, stack, revision.number);
  const change = { ...rollback, ...hooks, cause, intent: cause, pending, message, isDetached };
  await withRevision(context, change, async (lease, present) => {
    // Until the lease was taken, an earlier deployment could still write.
    const isStale = listVersions(present, stack) !== listVersions(rollback.present, stack);
    const { risks, steps } = isStale
      ? await planRollback(given, present, stack, revision, acceptedCodes)
      : rollback;
    if (isStale) await confirmRisks(given, risks);
    await lease.setPending(steps.map(nameStep));
    const restoring = steps.slice(0, steps.findLastIndex(({ kind }) => kind !== "remove") + 1);
    const listPending = (): readonly string[] => steps.slice(restoring.length).map(nameStep);
    const wait = new StackWait(context, isQuiet, context.timeoutMs, { listPending });
    try {
      await restoreAll(
        context,
        { steps: withReleases(restoring), lease, cause: `stack ${cause}`, wait },
        options,
      );
      // A service that an earlier attempt has restored may still need the services that are removed next.
      await awaitUnchanged(context, { lease, present, stack, steps, wait }, options);
    } catch (error) {
      await lease.checkAfter(error);
      throw error;
    }
    await lease.check();
    const removals = steps
      .slice(restoring.length)
      .filter((step) => step.kind === "remove")
      .map(({ service }) => ({ kind: "service", id: service.id, name: nameOf(service) }) as const);
    await removeParts(context, removals, { isQuiet, waits: !isDetached, leases: [lease] });
    return undefined;
  });
}

interface Rollback {
  readonly steps: readonly RollbackStep[];
  readonly lease: DeploymentLease;
  readonly cause: string;
  readonly wait: StackWait;
}

async function restoreAll(
  context: CommandContext,
  { cause, lease, steps, wait }: Rollback,
  { isDetached, isQuiet }: WriteOptions,
): Promise<void> {
  const names = new Set<string>();
  const toRequest = (step: RollbackStep): Step => ({
    name: nameStep(step),
    request: toChange(step, cause),
    isFinal: true,
    onApplied(service) {
      if (step.kind === "remove")
        reportActivity(context, isQuiet ? "" : `Removing service ${nameStep(step)}`);
      // A restored job has not been started, so the result of its last run says nothing about the rollback.
      else if (service !== undefined && (step.kind === "create" || !isJob(service.spec))) {
        wait.addWritten(service);
        names.add(nameOf(service));
      }
    },
  });
  if (!(await lease.tryApply(steps.map(toRequest)))) {
    // The replacements and handovers of a large stack may still fit in one transaction.
    const isAlone = (step: RollbackStep): boolean =>
      step.kind === "update" &&
      !givesUpClaim(step.service, step.spec) &&
      claimKeys(step.spec).join() === claimKeys(step.service.spec).join();
    await lease.apply(steps.filter((step) => !isAlone(step)).map(toRequest));
    for (const step of steps.filter(isAlone)) await lease.apply([toRequest(step)]);
  }
  if (isDetached) return;
  await awaitGone(
    context,
    steps.flatMap((step) => (step.kind === "remove" ? [step.service.id] : [])),
  );
  await wait.until(names, () => false);
}
