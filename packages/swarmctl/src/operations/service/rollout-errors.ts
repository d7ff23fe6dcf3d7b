// Errors for a service that did not converge.

import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted, toDuration } from "@swarmkit/spec";
import { adviseOnBudgetWait, describeBudgetWait, findBudgetWait } from "@swarmkit/spec/budget-wait";
import { isInOvertime } from "@swarmkit/spec/health";
import { formatDuration } from "@swarmkit/spec/parse";
import {
  adviseOnHostData,
  adviseWayBack,
  placeOf,
  suggestSetting,
  suggestStartPeriod,
  type WayBack,
} from "@swarmkit/spec/problems";
import { annotateRollback, findHookTask } from "@swarmkit/spec/release-history";
import { findHookObstacle } from "@swarmkit/spec/releases";
import { type Remedy, wireTexts } from "@swarmkit/spec/text";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { readSwarm } from "../../client/load-state.ts";
import { describeRpcError, RpcError, skipFailure } from "../../client/rpc-error.ts";
import { formatPinnedImage } from "../../format/images.ts";
import type { CommandContext } from "../command/context.ts";
import { quoteLastLines } from "../last-log-lines.ts";
import { describeEffect } from "../rollout/describe-effect.ts";
import { hasHookFailed, type Verdict } from "../rollout/judge.ts";
import { toRefusedStopError, toUnmountedError } from "../rollout/stopping-tasks.ts";
import { loadWayBack } from "./load-way-back.ts";
import type { WatchFailure } from "./services-watch.ts";

const removedWhy = "another client removed it while this command was waiting";

interface Advice {
  /** How the user can change the service. */
  readonly update?: string;
  readonly wayBack?: WayBack | undefined;
  readonly lastCrash?: Task | undefined;
  /** The verdict may quote the error of one of these. */
  readonly tasks?: readonly Task[] | undefined;
  /** Completes "service NAME …". */
  readonly effect?: string | undefined;
  readonly service?: Service | undefined;
}

/**
 * Like `endOf`, with the effect on the service's users, the way back, and the last log lines of the task that has failed.
 * `stack` is set if the service is part of a stack's release.
 */
export async function explainEnd(
  context: CommandContext,
  { verdict, watched }: WatchFailure,
  timeoutMs: number | undefined,
  { stack, ...advice }: Pick<Advice, "update"> & { readonly stack?: string | undefined } = {},
): Promise<CliError> {
  const { id, lastCrash, name, view } = watched;
  const effect = view && describeEffect(view, verdict, context.now());
  const service = view?.service;
  // Only a paused update shows that the service's own previous spec is better.
  const isPaused = verdict.kind === "paused";
  const found =
    service && (isPaused || stack)
      ? await loadWayBack(context, { service, stack }, view?.tasks)
      : undefined;
  const error = endOf(verdict, name, timeoutMs, {
    ...advice,
    wayBack: isPaused || found?.action?.kind === "rollback-stack" ? found : undefined,
    effect,
    lastCrash,
    service,
    tasks: view?.tasks,
  });
  const blamed = ("why" in verdict ? verdict.task : undefined) ?? lastCrash;
  const { task = blamed, why = error.parts.why } =
    (await readSwarm(context.client, (state) => ({
      task: hasHookFailed(verdict) ? findHookTask(state, id) : undefined,
      why:
        verdict.kind === "rolled-back" && service
          ? annotateRollback(error.parts.why, state, service)
          : undefined,
    })).catch(skipFailure)) ?? {};
  const log = task && (await quoteLastLines(context, task));
  // A rollback that needs consent has no action, but a plan has a checkbox for it.
  const wayBack = wireTexts.parseRollbacks(error.parts.remedy).length > 0 && found?.action;
  return new CliError(error.kind, {
    ...error.parts,
    why,
    ...(wayBack && { wayBack }),
    ...(log && { log }),
  });
}

