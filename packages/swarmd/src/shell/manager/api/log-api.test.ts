import { getCodec } from "@swarmkit/proto";
import type {
  PublishLogsMessage,
  SubscribeLogsMessage,
  SubscriptionMessage,
} from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createIdSource } from "../../../core/lib/ids.ts";
import { createPrng } from "../../../core/lib/prng.ts";
import { aNode, aTask } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { StoreClient } from "../store/store-client.ts";
import { LogApi } from "./log-api.ts";

let logs: LogApi;
let abort: AbortController;
/** What the node has been asked for. */
let wanted: SubscriptionMessage[];

beforeEach(() => {
  const { store } = createLedStore((transaction) => {
    transaction.create("node", aNode({ id: "worker1", status: { state: "READY" } }));
    const status = { state: "RUNNING" } as const;
    transaction.create("task", aTask({ id: "task1", nodeId: "worker1", status }));
  });
  const clock = new ManualClock();
  const ids = createIdSource(createPrng(1));
  logs = new LogApi({ store: new StoreClient(store, clock), clock, ids });
  logs.start();
  abort = new AbortController();
  wanted = [];
});

afterEach(() => {
  abort.abort();
  logs.stop();
});

function subscribe(): AsyncGenerator<SubscribeLogsMessage> {
  const request = getCodec("SubscribeLogsRequest").create({ selector: { taskIds: ["task1"] } });
  return logs.subscribe(request, abort.signal);
}

function listen(): Promise<void> {
  return logs.listen("worker1", abort.signal, (message) => wanted.push(message));
}

/** The node's messages: each text, and then the end. */
async function* say(...texts: readonly string[]): AsyncGenerator<PublishLogsMessage> {
  const subscriptionId = wanted[0]?.id ?? "";
  const { create } = getCodec("PublishLogsMessage");
  const context = { nodeId: "worker1", taskId: "task1" };
  for (const text of texts) {
    yield create({ subscriptionId, messages: [{ context, data: Buffer.from(text) }] });
  }
  yield create({ subscriptionId, close: true });
}

function textsOf({ messages }: SubscribeLogsMessage): readonly string[] {
  return messages.map(({ data }) => Buffer.from(data).toString());
}

test("logs arrive in order, and then the stream ends", async () => {
  const output = subscribe();
  const first = output.next();
  void listen();
  const published = logs.publish("worker1", say("one", "two"));
  expect(textsOf((await first).value)).toEqual(["one"]);
  const rest: (readonly string[])[] = [];
  for await (const message of output) rest.push(textsOf(message));
  expect(rest).toEqual([["two"]]);
  await published;
});

test("a slow reader applies backpressure to the node", async () => {
  const output = subscribe();
  const first = output.next();
  void listen();
  let given = 0;
  async function* counted(): AsyncGenerator<PublishLogsMessage> {
    for await (const message of say("one", "two", "three")) {
      given += 1;
      yield message;
    }
  }
  const published = logs.publish("worker1", counted());
  await first;
  await new Promise(setImmediate);
  expect(given).toBe(1);
  await output.next();
  expect(given).toBe(2);
  // Nobody is waited for that has gone.
  await output.return(undefined);
  await published;
});

test("a manager that loses leadership rejects log readers and nodes", async () => {
  const next = subscribe().next();
  const listening = listen();
  logs.stop();
  await expect(next).rejects.toMatchObject({ name: "RefusalError", code: "not-leader" });
  await expect(listening).rejects.toMatchObject({ code: "not-leader" });
  await expect(subscribe().next()).rejects.toMatchObject({ code: "not-leader" });
});
