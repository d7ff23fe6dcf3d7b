// Serves the leader's log searches from this node's tasks and its archive.

import { PassThrough, Readable } from "node:stream";
import { getCodec } from "@swarmkit/proto";
import type { LogSource, SearchLogsRequest, SearchLogsResponse, Task } from "@swarmkit/proto/types";
import { fromTimestamp, type Millis } from "../../../core/lib/time.ts";
import {
  compareSources,
  isSearchable,
  isSelected,
  listLogNames,
  logIdOf,
  logSearchPath,
  ownerNameOf,
  toLogSource,
} from "../../../core/log-search/sources.ts";
import type { Clock } from "../../base/clock.ts";
import { fieldOf } from "../../base/json-fields.ts";
import { readBody } from "../../base/net/read-body.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { encodeFrame } from "../../log-search/frames.ts";
import { formatSeconds, type LogRecords, toRecords } from "../../log-search/records.ts";
import { gapResponse, searchLog } from "../../log-search/search-log.ts";
import type { ExchangeTarget } from "../agent/exchange-target.ts";
import { type Executor, LogRemovedError, wholeLog } from "../executor/port.ts";
import type { LogArchive } from "./log-archive.ts";
import { readSegment, type Segment } from "./segment-file.ts";

const requestBytesMax = 4 * 2 ** 20;
/** The leader gives up on a silent node, so a search without matches sends empty responses. */
const progressIntervalMs: Millis = 2000;

export interface SearchTargetOptions {
  readonly archive: LogArchive;
  readonly executor: Pick<Executor, "logs" | "logRecords">;
  /** Includes the tasks that are being removed. */
  readonly tasks: () => readonly Task[];
  readonly clock: Clock;
}

interface Search extends SearchTargetOptions {
  readonly request: SearchLogsRequest;
  readonly signal: AbortSignal;
}

export function searchTarget(options: SearchTargetOptions): ExchangeTarget {
  return {
    connect({ method, path }, signal) {
      if (method !== "POST" || path !== logSearchPath) return undefined;
      const body = new PassThrough();
      const response = orAborted(readBody(body, requestBytesMax), signal).then((bytes) => {
        const request = getCodec("SearchLogsRequest").decode(bytes);
        const frames = toFrames({ ...options, request, signal });
        return {
          status: 200,
          headers: {},
          output: Readable.from(frames, { highWaterMark: 1 }),
        };
      });
      return {
        response,
        write: async (data) => void body.write(data),
        end: async () => void body.end(),
      };
    },
  };
}

async function* toFrames(search: Search): AsyncIterable<Buffer> {
  const { clock, signal } = search;
  let sentAtMs = -Infinity;
  // The client tells a misspelled container from one without matches by the names that it has seen.
  const names = new Set([""]);
  for await (const response of searchNode(search)) {
    signal.throwIfAborted();
    const isEmpty = response.messages.length === 0 && response.gap === undefined;
    const name = response.source?.container ?? "";
    if (isEmpty && names.has(name) && clock.now() < sentAtMs + progressIntervalMs) continue;
    names.add(name);
    sentAtMs = clock.now();
    yield encodeFrame(response);
  }
}

async function* searchNode(search: Search): AsyncIterable<SearchLogsResponse> {
  const { archive, request } = search;
  const isWanted = (source: LogSource): boolean => isSelected(source, request);
  const sinceMs = request.since === undefined ? 0 : fromTimestamp(request.since);
  // A log moves from its task to the archive, so this order misses none.
  const tasks = search.tasks().filter((task) => isSearchable(task) && isWanted(toLogSource(task)));
  const archived = Map.groupBy(await archive.list(isWanted), ({ source }) => logIdOf(source));
  const current = tasks.flatMap((task) =>
    listLogNames(task).map((name) => ({ task, source: toLogSource(task, name) })),
  );
  for (const { source } of current) archived.delete(logIdOf(source));
  const logs = [
    ...current.map(({ source, task }) => ({ source, records: readTask(task, source, search) })),
    ...[...archived.values()].flatMap((segments) => {
      const records = readSegments(segments.filter(({ savedAtMs }) => savedAtMs >= sinceMs));
      return segments.slice(0, 1).map(({ source }) => ({ source, records }));
    }),
  ].sort((left, right) => compareSources(left.source, right.source));
  for (const { records, source } of logs) yield* searchLog(source, records, request, isRemoved);
  for (const { savedAtMs, source, why } of archive.losses) {
    if (savedAtMs < sinceMs || !isWanted(source)) continue;
    const what = `some logs of ${ownerNameOf(source)} from before ${formatSeconds(savedAtMs / 1000)}Z`;
    yield { source, messages: [] };
    yield gapResponse("NOT_RETAINED", `has not kept ${what}: ${why}`);
  }
  if (archive.unreadablePath !== undefined)
    yield gapResponse("NOT_RETAINED", `skipped the damaged file ${archive.unreadablePath}`);
}

/** The task can be removed at any time. Its log is intact if it was opened before the archive had all of it. */
async function* readTask(
  task: Task,
  source: LogSource,
  { archive, executor, request, signal }: Search,
): LogRecords {
  const wanted = { ...wholeLog, since: request.since, container: source.container };
  const records =
    executor.logRecords?.(task, wanted, signal) ?? toRecords(executor.logs(task, wanted, signal));
  const reader = records[Symbol.asyncIterator]();
  try {
    const first = reader.next();
    await first.catch(() => undefined);
    const segments = await archive.list((other) => logIdOf(other) === logIdOf(source));
    if (segments.at(-1)?.isLast) return yield* readSegments(segments);
    for (let next = await first; !next.done; next = await reader.next()) yield next.value;
  } finally {
    await reader.return?.();
  }
}

/** An operator can prune a container, and a segment can be evicted during the search. */
function isRemoved(error: unknown): boolean {
  return error instanceof LogRemovedError || fieldOf(error, "code") === "ENOENT";
}

async function* readSegments(segments: readonly Segment[]): LogRecords {
  for (const segment of segments) yield* readSegment(segment);
}
