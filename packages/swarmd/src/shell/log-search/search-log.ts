// Searches one task's log. Runs on the task's node, or on the leader for a node that cannot search.
import { setImmediate } from "node:timers/promises";
import type {
  LogGap,
  LogSource,
  SearchLogsRequest,
  SearchLogsResponse,
} from "@swarmkit/proto/types";
import { describeSource } from "../../core/log-search/sources.ts";
import { messageOf } from "../base/message-of.ts";
import { alignRecords, type LogEntry, type LogRecords } from "./records.ts";
import { LogScanner } from "./scanner.ts";

/** Bounds the memory for `tail`, counting each line's overhead. */
const tailBytesMax = 64 * 2 ** 20;
const lineOverheadBytes = 300;

const context = { nodeId: "", serviceId: "", taskId: "" };

type Batches = AsyncIterable<readonly LogEntry[]>;

/** Yields a response for every chunk, even without lines, so that the caller can report progress or stop. */
export async function* searchLog(
  source: LogSource,
  records: LogRecords,
  request: SearchLogsRequest,
  isRemoved: (error: unknown) => boolean = () => false,
): AsyncIterable<SearchLogsResponse> {
  const scanner = new LogScanner(request);
  const all = scan(records, scanner);
  const task = describeSource(source);
  try {
    for await (const lines of request.tail < 0 ? keepLast(all, -1 - request.tail) : all) {
      yield { source, messages: lines.map((line) => ({ context, ...line })) };
    }
  } catch (error) {
    const kind = isRemoved(error) ? "NOT_RETAINED" : "UNREADABLE";
    yield gapResponse(kind, `cannot search the log of ${task}: ${messageOf(error)}`);
  }
  if (scanner.damagedCount > 0)
    yield gapResponse("NOT_RETAINED", `skipped damaged lines in the log of ${task}`);
}

/** The leader puts the node's name before the reason. */
export function gapResponse(kind: LogGap["kind"], reason: string): SearchLogsResponse {
  return { messages: [], gap: { kind, nodeId: "", reason } };
}

async function* scan(records: LogRecords, scanner: LogScanner): Batches {
  for await (const chunk of alignRecords(records)) {
    yield scanner.push(chunk.toString());
    // Buffered input would otherwise keep heartbeats waiting.
    await setImmediate();
  }
  yield scanner.finish();
}

async function* keepLast(batches: Batches, linesMax: number): Batches {
  const kept: (readonly LogEntry[])[] = [];
  let [count, bytes] = [0, 0];
  for await (const lines of batches) {
    if (lines.length > 0) kept.push(lines);
    count += lines.length;
    bytes += sizeOf(lines);
    while (count > linesMax) {
      const oldest = kept.shift() ?? [];
      const dropped = oldest.slice(0, count - linesMax);
      if (dropped.length < oldest.length) kept.unshift(oldest.slice(dropped.length));
      count -= dropped.length;
      bytes -= sizeOf(dropped);
    }
    if (bytes > tailBytesMax)
      throw new Error(`the last ${linesMax} lines are too large: request fewer lines, or all`);
    yield [];
  }
  yield* kept;
}

function sizeOf(lines: readonly LogEntry[]): number {
  return lines.reduce((sum, { data }) => sum + data.length + lineOverheadBytes, 0);
}
