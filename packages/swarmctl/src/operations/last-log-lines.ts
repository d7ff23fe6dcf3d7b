// Reads the end of a failed task's log for a report. A log that cannot be read never makes the report fail.

import type { Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { withContainer } from "@swarmkit/spec/pods";
import {
  Excerpt,
  excerptWaitMsMax,
  findFailedContainer,
  findQuotedTask,
  placeOf,
  toExcerptRequest,
} from "@swarmkit/spec/problems";
import { findRunTask } from "@swarmkit/spec/release-history";
import type { LogExcerpt } from "../base/errors.ts";
import { TimedIterator } from "../base/timed-iterator.ts";
import { readSwarm } from "../client/load-state.ts";
import { isUnknownCall, skipFailure } from "../client/rpc-error.ts";
import { toPrintable } from "../format/printable.ts";
import { hasUserRole } from "./caller-rights.ts";
import type { CommandContext } from "./command/context.ts";
import { loadPendingCheck } from "./task/load-pending-check.ts";

export async function showRunLog(context: CommandContext, jobId: string): Promise<void> {
  const task = await readSwarm(context.client, (state) => findRunTask(state, jobId));
  if (task !== undefined) await showLastLines(context, task);
}

export async function showLastLines(context: CommandContext, task: Task): Promise<void> {
  const log = await quoteLastLines(context, task);
  if (log !== undefined) context.report({ kind: "log", ...log });
}

/** Returns the lines for the error of a command, if there are any. */
export async function quoteLastLines(
  context: CommandContext,
  task: Task,
): Promise<LogExcerpt | undefined> {
  const lines = await loadLastLines(context, task, "allowed");
  const name = withContainer(task.serviceAnnotations.name, findFailedContainer(task));
  const title = `Last log lines of ${name} (task ${task.id})`;
  return lines.length === 0 ? undefined : { title, lines };
}

/** Returns the lines that explain the task of a problem, including the output of a health check that it waits for. */
export async function loadExcerpt(
  context: CommandContext,
  taskId: string,
): Promise<readonly string[]> {
  if (taskId === "") return [];
  const { client, now } = context;
  const { task } = (await client.call("GetTask", { taskId }).catch(skipFailure)) ?? {};
  if (task === undefined) return [];
  const filters = { serviceIds: [task.serviceId] };
  const listed = isTerminal(task.status.state)
    ? undefined
    : await client.call("ListTasks", { filters }).catch(skipFailure);
  const siblings = listed?.tasks.filter((other) => placeOf(other) === placeOf(task)) ?? [];
  const quoted = findQuotedTask(task, siblings, now());
  if (quoted === undefined) return [];
  const [lines, check] = await Promise.all([
    loadLastLines(context, quoted),
    loadPendingCheck(context, quoted),
  ]);
  return check?.output ? [...lines, toPrintable(`(health check failed: ${check.output})`)] : lines;
}

/** Returns the end of the task's log, masked and printable. `unmasked` applies to a leader that cannot mask. */
export async function loadLastLines(
  context: CommandContext,
  task: Task,
  unmasked: "allowed" | "omitted" = "omitted",
): Promise<readonly string[]> {
  // The managers do not mask text for a viewer, who could otherwise test guesses of a secret.
  if (await hasUserRole(context, "viewer")) return [];
  if (task.nodeId === "" || task.status.state === "REJECTED") return [];
  const text = await readLastOutput(context, task);
  if (text === "") return [];
  const masked = await context.client
    .call("MaskOutput", { taskId: task.id, text })
    .catch((error) =>
      isUnknownCall(error) && unmasked === "allowed" ? { text } : skipFailure(error),
    );
  const note = `(omitted, because the task's secrets cannot be masked: run 'swarmctl task logs ${task.id}')`;
  return (masked?.text ?? note).split("\n").map(toPrintable);
}

/** Returns the logs that arrive before the timeout. Some log drivers cannot be read. */
async function readLastOutput({ client, now, pause }: CommandContext, task: Task): Promise<string> {
  const decoder = new TextDecoder();
  const excerpt = new Excerpt(task, (bytes) => decoder.decode(bytes, { stream: true }));
  const stream = new TimedIterator(client.subscribeLogs(toExcerptRequest(task)), pause);
  const deadlineMs = now() + excerptWaitMsMax;
  try {
    while (now() < deadlineMs) {
      const next = await stream.next(deadlineMs - now()).catch(skipFailure);
      if (next === undefined || next.done === true) break;
      excerpt.add(next.value.messages);
    }
  } finally {
    stream.close();
  }
  return excerpt.text;
}
