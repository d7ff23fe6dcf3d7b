import { beforeEach, expect, test } from "vitest";
import { replicaCodec } from "../../shell/manager/raft/replica-codec.ts";
import { aService, testEpoch } from "../../testing/builders.ts";
import { ManualLog } from "../../testing/manual-log.ts";
import type { Millis } from "../lib/time.ts";
import { ReplicatedStore } from "../replica/replicated-store.ts";
import type { Component } from "../store/component.ts";
import type { Commit } from "../store/types.ts";
import { firstBreathMs, LeaderLoop } from "./leader-loop.ts";

/** Wants a tick every second and remembers its calls. */
class Ticker implements Component {
  readonly name = "ticker";
  readonly calls: string[] = [];
  #deadline: Millis | undefined;

  start(_store: unknown, now: Millis): void {
    this.calls.push("start");
    this.#deadline = now + 1000;
  }

  handle({ index }: Commit): void {
    this.calls.push(`commit ${index}`);
  }

  tick(_store: unknown, now: Millis): void {
    this.calls.push(`tick ${now - testEpoch}`);
    this.#deadline = now + 1000;
  }

  nextDeadline(): Millis | undefined {
    return this.#deadline;
  }
}

let log: ManualLog;
let store: ReplicatedStore;
let ticker: Ticker;
let other: Ticker;
let loop: LeaderLoop;

beforeEach(() => {
  log = new ManualLog();
  store = new ReplicatedStore({ codec: replicaCodec, firstRequestId: 0n });
  store.attach(log);
  [ticker, other] = [new Ticker(), new Ticker()];
  loop = new LeaderLoop({
    batch: (now, run) => store.batch(now, run),
    components: [ticker, other],
    now: testEpoch - firstBreathMs - 1,
    taskCount: 100,
  });
  store.onCommit((commit) => loop.handle(commit, testEpoch));
});

/** Has all components begin. */
function begin(): void {
  while (!loop.hasBegun) loop.tick(loop.nextDeadline() ?? testEpoch);
}

function createService(id: string): void {
  store.batch(testEpoch, (batch) =>
    batch.update((transaction) => {
      transaction.create("service", aService({ id, spec: { annotations: { name: id } } }));
    }),
  );
  log.commitAll(store);
}

test("a component starts, receives each commit, and is called at its deadlines", () => {
  begin();
  createService("service-1");
  for (const afterMs of [500, 1000, 1500, 2000, 2500]) loop.tick(testEpoch + afterMs);
  expect(ticker.calls).toEqual(["start", "commit 1", "tick 1000", "tick 2000"]);
  expect(loop.nextDeadline()).toBe(testEpoch + 3000);
});

test("components start one at a time, and each receives only later commits", () => {
  expect(loop.nextDeadline()).toBe(testEpoch);
  loop.tick(testEpoch);
  createService("service-1");
  // That took 15 ms, and so does the pause.
  loop.tick(testEpoch + 15);
  expect(loop.nextDeadline()).toBe(testEpoch + 30);
  loop.tick(testEpoch + 29);
  expect(other.calls).toEqual([]);
  loop.tick(testEpoch + 30);
  createService("service-2");
  expect(ticker.calls).toEqual(["start", "commit 1", "commit 2"]);
  expect(other.calls).toEqual(["start", "commit 2"]);
  expect(loop.components).toEqual([ticker, other]);
});

test("a stopped loop calls no component and has no deadline", () => {
  begin();
  loop.stop();
  loop.tick(testEpoch + 1000);
  expect(loop.nextDeadline()).toBeUndefined();
  expect(ticker.calls).toEqual(["start"]);
});

test("a deadline that fires after leadership is lost stops the loop", () => {
  begin();
  log.isLeader = false;
  loop.tick(testEpoch + 1000);
  expect(loop.nextDeadline()).toBeUndefined();
  expect(ticker.calls).toEqual(["start"]);
});

test.each([
  [50_000, 600],
  [500_000, 1100],
])("with %i tasks the first component starts after %i ms", (taskCount, waitMs) => {
  const options = { batch: () => true, components: [ticker], now: testEpoch, taskCount };
  expect(new LeaderLoop(options).nextDeadline()).toBe(testEpoch + waitMs);
});

test.each([
  [5, 5],
  [50_000, 400],
])("with %i tasks a tick that is 400 ms late causes a pause of %i ms", (taskCount, pauseMs) => {
  const busy = new LeaderLoop({
    batch: () => true,
    components: [ticker, other],
    now: 0,
    taskCount,
  });
  busy.tick(testEpoch);
  busy.tick(testEpoch + 400);
  expect(busy.nextDeadline()).toBe(testEpoch + 400 + pauseMs);
});
