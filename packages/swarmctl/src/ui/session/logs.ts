import type { LogMessage } from "@swarmkit/proto/types";
import type { CommandContext } from "../../cli/command/context.ts";
import { shownIdCharacters } from "../../format/table.ts";
import { toMs } from "../../format/time.ts";
import { followLogs } from "../../operations/follow-logs.ts";
import type { LogLine, LogListener, LogRequest } from "../model/session.ts";
import type { ViewStore } from "../model/store.ts";
import { attempt, withCancel } from "./scope.ts";

const decoder = new TextDecoder();

export function streamLogs(
  parent: CommandContext,
  store: ViewStore,
  { id, kind, tail }: LogRequest,
  listener: LogListener,
): () => void {
  const over = new AbortController();
  const context = withCancel(parent, over.signal);
  const selector = {
    serviceIds: kind === "service" ? [id] : [],
    taskIds: kind === "task" ? [id] : [],
    nodeIds: [],
  };
  // The protocol encodes the last n lines as -1-n.
  const options = { streams: [], follow: true, tail: -1 - tail };
  void attempt(`${kind} logs`, async () => {
    for await (const messages of followLogs(context, { selector, options })) {
      if (context.signal.aborted) break;
      if (messages.length > 0)
        await listener.onData(messages.flatMap((message) => toLines(message, store)));
    }
    return null;
  }).then((outcome) => {
    if (!over.signal.aborted) listener.onEnd(outcome);
  });
  return () => over.abort();
}

/** The parts of a line that the engine has split stay separate, which bounds the length of a line. */
function toLines(
  { context: { taskId }, data, stream, timestamp }: LogMessage,
  store: ViewStore,
): readonly LogLine[] {
  const task = store.nameTask(taskId) ?? taskId.slice(0, shownIdCharacters);
  return decoder
    .decode(data)
    .replace(/\r?\n$/, "")
    .split(/\r?\n/)
    .map((text) => ({
      at: toMs(timestamp),
      taskId,
      task,
      stream: stream === "LOG_STREAM_STDOUT" ? "stdout" : "stderr",
      text,
    }));
}
