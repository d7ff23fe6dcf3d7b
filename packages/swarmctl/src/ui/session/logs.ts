import type { LogMessage, Timestamp } from "@swarmkit/proto/types";
import { containerOfLine, withContainer } from "@swarmkit/spec/pods";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { interrupted } from "../../client/call-errors.ts";
import { serviceName } from "../../format/names.ts";
import { shownIdCharacters } from "../../format/table.ts";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findService } from "../../operations/find-object.ts";
import { followLogs } from "../../operations/follow-logs.ts";
import { searchLogs } from "../../operations/search-logs.ts";
import { ofStack } from "../../stack/present.ts";
import type {
  LogLine,
  LogListener,
  LogRequest,
  Outcome,
  SearchListener,
  SearchRequest,
} from "../../view-model/session.ts";
import type { ViewStore } from "../../view-model/store.ts";
import { attempt, withCancel } from "./scope.ts";

const gapsMax = 100;
const nanosPerMs = 1_000_000;
const decoder = new TextDecoder();

export function streamLogs(
  parent: CommandContext,
  store: ViewStore,
  { container, id, kind, tail }: LogRequest,
  listener: LogListener,
): () => void {
  // The protocol encodes the last n lines as -1-n.
  const options = { streams: [], follow: true, tail: -1 - tail };
  return start(parent, `${kind} logs`, listener.onEnd, async (context) => {
    const serviceIds =
      kind === "stack" ? await listMembers(context, id) : kind === "service" ? [id] : [];
    const selector = { serviceIds, taskIds: kind === "task" ? [id] : [], nodeIds: [] };
    for await (const messages of followLogs(context, { selector, options })) {
      if (context.signal.aborted) break;
      const shown = messages.filter((line) => !container || containerOfLine(line) === container);
      if (shown.length > 0)
        await listener.onData(shown.flatMap((message) => toLines(message, store)));
    }
    return null;
  });
}

export function streamSearch(
  parent: CommandContext,
  store: ViewStore,
  { container, id, kind, since, tail, text, until }: SearchRequest,
  listener: SearchListener,
): () => void {
  return start(parent, "the search", listener.onEnd, async (context) => {
    const selector =
      kind === "task"
        ? { taskIds: [id] }
        : kind === "stack"
          ? { stacks: [id] }
          : { serviceIds: [id], serviceNames: [serviceName(await findService(context, id))] };
    const results = searchLogs(context, {
      ...selector,
      text,
      ignoreCase: true,
      since: toTimestamp(since, 0),
      until: toTimestamp(until, nanosPerMs - 1),
      tail: tail === undefined ? 0 : -1 - tail,
    });
    const gaps = new Set<string>();
    for await (const result of results) {
      if (context.signal.aborted) throw interrupted();
      if ("gap" in result)
        gaps.add(gaps.size < gapsMax ? result.gap.reason : "more logs are missing");
      else if (result.messages.length > 0) {
        const { messages, source } = result;
        if (container && source.container !== container) continue;
        const name = `${source.serviceName}.${source.slot || source.nodeId.slice(0, shownIdCharacters)}`;
        await listener.onData(messages.flatMap((message) => toLines(message, store, name)));
      }
    }
    return { gaps: [...gaps] };
  });
}

/** Includes the runs of the stack's cron jobs and hooks. */
async function listMembers({ client }: CommandContext, stack: string): Promise<readonly string[]> {
  const { services } = await client.call("ListServices", {});
  const ids = new Set(ofStack(services, stack).map(({ id }) => id));
  return services
    .filter(({ id, spec }) => ids.has(id) || ids.has(ownerIdOf(spec) ?? ""))
    .map(({ id }) => id);
}

function toTimestamp(ms: number | undefined, nanos: number): Timestamp | undefined {
  if (ms === undefined) return undefined;
  return { seconds: Math.floor(ms / 1000), nanos: (ms % 1000) * nanosPerMs + nanos };
}

/** Returns a stop function, after which `onEnd` is not called. */
function start<Result>(
  parent: CommandContext,
  name: string,
  onEnd: (outcome: Outcome<Result>) => void,
  run: (context: CommandContext) => Promise<Result>,
): () => void {
  const over = new AbortController();
  void attempt(name, () => run(withCancel(parent, over.signal))).then((outcome) => {
    if (!over.signal.aborted) onEnd(outcome);
  });
  return () => over.abort();
}

/** The parts of a line that the engine has split stay separate, which bounds the length of a line. */
function toLines(
  { attrs, context: { taskId }, data, stream, timestamp }: LogMessage,
  store: ViewStore,
  removedName = taskId.slice(0, shownIdCharacters),
): readonly LogLine[] {
  const task = withContainer(store.nameTask(taskId) ?? removedName, containerOfLine({ attrs }));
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
