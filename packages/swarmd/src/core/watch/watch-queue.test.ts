import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import type { StoreEvent } from "../store/types.ts";
import { WatchQueue, waitingChangesMax } from "./watch-queue.ts";

const object = aTask({ id: "new" });
const old = aTask({ id: "old" });
const update: StoreEvent = { table: "task", kind: "update", object, old };

test("a watcher gets one message for each entry with a matching change", () => {
  const filter = ({ kind }: { readonly kind: string }) => kind === "update";
  const queue = new WatchQueue({ filter, includeOldObject: true });
  queue.add({ index: 5, events: [{ table: "task", kind: "create", object }, update] });
  queue.add({ index: 6, events: [{ table: "task", kind: "remove", object }] });
  expect(queue.take()).toEqual({
    events: [{ action: "WATCH_ACTION_UPDATE", object: { task: object }, oldObject: { task: old } }],
    version: { index: 5 },
  });
  expect(queue.take()).toBeUndefined();
});

test("the old object is included only on request", () => {
  const queue = new WatchQueue({ filter: () => true, includeOldObject: false });
  queue.add({ index: 5, events: [update] });
  expect(queue.take()?.events).toEqual([
    { action: "WATCH_ACTION_UPDATE", object: { task: object } },
  ]);
});

test("a watcher is dropped when its queue overflows, and reading frees capacity", () => {
  const queue = new WatchQueue({ filter: () => true, includeOldObject: false });
  const half = new Array<StoreEvent>(waitingChangesMax / 2).fill(update);
  expect(queue.add({ index: 1, events: half })).toBe(true);
  expect(queue.add({ index: 2, events: half })).toBe(true);
  queue.take();
  expect(queue.add({ index: 3, events: half })).toBe(true);
  expect(queue.add({ index: 4, events: [update] })).toBe(false);
});
