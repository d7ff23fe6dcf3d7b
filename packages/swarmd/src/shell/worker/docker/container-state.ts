// Interprets the state that the engine reports for a container.
import type { ContainerInspectInfo } from "dockerode";
import { ExecutorError, type TaskExit } from "../executor/port.ts";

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

export function describeUnhealthy({ State: { Health } }: ContainerInspectInfo): string | undefined {
  if (Health?.Status !== "unhealthy") return undefined;
  const output = Health.Log?.at(-1)?.Output?.trim() ?? "";
  return `unhealthy container${output === "" ? "" : `: ${output}`}`;
}
