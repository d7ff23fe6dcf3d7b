// Output on its whole way over real connections: an agent, the leader, another manager, and its reader.
import { services } from "@swarmkit/proto";
import type { LogMessage, Task } from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createIdSource } from "../../../core/lib/ids.ts";
import { createPrng } from "../../../core/lib/prng.ts";
import { aNode, aTask } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import {
  aLeaf,
  asCaller,
  startManager,
  type TestManager,
} from "../../grpc/testing/test-managers.ts";
import { dialDispatcher } from "../../worker/agent/dispatcher-client.ts";
import { LogSender } from "../../worker/agent/log-sender.ts";
import { FakeExecutor } from "../../worker/executor/fake.ts";
import type { OutputPiece } from "../../worker/executor/port.ts";
import { LogApi } from "../api/log-api.ts";
import { StoreClient } from "../store/store-client.ts";
import { addApis } from "../testing/add-apis.ts";

/** Size of a piece of output, and how many a talkative task has. */
const pieceBytes = 16 * 1024;
const piecesMax = 300;
/** Pieces that all buffers between a task and its reader hold together, generously: 32 are the window between the managers. */
const underWayMax = 152;

const talkative = aTask({ id: "talkative", nodeId: "worker1", status: { state: "RUNNING" } });
const quiet = aTask({ id: "quiet", nodeId: "worker1", status: { state: "RUNNING" } });

/** Tasks whose output is made as it is read. */
class TalkingExecutor extends FakeExecutor {
  /** Pieces that were read of the talkative task. */
  given = 0;
  /** Readings of it that have ended. */
  ended = 0;

  override async *logs({ id }: Task): AsyncGenerator<readonly OutputPiece[], void, undefined> {
    const piece = { stream: "LOG_STREAM_STDOUT", attrs: [] } as const;
    if (id === quiet.id) {
      yield [{ ...piece, data: Buffer.from("hello\n") }];
      return;
    }
    try {
      for (; this.given < piecesMax; this.given += 1) {
        yield [{ ...piece, data: Buffer.alloc(pieceBytes, "x") }];
      }
    } finally {
      this.ended += 1;
    }
  }
}

let logs: LogApi;
let leader: TestManager;
let other: TestManager;
let sender: LogSender;
let executor: TalkingExecutor;
let connection: ReturnType<typeof dialDispatcher>;
let client: RpcClient;
let abort: AbortController;

beforeEach(async () => {
  const { store } = createLedStore((transaction) => {
    transaction.create("node", aNode({ id: "worker1" }));
    for (const task of [talkative, quiet]) transaction.create("task", task);
  });
  logs = new LogApi({
    store: new StoreClient(store, systemClock),
    clock: systemClock,
    ids: createIdSource(createPrng(1)),
  });
  const add: Parameters<typeof startManager>[0]["add"] = (server, options) =>
    addApis(server, { logs }, { ...options, log: silentLogger });
  leader = await startManager({ nodeId: "manager1", add });
  other = await startManager({ nodeId: "manager2", add });
  logs.start();
  leader.route.setLeader("self");
  other.route.setLeader(leader.member);
  const worker = aLeaf({ nodeId: "worker1", role: "swarm-worker" });
  // The agent and the reader are both with the manager that does not lead.
  connection = dialDispatcher(other.member.addr, asCaller(worker));
  const manager = aLeaf({ nodeId: "manager3", role: "swarm-manager" });
  client = new RpcClient(other.member.addr, asCaller(manager));
  executor = new TalkingExecutor({ clock: systemClock, hostname: "worker1" });
  sender = new LogSender({
    executor,
    clock: systemClock,
    log: silentLogger,
    tasks: () => [talkative, quiet],
  });
  sender.sessionBegan(connection.logs);
  abort = new AbortController();
});

afterEach(() => {
  abort.abort();
  sender.sessionLost();
  connection.close();
  client.close();
  logs.stop();
  other.kill();
  leader.kill();
});

function subscribe(taskId: string, signal = abort.signal) {
  const selector = { serviceIds: [], nodeIds: [], taskIds: [taskId] };
  return client.stream(services.Logs.SubscribeLogs, { selector }, signal);
}

async function readAll(taskId: string): Promise<readonly LogMessage[]> {
  const messages: LogMessage[] = [];
  for await (const message of subscribe(taskId)) messages.push(...message.messages);
  return messages;
}

test("a task's logs reach the reader, and the stream ends", async () => {
  const messages = await readAll("quiet");
  expect(messages.map(({ data }) => Buffer.from(data).toString())).toEqual(["hello\n"]);
  expect(messages[0]?.context).toMatchObject({ nodeId: "worker1", taskId: "quiet" });
});

/** Others read, as long as the talkative task gets rid of anything meanwhile. */
async function untilHeldBack(): Promise<void> {
  for (let before = -1; executor.given > before;) {
    before = executor.given;
    for (let others = 0; others < 3; others += 1) {
      expect((await readAll("quiet")).length).toBe(1);
    }
  }
}

test("a slow reader gets all logs, uses little memory, and blocks no other reader", async () => {
  let received = 0;
  let underWay = 0;
  for await (const { messages } of subscribe("talkative")) {
    received += messages.length;
    if (received === 1) await untilHeldBack();
    underWay = Math.max(underWay, executor.given - received);
  }
  expect(received).toBe(piecesMax);
  expect(underWay).toBeLessThan(underWayMax);
});

test("a reader's disconnect stops the log stream on the node", async () => {
  const reader = new AbortController();
  for await (const _ of subscribe("talkative", reader.signal)) reader.abort();
  while (executor.ended === 0) await new Promise(setImmediate);
  expect(executor.given).toBeLessThan(underWayMax);
});
