import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { RevisionCache } from "../../base/revision-cache.ts";
import { EngineEvents, resourceEvents, unaskedLookMs } from "./engine-events.ts";

test("a container without engine events is still inspected", async () => {
  const clock = new ManualClock();
  const stream = new PassThrough();
  const engine = { events: () => Promise.resolve(stream), connectionLost: () => undefined };
  const events = new EngineEvents({ engine, clock, log: silentLogger });
  const watch = events.watch("t1");
  const { signal } = new AbortController();
  // The hint of the new connection.
  await watch.next(signal);
  const hinted = watch.next(signal);
  clock.advance(unaskedLookMs);
  await hinted;
  watch.close();
  stream.end();
  await events.close();
  expect(clock.nextTimer()).toBeUndefined();
});

test("a request for events that is never answered is replaced", async () => {
  const clock = new ManualClock();
  const stream = new PassThrough();
  const requests: AbortSignal[] = [];
  const engine = {
    events: (_, signal) =>
      requests.push(signal) === 1 ? new Promise(() => {}) : Promise.resolve(stream),
    connectionLost: () => undefined,
  };
  const events = new EngineEvents({ engine, clock, log: silentLogger });
  events.watchAll(() => undefined);
  for (let ms = 0; ms < 10_000; ms += 500) {
    expect(events.revision).toBeUndefined();
    clock.advance(500);
    await new Promise(setImmediate);
  }
  expect(requests.map(({ aborted }) => aborted)).toEqual([true, false]);
  expect(events.revision).toBeDefined();
  stream.end();
  await events.close();
});

test("a cached read is repeated after an event, after a long silence, and without a connection", async () => {
  const clock = new ManualClock();
  const stream = new PassThrough();
  const engine = { events: async () => stream, connectionLost() {} };
  const events = new EngineEvents({ subject: resourceEvents, engine, clock, log: silentLogger });
  const cache = new RevisionCache<number>();
  const countReads = async (): Promise<number> => {
    await new Promise(setImmediate);
    let count = 0;
    for (const _ of [1, 2]) await cache.get(events.revision, async () => ++count);
    return count;
  };
  expect(await countReads()).toBe(2);
  events.watchAll(() => undefined);
  expect([await countReads(), await countReads()]).toEqual([1, 0]);
  stream.write('{"Type":"daemon","Action":"reload"}\n');
  expect(await countReads()).toBe(1);
  clock.advance(unaskedLookMs);
  expect(await countReads()).toBe(1);
  stream.end();
  expect(await countReads()).toBe(2);
  await events.close();
});

test("an engine outage is logged once, and again after a recovery", async () => {
  const clock = new ManualClock();
  const warnings: string[] = [];
  const streams: PassThrough[] = [];
  const asked = [Promise.withResolvers<void>()];
  const engine = {
    events: () => {
      asked.at(-1)?.resolve();
      asked.push(Promise.withResolvers());
      const stream = streams.shift();
      return stream === undefined ? Promise.reject(new Error("away")) : Promise.resolve(stream);
    },
    connectionLost: () => undefined,
  };
  const log = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const events = new EngineEvents({ engine, clock, log });
  const askAgain = async (): Promise<void> => {
    // The pause begins after the failure has been told.
    await new Promise(setImmediate);
    clock.advance(5000);
    await asked.at(-1)?.promise;
  };
  events.watchStarts(() => undefined);
  await askAgain();
  await askAgain();
  expect(warnings).toEqual(["cannot read the Docker Engine's event stream"]);
  const stream = new PassThrough();
  streams.push(stream);
  await askAgain();
  stream.end();
  await events.close();
  expect(warnings).toHaveLength(2);
});
