import { getCodec } from "@swarmkit/proto";
import type { SessionMessage } from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Caller } from "../../../core/ca/authorize.ts";
import { managerGoneMs } from "../../../core/dispatcher/limits.ts";
import type { ReplicatedStore } from "../../../core/replica/replicated-store.ts";
import { aCluster, aNode } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import type { ManualLog } from "../../../testing/manual-log.ts";
import { silentLogger } from "../../base/log.ts";
import { StoreClient } from "../store/store-client.ts";
import { DispatcherApi } from "./dispatcher-api.ts";

const caller: Caller = {
  nodeId: "worker1",
  role: "swarm-worker",
  address: "[fd00::7]:50000",
  principal: { kind: "node", nodeId: "worker1", isManager: false },
};

let log: ManualLog;
let store: ReplicatedStore;
let dispatcher: DispatcherApi;
let clock: ManualClock;
let agent: AbortController;
/** What the agent was told. */
let told: SessionMessage[];

beforeEach(() => {
  ({ log, store } = createLedStore((transaction) => {
    transaction.create("cluster", aCluster({ id: "cluster1" }));
    transaction.create("node", aNode({ id: "worker1" }));
  }));
  clock = new ManualClock();
  dispatcher = new DispatcherApi({
    store: new StoreClient(store, clock),
    nodeId: "manager1",
    clock,
    ids: () => "session1",
    prng: () => 0.5,
    log: silentLogger,
    managers: () => [{ nodeId: "manager2", addr: "10.0.0.2:4242", reachability: "UNREACHABLE" }],
    secrets: { get: () => Promise.reject(new Error("there is no driver here")) },
  });
  store.onCommit((commit) => dispatcher.handle(commit));
  dispatcher.start();
  agent = new AbortController();
  told = [];
});

afterEach(() => {
  agent.abort();
  dispatcher.stop();
});

function register(): Promise<void> {
  const description = getCodec("NodeDescription").create({ hostname: "worker1" });
  const send = (message: SessionMessage): void => void told.push(message);
  const session = dispatcher.session(
    { description, sessionId: "" },
    { caller, signal: agent.signal, send },
  );
  log.commitAll(store);
  return session;
}

test("an agent has a session and heartbeats until it disconnects", async () => {
  const session = register();
  expect(told).toMatchObject([{ sessionId: "session1" }]);
  expect(store.view().get("node", "worker1")?.status).toMatchObject({ addr: "fd00::7" });
  const beat = dispatcher.heartbeat({ sessionId: "session1" }, caller);
  expect(beat).toMatchObject({ ok: true, value: { period: { seconds: expect.any(Number) } } });
  agent.abort();
  await session;
});

test("a request with another session's ID is rejected", () => {
  void register();
  const refused = { ok: false, code: "invalid-argument" };
  const call = { sessionId: "session2", updates: [] };
  expect(dispatcher.heartbeat(call, caller)).toMatchObject(refused);
  expect(dispatcher.updateTaskStatus(call, caller)).toMatchObject(refused);
  expect(dispatcher.updateVolumeStatus(call, caller)).toMatchObject(refused);
});

test("a manager that loses leadership disconnects its agents", async () => {
  const session = register();
  dispatcher.stop();
  await expect(session).rejects.toMatchObject({ name: "RefusalError", code: "aborted" });
});

test("a manager that this leader has never reached ends up with the lowest weight", () => {
  clock.advance(managerGoneMs);
  log.commitAll(store);
  void register();
  const peer = { nodeId: "manager2", addr: "10.0.0.2:4242" };
  expect(told.map(({ managers }) => managers)).toEqual([[{ peer, weight: 1 }]]);
});
