// Interprets the state that the engine reports for a container.
import { overtimeMsMax } from "@swarmkit/spec/health";
import type { Member } from "@swarmkit/spec/pods";
import type { ContainerInspectInfo } from "dockerode";
import type { MemberState } from "../../../core/container/pod-lifecycle.ts";
import { ExecutorError, type TaskExit } from "../executor/port.ts";

/** The number of failed probes after which the engine considers a container unhealthy. */
const defaultRetries = 3;

/** Whether a container in this state has processes. A paused container does. */
export function isRunning(state: string): boolean {
  return state !== "created" && state !== "exited" && state !== "dead";
}

/** Returns the container's exit status, if it has exited. Throws if it failed to start, because it will never exit. */
export function toExit({ State }: ContainerInspectInfo): TaskExit | undefined {
  if (State.Status === "created") {
    const cause = State.Error === "" ? "" : `: ${State.Error}`;
    throw new ExecutorError("failed", `the task's container was never started${cause}`);
  }
  if (State.Status !== "exited" && State.Status !== "dead") return undefined;
  const cause = State.OOMKilled ? "out of memory" : State.Error;
  return { exitCode: State.ExitCode, ...(cause !== "" && { cause }) };
}

/** The engine calls a container unhealthy from the moment it is paused until a probe succeeds, so the probes are counted. */
export function describeUnhealthy({ Config, State }: ContainerInspectInfo): string | undefined {
  const { Health } = State;
  const retries = Config.Healthcheck?.Retries || defaultRetries;
  if (Health?.Status !== "unhealthy" || Health.FailingStreak < retries) return undefined;
  const output = Health.Log?.at(-1)?.Output?.trim() ?? "";
  return `unhealthy container${output === "" ? "" : `: ${output}`}`;
}

/** The container's label tells, because the start period of its image was known when it was created. */
export function hasOvertime({ Config }: ContainerInspectInfo): boolean {
  return overtimeMsMax(Config.Labels) > 0;
}

/** Whether a running container passes its health check, or has none. */
export function isHealthy({ State }: ContainerInspectInfo): boolean {
  return State.Health?.Status !== "starting" && State.Health?.Status !== "unhealthy";
}

export function toMemberState(member: Member, info: ContainerInspectInfo): MemberState {
  const { FinishedAt, StartedAt, Status } = info.State;
  const exit = Status === "created" ? undefined : toExit(info);
  return {
    member,
    startedAt: Status === "created" ? undefined : Date.parse(StartedAt),
    exit: exit && { ...exit, at: Date.parse(FinishedAt) },
    isHealthy: isHealthy(info),
    healthFailure: describeUnhealthy(info),
    hasOvertime: hasOvertime(info),
  };
}
