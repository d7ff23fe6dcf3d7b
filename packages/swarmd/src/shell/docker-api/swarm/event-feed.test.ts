import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { unredacted } from "../../../core/access/redaction.ts";
import type { ClusterEvent } from "../../../core/docker-api/events.ts";
import { readFilters } from "../../../core/docker-api/filters.ts";
import { aService } from "../../../testing/builders.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { EventSource } from "../testing/event-source.ts";
import { EventFeed, type EventSpan, type WantedPast } from "./event-feed.ts";

/** More events than can be queued for one reader. */
const manyEvents = 2000;

const allPast = { since: 0, until: Infinity, askEngines: async () => [] };

let feed: EventFeed;
let closing: AbortController;
let source: EventSource;

beforeEach(() => {
  source = new EventSource();
  feed = new EventFeed({
    clock: systemClock,
    log: silentLogger,
    manager: () => source.manager,
    listenToEngines: () => () => undefined,
  });
  closing = new AbortController();
  void feed.follow(closing.signal);
});

afterEach(() => {
  closing.abort();
  source.close();
});

/** Resolves when all readers have been told. */
async function create(...names: readonly string[]): Promise<void> {
  const events = names.map((name) => ({
    action: "WATCH_ACTION_CREATE" as const,
    object: { service: aService({ spec: { annotations: { name } } }) },
  }));
  source.publish(getCodec("WatchMessage").create({ events }));
  await new Promise(setImmediate);
}

function read(
  filters: string,
  options: { readonly past?: WantedPast; readonly signal?: AbortSignal } = {},
): AsyncGenerator<string, void, undefined> {
  const outcome = readFilters(filters);
  if (!outcome.ok) throw new Error(outcome.message);
  return feed.read(
    { filters: outcome.value, redaction: unredacted },
    options.past,
    options.signal ?? closing.signal,
  );
}

function namesIn(lines: unknown): readonly string[] {
  const events = String(lines)
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return events.map(({ Actor }) => Actor.Attributes.name);
}

test("subscribers get the events that match their filters, in order", async () => {
  const [all, some] = [read(""), read('{"service":["b"]}')];
  const first = [all.next(), some.next()];
  await create("a", "b");
  await create("bb");
  const heard = await Promise.all(first);
  expect(namesIn(heard[0]?.value)).toEqual(["a", "b"]);
  expect(namesIn(heard[1]?.value)).toEqual(["b"]);
  expect(namesIn((await some.next()).value)).toEqual(["bb"]);
});

test("a history request gets the newest events, even if the stream has already ended", async () => {
  await create(...Array.from({ length: 10_500 }, (_, index) => `s${index}`));
  const lines: string[] = [];
  for await (const text of read("", { past: allPast, signal: AbortSignal.abort() }))
    lines.push(text);
  const names = namesIn(lines.join(""));
  expect([names.length, names.at(0), names.at(-1)]).toEqual([10_000, "s500", "s10499"]);
});

test("an event that is both in the history and in the watch stream is delivered once", async () => {
  const created = create("a");
  const reader = read("", { past: allPast });
  expect(namesIn((await reader.next()).value)).toEqual(["a"]);
  await created;
  await create("b");
  expect(namesIn((await reader.next()).value)).toEqual(["b"]);
});

function aContainerEvent(action: string, seconds: number): ClusterEvent {
  return {
    type: "container",
    action,
    id: "c1",
    attributes: { name: action },
    scope: "local",
    time: { seconds, nanos: 0 },
  };
}

test("past engine events are delivered once, in order", async () => {
  await create("a");
  const now = Date.now() / 1000;
  const happened = aContainerEvent("start", now - 1);
  const asked: EventSpan[] = [];
  const askEngines = async (span: EventSpan): Promise<readonly ClusterEvent[]> => {
    asked.push(span);
    // An engine's line that was on its way already.
    feed.publish(happened);
    feed.publish(aContainerEvent("die", now + 60));
    return [happened, aContainerEvent("create", now - 2)];
  };
  const reader = read("", { past: { since: 1000, until: Infinity, askEngines } });
  expect(namesIn((await reader.next()).value)).toEqual(["create", "start", "a"]);
  expect(namesIn((await reader.next()).value)).toEqual(["die"]);
  expect(asked).toEqual([{ since: 1000, until: expect.closeTo(now * 1000, -4) }]);
});

test("a slow subscriber is disconnected without affecting others", async () => {
  const [slow, quick] = [read(""), read("")];
  const first = [slow.next(), quick.next()];
  await create("a");
  await Promise.all(first);
  const next = quick.next();
  await create("b");
  expect(namesIn((await next).value)).toEqual(["b"]);
  for (let count = 0; count < manyEvents; count += 1000) {
    const heard = quick.next();
    await create(...Array.from({ length: 1000 }, () => "many"));
    expect(namesIn((await heard).value)).toHaveLength(1000);
  }
  expect(namesIn((await slow.next()).value).length).toBeLessThanOrEqual(1025);
  expect(await slow.next()).toEqual({ done: true, value: undefined });
});

test("a thousand subscribers leak nothing after they disconnect", async () => {
  const leaving = new AbortController();
  const readers = Array.from({ length: 1000 }, () => read("", { signal: leaving.signal }));
  const ends = readers.map((reader) => reader.next());
  await create("a");
  await Promise.all(ends);
  const last = readers.map((reader) => reader.next());
  leaving.abort();
  expect((await Promise.all(last)).every(({ done }) => done)).toBe(true);
});

test("the history is replayed even if the engines cannot be listed", async () => {
  await create("a");
  const askEngines = () => Promise.reject(new Error("the swarm does not have a leader"));
  const reader = read("", { past: { ...allPast, askEngines } });
  expect(namesIn((await reader.next()).value)).toEqual(["a"]);
  await create("b");
  expect(namesIn((await reader.next()).value)).toEqual(["b"]);
});
