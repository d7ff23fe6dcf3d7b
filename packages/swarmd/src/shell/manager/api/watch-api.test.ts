import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { refuse, succeed } from "../../../core/lib/outcome.ts";
import type { StoreEvent } from "../../../core/store/types.ts";
import { waitingChangesMax } from "../../../core/watch/watch-queue.ts";
import { aTask } from "../../../testing/builders.ts";
import { WatchApi } from "./watch-api.ts";

const created: StoreEvent = { table: "task", kind: "create", object: aTask({ id: "task1" }) };
const entries = [{ kind: "task", action: 7 }];

let watches: WatchApi;
let reader: AbortController;
let newestIndex: number;

beforeEach(() => {
  newestIndex = 4;
  reader = new AbortController();
  watches = new WatchApi({
    newestIndex: () => newestIndex,
    // The log begins at entry 2, and each entry makes a task.
    readPast: (after) => {
      if (after === 0) return refuse("failed-precondition", "compacted");
      const index = after + 1;
      const isOver = index > newestIndex;
      const changes = isOver ? [] : [{ index, events: [created] }];
      return succeed({ changes, next: isOver ? undefined : index });
    },
  });
});

function watch(request: DeepPartial<WatchRequest> = {}): AsyncGenerator<WatchMessage> {
  return watches.watch(getCodec("WatchRequest").create({ entries, ...request }), reader.signal);
}

/** Versions of the next messages. */
async function read(messages: AsyncGenerator<WatchMessage>, count: number): Promise<unknown[]> {
  const indexes: unknown[] = [];
  while (indexes.length < count) {
    const { done, value } = await messages.next();
    indexes.push(done ? "end" : value.version?.index);
  }
  return indexes;
}

test("no event after the first message is missed, however late the watcher reads", async () => {
  const messages = watch();
  expect(await read(messages, 1)).toEqual([4]);
  watches.handle({ index: 5, events: [created] });
  watches.handle({ index: 6, events: [created] });
  expect(await read(messages, 2)).toEqual([5, 6]);
});

test("a resumed watch replays the log, and then streams live events", async () => {
  const messages = watch({ resumeFrom: { index: 1 } });
  expect(await read(messages, 3)).toEqual([1, 2, 3]);
  newestIndex = 5;
  watches.handle({ index: 5, events: [created] });
  expect(await read(messages, 2)).toEqual([4, 5]);
  const next = read(messages, 1);
  await new Promise(setImmediate);
  watches.handle({ index: 6, events: [created] });
  expect(await next).toEqual([6]);
});

test("an invalid watch request is rejected", async () => {
  await expect(read(watch({ entries: [] }), 1)).rejects.toMatchObject({
    name: "RefusalError",
    code: "invalid-argument",
  });
  await expect(read(watch({ resumeFrom: { index: 0 } }), 1)).rejects.toThrow("compacted");
});

test("canceling a waiting watcher ends its stream", async () => {
  const messages = watch();
  await read(messages, 1);
  const next = read(messages, 1);
  reader.abort();
  expect(await next).toEqual(["end"]);
  expect(watches.load.used).toBe(0);
});

test("a watcher whose queue overflows is disconnected, and its memory is released", async () => {
  const messages = watch();
  await read(messages, 1);
  const events = new Array<StoreEvent>(waitingChangesMax).fill(created);
  watches.handle({ index: 5, events });
  expect(watches.load.used).toBe(waitingChangesMax);
  watches.handle({ index: 6, events: [created] });
  expect(watches.load.used).toBe(0);
  await expect(read(messages, 1)).rejects.toMatchObject({ code: "resource-exhausted" });
});

test("a stopping manager disconnects its watchers", async () => {
  const messages = watch();
  await read(messages, 1);
  const next = read(messages, 1);
  watches.stop();
  await expect(next).rejects.toMatchObject({ code: "unavailable" });
});