/** Builds the error for a failed wait. */
export function endOf(
  verdict: Exclude<Verdict, { kind: "done" }>,
  name: string,
  timeoutMs: number | undefined,
  advice: Advice = {},
): CliError {
  const { effect, lastCrash, tasks = [] } = advice;
  const isBlocked = tasks.some(
    (it) => isWanted(it) && it.status.state === "PENDING" && it.status.err !== "",
  );
  const subject = `service ${name}${effect && ("why" in verdict || (isBlocked && verdict.kind === "under-way")) ? ` ${effect}, and` : ""}`;
  const orBack = (remedy: string): string =>
    [remedy, describeWayBack(advice)?.remedy ?? []].flat().join(", or ");
  const setting = lastCrash && suggestSetting(lastCrash);
  const advise = (remedy: string): string => addKnownCause(remedy, verdict, advice);
  const error = (kind: ErrorKind, outcome: string, why: string, remedy: string): CliError =>
    new CliError(kind, { what: `${subject} ${outcome}`, why, remedy: advise(remedy) });
  switch (verdict.kind) {
    case "under-way": {
      const { why, remedy } = explainTimeout(name, timeoutMs, advice.service, isBlocked);
      return error("timeout", "has not converged", why, remedy);
    }
    case "waiting":
      return error("not-converged", "its update is waiting", verdict.why, verdict.remedy);
    case "removed":
      return error("conflict", "was removed", removedWhy, "create it again if you still need it");
    case "paused": {
      const what = effect
        ? `${subject} its update is paused`
        : `the update of ${subject} is paused`;
      const { remedy, action } = adviseOnPaused(verdict, name, advice);
      const first = action && advise(remedy).startsWith(remedy) ? { action } : {};
      return new CliError("not-converged", {
        what,
        why: goesOn(verdict, tasks) ? `${verdict.why}; the task goes on starting` : verdict.why,
        remedy: advise(remedy),
        ...first,
      });
    }
    case "stop-refused":
      return toRefusedStopError(verdict.task);
    case "database-unmounted":
      return toUnmountedError(verdict.task);
    case "failed": {
      const what = `service ${name} ${effect ?? "failed"}`;
      return new CliError("not-converged", {
        what,
        why: verdict.why,
        remedy: advise(orBack(seeTasks(name))),
      });
    }
    case "stranded": {
      const remedy = `the task starts when its node is back; run 'swarmctl task why ${name}' for other options`;
      return error(
        "not-converged",
        "has a task that cannot run",
        verdict.why,
        verdict.remedy ?? remedy,
      );
    }
    case "unhealthy": {
      if (goesOn(verdict, tasks)) {
        const why = `${verdict.why}; the task goes on starting, and gets traffic once the check passes`;
        const remedy = `run 'swarmctl service logs -f ${name}' to see whether it is still starting or is broken`;
        return error("not-converged", "has a task that has not started", why, remedy);
      }
      const fix = `run 'swarmctl task why ${name}' and fix the cause`;
      const remedy = `${orBack(fix)}; the task gets traffic again when its health check passes`;
      return error("not-converged", "has an unhealthy task", verdict.why, remedy);
    }
    case "crash-loop": {
      const fix = setting ? "then deploy again" : "fix the cause and deploy again";
      const outcome =
        lastCrash?.status.state === "COMPLETE" ? "keeps rerunning its command" : "keeps crashing";
      return error("not-converged", outcome, verdict.why, orBack(fix));
    }
    case "rolled-back": {
      const fix = "fix the cause, then repeat the update";
      return error(
        "rolled-back",
        `${effect ? "its update " : ""}was rolled back`,
        verdict.why,
        orBack(fix),
      );
    }
  }
}

function explainTimeout(
  name: string,
  timeoutMs: number | undefined,
  service: Service | undefined,
  isBlocked: boolean,
): { readonly why: string; readonly remedy: string } {
  const why = `timed out after ${formatTimeout(timeoutMs ?? 0)}; the update continues in the background`;
  const wait = service && findBudgetWait(service);
  if (wait) return { why: `${why}; ${describeBudgetWait(wait)}`, remedy: adviseOnBudgetWait(wait) };
  const explain = `run 'swarmctl task why ${name}' to see what it is waiting for`;
  return { why, remedy: isBlocked ? explain : seeTasks(name) };
}

function seeTasks(name: string): string {
  return `run 'swarmctl service ps ${name}' to see its tasks`;
}

