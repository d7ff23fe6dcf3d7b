// The excerpt of a failed task's log that commands, the UIs and notifications quote. The caller reads the log, and has
// the leader mask the result.
import type { LogMessage, SubscribeLogsRequest, Task } from "@swarmkit/proto/types";
import { isUnhealthy } from "../health.ts";
import { containerOfLine, listMembers, listPodContainers } from "../pods/index.ts";
import { stripColors, toMs, wireTexts } from "../text/index.ts";
import { findFailures, hasExitedEarly } from "./explain-failure.ts";

/** The node of a failed task may be unreachable, and no report waits longer for it. */
export const excerptWaitMsMax = 3000;
const linesMax = 10;
const lineLengthMax = 500;
/** More than are shown, because a stack trace can follow the line that names the cause. */
const readLinesMax = 50;
const stackFrame = /^\s+at\s/;

/** Returns the task whose log explains this one: itself, or the one whose failure it follows. */
export function findQuotedTask(
  task: Task,
  siblings: readonly Task[],
  nowMs: number,
): Task | undefined {
  const hasFailed = task.status.state === "FAILED" || hasExitedEarly(task);
  if (hasFailed || isUnhealthy(task.status)) return task;
  const last = findFailures(task, siblings, nowMs)?.last;
  // A rejected task has never run.
  if (last !== undefined) return last.status.state === "REJECTED" ? undefined : last;
  return task.status.state === "STARTING" ? task : undefined;
}

/** A pod's error names the sidecar or step that failed. A hook has no log, but its container has. */
export function findFailedContainer({ spec, status: { err } }: Task): string {
  const name = wireTexts.parseFailedMember(err);
  const members = listMembers(spec);
  const fallback = members[0].isSkipped ? listPodContainers(spec).at(-1) : undefined;
  const failed = members.find((one) => one.name === name) ?? fallback ?? members[0];
  return failed.kind === "POST_START" || failed.kind === "PRE_STOP" ? failed.parent : failed.name;
}

export function toExcerptRequest({ id }: Task): SubscribeLogsRequest {
  const selector = { serviceIds: [], nodeIds: [], taskIds: [id] };
  return { selector, options: { streams: [], follow: false, tail: -1 - readLinesMax } };
}

/** Keeps the end of a log in bounded memory, however long its lines are. */
export class Excerpt {
  readonly #container: string;
  readonly #decode: (bytes: Uint8Array) => string;
  /** The last line is unfinished. */
  #lines: readonly { readonly text: string; readonly atMs: number }[] = [];

  constructor(task: Task, decode: (bytes: Uint8Array) => string) {
    this.#container = findFailedContainer(task);
    this.#decode = decode;
  }

  add(messages: readonly LogMessage[]): void {
    for (const message of messages) {
      if (containerOfLine(message) !== this.#container) continue;
      const added = `${this.#lines.at(-1)?.text ?? ""}${this.#decode(message.data)}`.split("\n");
      const atMs = toMs(message.timestamp);
      const kept = added
        .slice(-1 - readLinesMax)
        .map((line) => ({ text: line.slice(0, 1 + lineLengthMax), atMs }));
      this.#lines = [...this.#lines.slice(0, -1), ...kept].slice(-1 - readLinesMax);
    }
  }

  /** Not masked yet. The colors go first, because they could hide a secret from the masking. */
  get text(): string {
    // The engine reads stdout and stderr concurrently, and may store an earlier line later.
    const all = this.#lines
      .toSorted((left, right) => left.atMs - right.atMs)
      .map(({ text }) => stripColors(truncate(text)).replace(/\r$/, ""))
      .filter((line) => line.trim() !== "");
    const plain = all.filter((line) => !stackFrame.test(line));
    return (all.length > linesMax && plain.length > 0 ? plain : all).slice(-linesMax).join("\n");
  }
}

/** The ellipsis lets the leader recognize a value that is cut off. */
function truncate(line: string): string {
  return line.length <= lineLengthMax ? line : `${line.slice(0, lineLengthMax).toWellFormed()}...`;
}
