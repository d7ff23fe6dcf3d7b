// Errors for a service that did not converge.

import type { Task } from "@swarmkit/proto/types";
import { toDuration } from "@swarmkit/spec";
import { formatDuration } from "@swarmkit/spec/parse";
import { adviseOnHostData, suggestSetting } from "@swarmkit/spec/problems";
import { findHookObstacle } from "@swarmkit/spec/releases";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { describeRpcError, RpcError } from "../../client/rpc-error.ts";
import { formatPinnedImage } from "../../format/images.ts";
import type { Verdict } from "../rollout/judge.ts";
import { toRefusedStopError, toUnmountedError } from "../rollout/stopping-tasks.ts";

interface Advice {
  /** How the user can change the service. */
  readonly update?: string;
  /** Set if the service is part of a stack's release, which only a rollback of the stack undoes completely. */
  readonly stack?: string | undefined;
  readonly lastCrash?: Task | undefined;
  /** The verdict may quote the error of one of these. */
  readonly tasks?: readonly Task[] | undefined;
}

/** Builds the error for a failed wait. */
export function endOf(
  verdict: Exclude<Verdict, { kind: "done" }>,
  name: string,
  timeoutMs: number | undefined,
  { update = `'swarmctl service update ${name}'`, stack, lastCrash, tasks = [] }: Advice = {},
): CliError {
  const stackWays =
    stack === undefined
      ? []
      : [`run 'swarmctl stack rollback ${stack}' to return to the last good deployment`];
  const orBack = (remedy: string): string => [remedy, ...stackWays].join(", or ");
  const see = `run 'swarmctl service ps ${name}' to see its tasks`;
  const setting = lastCrash && suggestSetting(lastCrash);
  const quoted = "why" in verdict ? verdict.why : "";
  const cause = tasks.findLast(({ status: { err } }) => err !== "" && quoted.includes(err));
  const onHost = cause && adviseOnHostData(cause);
  const advise = (remedy: string): string => {
    if (onHost === undefined) return setting ? `${setting}; ${remedy}` : remedy;
    // Only a path that is missing may be a mistake in the service.
    const orFix = quoted.includes("does not exist") ? `; if the path is wrong, ${remedy}` : "";
    return `${onHost}; then repeat this command${orFix}`;
  };
  const error = (kind: ErrorKind, outcome: string, why: string, remedy: string): CliError =>
    new CliError(kind, { what: `service ${name} ${outcome}`, why, remedy: advise(remedy) });
  switch (verdict.kind) {
    case "under-way": {
      const why = `timed out after ${formatTimeout(timeoutMs ?? 0)}; the update continues in the background`;
      return error("timeout", "has not converged", why, see);
    }
    case "removed": {
      const why = "another client removed it while this command was waiting";
      return error("conflict", "was removed", why, "create it again if you still need it");
    }
    case "paused": {
      const ways = [
        describeWayOn(verdict, name, update),
        ...(stack ? [] : describeWayBack(verdict, name)),
      ];
      const remedy = advise(orBack(ways.join(", or ")));
      const parts = { what: `the update of service ${name} is paused`, why: verdict.why, remedy };
      return new CliError("not-converged", parts);
    }
    case "stop-refused":
      return toRefusedStopError(verdict.task);
    case "database-unmounted":
      return toUnmountedError(verdict.task);
    case "failed":
      return error("not-converged", "failed", verdict.why, orBack(see));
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
      const fix = `run 'swarmctl task why ${name}' and fix the cause`;
      const remedy = `${orBack(fix)}; the task gets traffic again when its health check passes`;
      return error("not-converged", "has an unhealthy task", verdict.why, remedy);
    }
    case "crash-loop": {
      const fix = setting ? "then deploy again" : "fix the cause and deploy again";
      const remedy = `${orBack(fix)}; run 'swarmctl service logs ${name}' for details`;
      const outcome =
        lastCrash?.status.state === "COMPLETE" ? "keeps rerunning its command" : "keeps crashing";
      return error("not-converged", outcome, verdict.why, remedy);
    }
    case "rolled-back": {
      const fix = "it is running its previous configuration; fix the cause, then repeat the update";
      return error("rolled-back", "was rolled back", verdict.why, orBack(fix));
    }
  }
}

/** Formats a timeout without trailing zero units: `5m` rather than `5m0s`. */
function formatTimeout(timeoutMs: number): string {
  return formatDuration(toDuration(timeoutMs)).replace(/(?<=h)0m0s$|(?<=m)0s$/, "");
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
function describeWayBack(
  { wayBack }: Extract<Verdict, { kind: "paused" }>,
  name: string,
): readonly string[] {
  const rollback = `'swarmctl service rollback ${name}'`;
  if (wayBack.kind === "none") return [];
  if (wayBack.kind === "once-more") return [`${rollback} to retry the rollback`];
  const { image = "" } = wayBack;
  return [`${rollback} to roll back${image === "" ? "" : ` to ${formatPinnedImage(image)}`}`];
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
