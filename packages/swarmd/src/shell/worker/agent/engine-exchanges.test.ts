import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { DispatcherError } from "./dispatcher-connection.ts";
import { EngineExchanges } from "./engine-exchanges.ts";
import type { ExchangeConnection } from "./exchange-connection.ts";

/** A manager that refuses to give notices. */
function refusing(code: "unimplemented" | "unavailable"): {
  readonly connection: ExchangeConnection;
  readonly asked: () => number;
} {
  let asked = 0;
  const connection: ExchangeConnection = {
    notices: () => {
      asked += 1;
      throw new DispatcherError(code, "no");
    },
    open: () => Promise.reject(new Error("nothing was wanted")),
  };
  return { connection, asked: () => asked };
}

async function settle(): Promise<void> {
  for (let turn = 0; turn < 5; turn += 1) await new Promise(setImmediate);
}

test.each([
  // It has no exchanges.
  ["unimplemented", 1],
  // It cannot answer now.
  ["unavailable", 2],
] as const)("a manager that answers %s is asked %i times in a session", async (code, times) => {
  const clock = new ManualClock();
  const agent = new EngineExchanges({ socketPath: "/nowhere", clock, log: silentLogger });
  const { connection, asked } = refusing(code);
  agent.sessionBegan(connection);
  await settle();
  clock.advance(1000);
  await settle();
  expect(asked()).toBe(times);
  agent.sessionLost();
  agent.sessionBegan(connection);
  await settle();
  expect(asked()).toBe(times + 1);
  agent.sessionLost();
});

test("a request is aborted when its stream ends, even if no notice says so", async () => {
  const socketPath = `\0silent-engine-${process.pid}`;
  const engine = createServer((socket) => socket.resume()).listen(socketPath);
  const agent = new EngineExchanges({ socketPath, clock: new ManualClock(), log: silentLogger });
  onTestFinished(() => {
    agent.stop();
    engine.close();
  });
  const connected = once(engine, "connection");
  async function* requests() {
    yield { head: { nodeId: "", method: "GET", path: "/containers/json", headers: {} } };
    await connected;
  }
  agent.sessionBegan({
    async *notices() {
      yield { exchangeId: "1", isOver: false };
    },
    open: async () => ({ send: async () => {}, finish() {}, cancel() {}, responses: requests() }),
  });
  const [socket] = await connected;
  expect(await once(socket, "close")).toEqual([false]);
});

test("a node without an engine does not subscribe to proxied requests", async () => {
  const options = { socketPath: undefined, clock: new ManualClock(), log: silentLogger };
  const { connection, asked } = refusing("unavailable");
  new EngineExchanges(options).sessionBegan(connection);
  await settle();
  expect(asked()).toBe(0);
});
