// The outcome of an executor call while the engine does not answer, as in shell/worker/docker/engine-fallback.ts.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { hostFailurePrefix, isHostFailure } from "../../../packages/spec/src/fitness/index.ts";
import type { CallOutcome, ControllerCall } from "../../../packages/swarmd/src/core/agent/call.ts";
import {
  type EngineCondition,
  judgeUnreportedExit,
} from "../../../packages/swarmd/src/core/agent/unreported-exit.ts";
import { isStartCall, type SimExecutor } from "./executor.ts";

const unreachable: CallOutcome = {
  type: "failed",
  message: "the Docker Engine at /run/docker.sock cannot be reached",
  isRetryable: true,
};
const unreportedExit = {
  type: "failed",
  message: `${hostFailurePrefix}the container exited while Docker Engine was not responding`,
  isRetryable: false,
} as const;

export interface EngineCall {
  readonly task: Task;
  readonly call: ControllerCall;
  /** When this call first found the container dead. */
  deadSinceMs?: number;
}

/** Returns undefined while the call keeps waiting. */
export function performWithoutEngine(
  pending: EngineCall,
  executor: SimExecutor,
  engine: EngineCondition,
  nowMs: number,
): CallOutcome | undefined {
  const { call, task } = pending;
  if (call === "wait" || call === "awaitRecovery") {
    if (executor.isRunning(task.id)) return undefined;
    pending.deadSinceMs ??= nowMs;
    const verdict = judgeUnreportedExit(task, engine, nowMs - pending.deadSinceMs);
    if (verdict === "fail") return unreportedExit;
    const isNews = verdict === "unroute" && !isHostFailure(task.status);
    return isNews ? { ...unreportedExit, isUnhealthy: true } : undefined;
  }
  if (call === "update") return { type: "done" };
  if (engine !== "faulty") return undefined;
  if (isStartCall(call)) return unreachable;
  // The agent signals the process itself, but only the engine can remove the container.
  executor.stop(task.id);
  return call === "remove" ? unreachable : { type: "done" };
}