/** Whether the task that has ended the wait may still pass its health check. */
function goesOn(verdict: Verdict, tasks: readonly Task[]): boolean {
  const task = "why" in verdict && verdict.kind !== "rolled-back" ? verdict.task : undefined;
  if (task === undefined || !isInOvertime(task.status) || !isWanted(task)) return false;
  // A paused update is about to withdraw a task that has started beside its predecessor.
  const isBeside = (it: Task): boolean =>
    it.id !== task.id && isWanted(it) && placeOf(it) === placeOf(task);
  return verdict.kind !== "paused" || !tasks.some(isBeside);
}

function addKnownCause(
  remedy: string,
  verdict: Verdict,
  { lastCrash, tasks = [] }: Advice,
): string {
  const quoted = "why" in verdict ? verdict.why : "";
  const cause = tasks.findLast(({ status: { err } }) => err !== "" && quoted.includes(err));
  const onHost = cause && adviseOnHostData(cause);
  if (onHost !== undefined) {
    // Only a path that is missing may be a mistake in the service.
    const orFix = quoted.includes("does not exist") ? `; if the path is wrong, ${remedy}` : "";
    return `${onHost}; then repeat this command${orFix}`;
  }
  const blamed = ("why" in verdict ? verdict.task : undefined) ?? lastCrash;
  const period = blamed && !goesOn(verdict, tasks) && suggestStartPeriod(blamed);
  return [lastCrash && suggestSetting(lastCrash), remedy, period].filter(Boolean).join("; ");
}

/** Formats a timeout without trailing zero units: `5m` rather than `5m0s`. */
function formatTimeout(timeoutMs: number): string {
  return formatDuration(toDuration(timeoutMs)).replace(/(?<=h)0m0s$|(?<=m)0s$/, "");
}

/** After a task's failure, the rollback is the quickest way to a working service, unless the data may have been migrated. */
function adviseOnPaused(
  verdict: Extract<Verdict, { kind: "paused" }>,
  name: string,
  advice: Advice,
): Remedy {
  const on = describeWayOn(verdict, name, advice.update ?? `'swarmctl service update ${name}'`);
  const back = describeWayBack(advice);
  if (back === undefined) return { remedy: on };
  const hasTaskFailed = verdict.hold === undefined || verdict.hold === "canary-failed";
  if (!hasTaskFailed) return { remedy: `${on}, or ${back.remedy}` };
  return back.action === undefined ? back : { ...back, remedy: `${back.remedy}, or ${on}` };
}

function describeWayOn(
  { hold, why }: Extract<Verdict, { kind: "paused" }>,
  name: string,
  update: string,
): string {
  if (hold === "paused") return `use 'swarmctl service resume ${name}' to continue`;
  const fix = `use ${update} to apply a fix`;
  const hasLog = hold === "hook-failed" && findHookObstacle(why) === undefined;
  return hasLog ? `check 'swarmctl job logs ${name}' and ${fix}` : fix;
}

/** Names the image that a rollback would restore. After several updates, it may not be the most recent one. */
function describeWayBack({ service, wayBack = {} }: Advice): Remedy | undefined {
  const image = service?.previousSpec?.task.container?.image;
  const purpose =
    wayBack.action?.kind === "rollback-stack"
      ? "return to the last good deployment"
      : `roll back${image ? ` to ${formatPinnedImage(image)}` : ""}`;
  return adviseWayBack(wayBack, (run) => `run ${run} to ${purpose}`);
}

/** Rewords an error that interrupted the wait, to make clear that the operation itself continues. */
export function explainInterruptedWait(error: unknown, name: string): unknown {
  const remedy = `run 'swarmctl service ps ${name}' to see the progress`;
  const known = error instanceof RpcError ? describeRpcError(error, "watching") : error;
  if (!(known instanceof CliError)) return error;
  if (known.kind === "interrupted") {
    const why = `the update of service ${name} continues in the background`;
    return new CliError("interrupted", { what: "stopped waiting", why, remedy }, { cause: error });
  }
  if (known.kind !== "unavailable" && !(error instanceof RpcError)) return error;
  const what = `cannot watch service ${name} (the update continues in the background)`;
  return new CliError(known.kind, { what, why: known.parts.why, remedy }, { cause: error });
}
