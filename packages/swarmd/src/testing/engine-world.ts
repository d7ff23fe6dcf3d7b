// Two managers and a node whose Docker Engine is a test HTTP server.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createIdSource } from "../core/lib/ids.ts";
import { createPrng } from "../core/lib/prng.ts";
import { systemClock } from "../shell/base/clock.ts";
import type { LogFields, Logger } from "../shell/base/log.ts";
import { silentLogger } from "../shell/base/log.ts";
import {
  aLeaf,
  asCaller,
  startManager,
  type TestManager,
  testOrganization,
} from "../shell/grpc/testing/test-managers.ts";
import { EngineApi, type EngineCaller } from "../shell/manager/api/engine-api.ts";
import { ExchangeApi } from "../shell/manager/api/exchange-api.ts";
import { StoreClient } from "../shell/manager/store/store-client.ts";
import { addApis } from "../shell/manager/testing/add-apis.ts";
import { dialDispatcher } from "../shell/worker/agent/dispatcher-client.ts";
import { EngineExchanges } from "../shell/worker/agent/engine-exchanges.ts";
import { aNode } from "./builders.ts";
import { createLedStore } from "./led-store.ts";

interface WorldManager extends TestManager {
  readonly exchanges: ExchangeApi;
  readonly engines: EngineApi;
}

export class EngineWorld {
  /** Requests go to the first manager. Either one can be the leader. */
  readonly managers: readonly [WorldManager, WorldManager];
  readonly engine: Server;
  readonly caller: AbortController = new AbortController();
  /** The first manager's log entries. */
  readonly lines: LogFields[];
  readonly #dir: string;
  readonly #agents: { readonly close: () => void }[] = [];
  readonly #sockets = new Set<Socket>();

  private constructor(
    managers: readonly [WorldManager, WorldManager],
    engine: Server,
    dir: string,
    lines: LogFields[],
  ) {
    this.managers = managers;
    this.engine = engine;
    this.lines = lines;
    this.#dir = dir;
    engine.on("connection", (socket: Socket) => this.#sockets.add(socket));
  }

  static async start(leaderIndex: 0 | 1): Promise<EngineWorld> {
    const lines: LogFields[] = [];
    const log = { ...silentLogger, info: (_: string, fields = {}) => void lines.push(fields) };
    const managers = [
      await startEngineManager("manager1", log),
      await startEngineManager("manager2", silentLogger),
    ] as const;
    const [first, second] = managers;
    const leader = managers[leaderIndex];
    leader.exchanges.start();
    first.route.setLeader(leaderIndex === 0 ? "self" : second.member);
    second.route.setLeader(leaderIndex === 1 ? "self" : first.member);
    const dir = mkdtempSync(join(tmpdir(), "engine-world-"));
    // Docker Engine also accepts half-closed connections.
    const engine = createServer({ keepAlive: false }).listen(join(dir, "engine.sock"));
    await once(engine, "listening");
    return new EngineWorld(managers, engine, dir, lines);
  }

  /** Starts the agent of node "worker1" with a session on the given manager. */
  startAgent(managerIndex: 0 | 1 = 0): { readonly close: () => void } {
    const { addr } = this.managers[managerIndex].member;
    const connection = dialDispatcher(addr, asCaller(aLeaf({ nodeId: "worker1" })));
    const socketPath = join(this.#dir, "engine.sock");
    const agent = new EngineExchanges({ socketPath, clock: systemClock, log: silentLogger });
    agent.sessionBegan(connection.exchanges);
    const close = (): void => {
      agent.stop();
      connection.close();
    };
    this.#agents.push({ close });
    return { close };
  }

  /** A client of the first manager's control socket. */
  get user(): EngineCaller {
    const peer = { kind: "local", address: "@" } as const;
    return { peer, socket: "test socket", signal: this.caller.signal, deadlineMs: Infinity };
  }

  stop(): void {
    this.caller.abort();
    for (const agent of this.#agents) agent.close();
    for (const manager of this.managers) {
      manager.exchanges.stop();
      manager.kill();
    }
    for (const socket of this.#sockets) socket.destroy();
    this.engine.close();
    rmSync(this.#dir, { recursive: true });
  }
}

async function startEngineManager(nodeId: string, log: Logger): Promise<WorldManager> {
  const { store } = createLedStore((transaction) => {
    for (const id of ["worker1", "silent1"]) {
      transaction.create("node", aNode({ id, status: { state: "READY" } }));
    }
  });
  const ids = createIdSource(createPrng(1));
  const client = new StoreClient(store, systemClock);
  const exchanges = new ExchangeApi({ store: client, clock: systemClock, ids });
  const authorization = { organization: testOrganization, nodeId, isBlacklisted: () => false };
  let engines: EngineApi | undefined;
  const manager = await startManager({
    nodeId,
    add: (server, options) => {
      engines ??= new EngineApi({
        exchanges,
        leader: options.leader,
        authorization,
        audit: { record: () => undefined },
        view: () => client.view(),
        clock: systemClock,
        log,
      });
      addApis(server, { engines, exchanges }, { ...options, log });
    },
  });
  if (engines === undefined) throw new Error("the manager has no services");
  return { ...manager, exchanges, engines };
}
