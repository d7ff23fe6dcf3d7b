// What agents are told while a manager's lead is in doubt, over real connections.
import { getCodec, services } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { ReplicatedStore } from "../../../core/replica/replicated-store.ts";
import { aCluster, aNode, aTask } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import type { ManualLog } from "../../../testing/manual-log.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import {
  aLeaf,
  asCaller,
  startManager,
  type TestManager,
} from "../../grpc/testing/test-managers.ts";
import { DispatcherApi } from "../api/dispatcher-api.ts";
import { StoreClient } from "../store/store-client.ts";
import { addApis } from "../testing/add-apis.ts";

let log: ManualLog;
let store: ReplicatedStore;
let dispatcher: DispatcherApi;
let manager: TestManager;
let client: RpcClient;
let abort: AbortController;

beforeEach(async () => {
  ({ log, store } = createLedStore((transaction) => {
    transaction.create("cluster", aCluster({ id: "cluster1" }));
    transaction.create("node", aNode({ id: "worker1" }));
    transaction.create(
      "task",
      aTask({ id: "task1", nodeId: "worker1", status: { state: "ASSIGNED" } }),
    );
  }));
  dispatcher = new DispatcherApi({
    store: new StoreClient(store, systemClock),
    nodeId: "manager1",
    clock: systemClock,
    ids: () => "session1",
    prng: () => 0.5,
    log: silentLogger,
    managers: () => [],
    secrets: { get: () => Promise.reject(new Error("there is no driver here")) },
  });
  store.onCommit((commit) => dispatcher.handle(commit));
  manager = await startManager({
    nodeId: "manager1",
    add: (server, options) => addApis(server, { dispatcher }, { ...options, log: silentLogger }),
  });
  dispatcher.start();
  manager.route.setLeader("self");
  const identity = aLeaf({ nodeId: "worker1", role: "swarm-worker" });
  client = new RpcClient(manager.member.addr, asCaller(identity));
  abort = new AbortController();
});

afterEach(() => {
  abort.abort();
  dispatcher.stop();
  client.close();
  manager.kill();
});

test("assignments are sent only after a quorum confirms leadership", async () => {
  const session = await register();
  const sets: unknown[] = [];
  const listening = (async () => {
    const { Assignments } = services.Dispatcher;
    const request = { sessionId: session };
    for await (const { type, changes } of client.stream(Assignments, request, abort.signal)) {
      sets.push([type, changes.map(({ assignment }) => assignment?.task?.id)]);
    }
  })();
  while (log.reads.length === 0 && sets.length === 0) await new Promise(setImmediate);
  // Another manager may lead, and have given this node more to run.
  expect(sets).toEqual([]);
  log.confirmRead(store);
  while (sets.length === 0) await new Promise(setImmediate);
  expect(sets).toEqual([["COMPLETE", ["task1"]]]);
  abort.abort();
  await listening;
});

test("an agent without the Assignments RPC gets its task list", async () => {
  const sessionId = await register();
  const lists = client.stream(services.Dispatcher.Tasks, { sessionId }, abort.signal);
  const first = lists.next();
  while (log.reads.length === 0) await new Promise(setImmediate);
  log.confirmRead(store);
  const { value } = await first;
  expect(value?.tasks.map(({ id }) => id)).toEqual(["task1"]);
});

/** Opens a session, which stays open; answers its id. */
async function register(): Promise<string> {
  const description = getCodec("NodeDescription").create({ hostname: "worker1" });
  const request = { description, sessionId: "" };
  const messages = client.stream(services.Dispatcher.Session, request, abort.signal);
  let isOpen = false;
  const first = messages.next().finally(() => {
    isOpen = true;
  });
  while (!isOpen) {
    log.commitAll(store);
    await new Promise(setImmediate);
  }
  const { value } = await first;
  return value?.sessionId ?? "";
}
