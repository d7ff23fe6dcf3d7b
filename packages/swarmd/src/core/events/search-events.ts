// Finds one page of events in the segments of all categories, whose version ranges overlap.
import type {
  EventGap,
  ListEventsRequest,
  ListEventsResponse,
  SwarmEvent,
} from "@swarmkit/proto/types";
import { eventActions, eventKinds } from "@swarmkit/spec/events";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { parseEventLine } from "./event-line.ts";
import type { ReadableSegment } from "./event-log.ts";

/** A page exceeds this only to complete its last transaction. */
const pageEventsMax = 1000;

/** Yields after each segment, so that the caller can do other work. Later commits do not affect the result. */
export type EventSearch = Generator<void, Outcome<ListEventsResponse>, void>;

interface Source {
  readonly version: number;
  readonly segments: readonly ReadableSegment[];
  readonly gaps: readonly EventGap[];
}

export function* searchEvents(request: ListEventsRequest, source: Source): EventSearch {
  const problem = findProblem(request);
  if (problem !== undefined) return refuse("invalid-argument", problem);
  const { afterVersion, newest, sinceMs, untilMs } = request;
  // Negating the versions turns a search for the newest events into a search for the oldest.
  const sign = newest > 0 ? -1 : 1;
  const startOf = ({ range }: ReadableSegment): number =>
    newest > 0 ? -range.lastVersion : range.firstVersion;
  const segments = source.segments
    .filter(({ range }) => range.latestMs >= sinceMs && range.earliestMs <= (untilMs || Infinity))
    .sort((left, right) => startOf(left) - startOf(right));
  const found: SwarmEvent[] = [];
  const gaps = [...source.gaps];
  let last: SwarmEvent | undefined;
  for (const segment of segments) {
    if (last !== undefined && startOf(segment) > sign * last.version) break;
    try {
      found.push(...readMatches(segment, request));
    } catch {
      const { category, range } = segment;
      gaps.push({ category, version: range.lastVersion, timeMs: range.latestMs });
    }
    found.sort(
      (left, right) => sign * (left.version - right.version || left.position - right.position),
    );
    last = found[(newest || pageEventsMax) - 1];
    yield;
  }
  // A client that comes from another manager may be ahead of this one.
  const end = Math.max(source.version, afterVersion);
  const version = newest > 0 ? end : (last?.version ?? end);
  return succeed({
    events:
      newest > 0
        ? found.slice(0, newest).reverse()
        : found.filter((event) => event.version <= version),
    version,
    hasMore: version < end,
    gaps: gaps.filter((gap) => isRelevant(gap, request)),
  });
}

function findProblem({
  actions,
  kinds,
  newest,
  sinceMs,
  untilMs,
}: ListEventsRequest): string | undefined {
  if (newest > pageEventsMax) return `newest must be at most ${pageEventsMax}`;
  if (!(sinceMs >= 0 && untilMs >= 0)) return "a time must be 1970 or later";
  if (!isSubset(kinds, eventKinds)) return `kinds must be a subset of ${eventKinds.join(", ")}`;
  if (!isSubset(actions, eventActions))
    return `actions must be a subset of ${eventActions.join(", ")}`;
  return undefined;
}

function isSubset(values: readonly string[], all: readonly string[]): boolean {
  return values.length <= all.length && values.every((value) => all.includes(value));
}

/** Parsing costs far more than a substring search, so only the lines that could match are parsed. */
function readMatches(segment: ReadableSegment, request: ListEventsRequest): readonly SwarmEvent[] {
  const { actions, alias, kinds, node, service } = request;
  const filters = [service || node ? [service, node, alias].filter(Boolean) : [], kinds, actions]
    .filter((values) => values.length > 0)
    // Without the opening quote, which is too common for a fast search.
    .map((values) => values.map((value) => JSON.stringify(value).slice(1)));
  const mayMatch = (text: string): boolean =>
    filters.every((values) => values.some((value) => text.includes(value)));
  const text = segment.read();
  if (!mayMatch(text)) return [];
  return text
    .split("\n")
    .filter(mayMatch)
    .map(parseEventLine)
    .filter((event) => matches(event, request));
}

function matches(event: SwarmEvent, request: ListEventsRequest): boolean {
  const { actions, afterVersion, alias, kinds, node, service, sinceMs, untilMs } = request;
  const isSelected = (wanted: string, id: string, name: string): boolean =>
    wanted === "" || wanted === id || name === (alias || wanted);
  return (
    event.version > afterVersion &&
    event.timeMs >= sinceMs &&
    event.timeMs <= (untilMs || Infinity) &&
    (kinds.length === 0 || kinds.includes(event.kind)) &&
    (actions.length === 0 || actions.includes(event.action)) &&
    (isSelected(service, event.serviceId, event.serviceName) ||
      (request.includeRuns && event.ownerId === service)) &&
    isSelected(node, event.nodeId, event.nodeName)
  );
}

function isRelevant(gap: EventGap, { afterVersion, kinds, sinceMs }: ListEventsRequest): boolean {
  const isOfTasks = gap.category !== "objects";
  const isWanted = kinds.length === 0 || kinds.some((kind) => (kind === "task") === isOfTasks);
  return isWanted && gap.version > afterVersion && gap.timeMs >= sinceMs;
}
