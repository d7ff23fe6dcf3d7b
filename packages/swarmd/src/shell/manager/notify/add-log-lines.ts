// Adds the last log lines of failed tasks to a delivery, if its receiver has asked for them.
import { findBackupProblems, splitOutput, withoutOutput } from "@swarmkit/spec/backups";
import {
  Excerpt,
  excerptsMax,
  excerptWaitMsMax,
  findQuotedTask,
  placeOf,
  toExcerptRequest,
} from "@swarmkit/spec/problems";
import { toPrintable } from "@swarmkit/spec/text";
import { maskOutput } from "../../../core/control/mask-output.ts";
import { shorten } from "../../../core/notify/announcer.ts";
import type { Delivery } from "../../../core/notify/courier.ts";
import type { Notice } from "../../../core/notify/records.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import type { LogApi } from "../api/log-api.ts";

export interface LogSources {
  readonly clock: Clock;
  readonly logs: Pick<LogApi, "subscribe">;
}

export interface QuotingNotice extends Notice {
  /** Masked and printable. */
  readonly logLines?: readonly string[] | undefined;
}

/** Never rejects. A notice goes out without its lines if they cannot be read in time, or cannot be masked. */
export function addLogLines(
  { notices, receiver }: Delivery,
  view: ReadView,
  sources: LogSources,
  signal: AbortSignal,
): Promise<readonly QuotingNotice[]> {
  const quoting = notices
    .filter(({ closedAt, taskId }) => receiver.logLines && closedAt === 0 && taskId)
    .slice(0, excerptsMax);
  return Promise.all(
    notices.map(async (notice) => {
      const isWanted = receiver.logLines && notice.closedAt === 0;
      if (notice.kind === "backup" || notice.kind === "image")
        return { ...hideOutput(notice), logLines: isWanted ? findOutput(notice, view) : undefined };
      const logLines = quoting.includes(notice)
        ? await readLines(String(notice.taskId), view, sources, signal)
        : undefined;
      return { ...notice, logLines };
    }),
  );
}

/** An earlier release has stored its notices with the output in their reasons. */
function hideOutput(notice: Notice): Notice {
  return {
    ...notice,
    reasons: notice.reasons.map((it) => ({ ...it, why: withoutOutput(it.why) })),
  };
}

function findOutput({ name, reasons }: Notice, view: ReadView): readonly string[] | undefined {
  const { text, logLines: stored } = splitOutput(reasons[0]?.why ?? "");
  const { logLines = stored } =
    findBackupProblems(view, Date.now()).find(
      (it) => it.name === name && shorten(it.why) === text,
    ) ?? {};
  return logLines.length > 0 ? logLines.map(toPrintable) : undefined;
}

async function readLines(
  taskId: string,
  view: ReadView,
  { clock, logs }: LogSources,
  canceled: AbortSignal,
): Promise<readonly string[] | undefined> {
  const named = view.get("task", taskId);
  if (named === undefined) return undefined;
  const tasks = view.find("task", { by: "service", serviceId: named.serviceId });
  const siblings = tasks.filter((other) => placeOf(other) === placeOf(named));
  const task = findQuotedTask(named, siblings, Date.now());
  if (task === undefined) return undefined;
  const decoder = new TextDecoder();
  const excerpt = new Excerpt(task, (bytes) => decoder.decode(bytes, { stream: true }));
  const timeout = new AbortController();
  const cancelTimer = clock.setTimer(clock.now() + excerptWaitMsMax, () => timeout.abort());
  try {
    const signal = AbortSignal.any([canceled, timeout.signal]);
    for await (const { messages } of logs.subscribe(toExcerptRequest(task), signal))
      excerpt.add(messages);
  } catch {
    // The node is down, or the log driver cannot be read.
  } finally {
    cancelTimer();
  }
  const masked = maskOutput({ taskId: task.id, text: excerpt.text }, view);
  return masked.ok && masked.value.text
    ? masked.value.text.split("\n").map(toPrintable)
    : undefined;
}
