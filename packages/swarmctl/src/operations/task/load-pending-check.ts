// A task's status says nothing about a health check until that has passed or failed for good, so this asks the engine.
import type { Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { isInOvertime } from "@swarmkit/spec/health";
import { excerptWaitMsMax, type PendingCheck } from "@swarmkit/spec/problems";
import { stripColors } from "@swarmkit/spec/text";
import { skipFailure } from "../../client/rpc-error.ts";
import { askEngine } from "../ask-engine.ts";
import { hasUserRole } from "../caller-rights.ts";
import type { CommandContext } from "../command/context.ts";

const textLengthMax = 300;

interface Inspected {
  readonly Config?: {
    readonly Healthcheck?: {
      Test?: string[];
      Interval?: number;
      StartPeriod?: number;
      Retries?: number;
    };
  };
  readonly State?: {
    readonly StartedAt: string;
    readonly Health?: { Status: string; Log?: { Output: string }[] | null };
  };
}

/** Returns undefined unless the engine answers in time that the task's health check has not passed yet. */
export async function loadPendingCheck(
  context: CommandContext,
  task: Task,
): Promise<PendingCheck | undefined> {
  // In overtime, the task's error quotes the check.
  if (
    task.status.state !== "STARTING" ||
    isInOvertime(task.status) ||
    (await hasUserRole(context, "viewer"))
  )
    return undefined;
  const { client, pause } = context;
  const over = new AbortController();
  const call = {
    nodeId: task.nodeId,
    method: "GET",
    path: `/containers/${taskName(task)}/json`,
  } as const;
  const inspected = await Promise.race([
    askEngine(context, call, over.signal).catch(skipFailure),
    pause(excerptWaitMsMax, over.signal),
  ]).finally(() => over.abort());
  const { Config, State } = (inspected ?? {}) as Inspected;
  if (State?.Health === undefined || State.Health.Status === "healthy") return undefined;
  const mask = async (whole: string): Promise<string> => {
    const plain = stripColors(whole).trim();
    // The ellipsis lets the leader recognize a value that is cut off.
    const text =
      plain.length > textLengthMax ? `${plain.slice(0, textLengthMax).toWellFormed()}...` : plain;
    return (
      (await client.call("MaskOutput", { taskId: task.id, text }).catch(skipFailure))?.text ?? ""
    );
  };
  const { Interval = 0, Retries = 0, StartPeriod = 0, Test = [] } = Config?.Healthcheck ?? {};
  return {
    command: await mask(Test.slice(1).join(" ")),
    output: await mask(State.Health.Log?.at(-1)?.Output ?? ""),
    startedAtMs: Date.parse(State.StartedAt),
    startPeriodMs: StartPeriod / 1e6,
    intervalMs: Interval / 1e6,
    retries: Retries,
  };
}
