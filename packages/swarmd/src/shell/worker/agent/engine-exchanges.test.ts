import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { DispatcherError } from "./dispatcher-connection.ts";
import { EngineExchanges } from "./engine-exchanges.ts";
import type { ExchangeConnection } from "./exchange-connection.ts";
import { readOnlyTarget } from "./exchange-target.ts";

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

test("a hung engine gets no changes and keeps no request waiting, until it recovers", async () => {
  const socketPath = `\0hung-engine-${process.pid}`;
  const engine = createServer((socket) => socket.resume()).listen(socketPath);
  const clock = new ManualClock();
  let isHung = false;
  const targets = [readOnlyTarget("/own", async () => new Uint8Array())];
  const agent = new EngineExchanges({
    socketPath,
    targets,
    isHung: () => isHung,
    clock,
    log: silentLogger,
  });
  onTestFinished(() => {
    agent.stop();
    engine.close();
  });
  const ask = (method, path) => {
    const { promise, resolve } = Promise.withResolvers();
    async function* requests() {
      yield { head: { nodeId: "", method, path, headers: {} } };
      await promise;
    }
    const send = async ({ exchangeId, head, refusal }) => {
      if (exchangeId === undefined) resolve(head?.status ?? refusal?.message);
    };
    agent.sessionBegan({
      async *notices() {
        yield { exchangeId: path, isOver: false };
        await new Promise(() => {});
      },
      open: async () => ({ send, finish() {}, cancel() {}, responses: requests() }),
    });
    return promise;
  };
  const pass = async (ms) => {
    for (let left = ms; left > 0; left -= 500) {
      clock.advance(500);
      await settle();
    }
  };
  const early = ask("DELETE", "/containers/early");
  await once(engine, "connection");
  isHung = true;
  await pass(2000);
  expect(await early).toContain("it is hung");
  expect(await ask("DELETE", "/containers/late")).toContain("it is hung");
  expect(await ask("GET", "/own")).toBe(200);
  isHung = false;
  const slow = ask("POST", "/containers/slow/stop");
  const [socket] = await once(engine, "connection");
  await pass(60_000);
  socket.end("HTTP/1.1 204 No Content\r\n\r\n");
  expect(await slow).toBe(204);
});
