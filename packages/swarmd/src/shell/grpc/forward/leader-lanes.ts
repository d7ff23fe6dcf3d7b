// The connections used to forward calls to one other manager, separated by type of traffic.
//
// After a leader change, thousands of agents open streams. They fill one connection after another, and each new
// connection waits for its handshake behind those of all other agents. User requests and heartbeats must not be delayed
// by these handshakes or by the streams' traffic.
import type { Method } from "@swarmkit/proto";
import { ConnectionPool, type Trust } from "../client/connection.ts";
import { exchangeWindowBytes, isExchangePath } from "../exchange-traffic.ts";

type Lane = "users" | "nodeCalls" | "nodeStreams" | "exchanges";

/** Flow control window for user requests. Lists and backups of a large swarm are tens of megabytes. */
const userWindowBytes = 512 * 1024;

/** The subset of a pool that calls use. */
export type LeaderPool = Pick<ConnectionPool, "find" | "open">;

export class LeaderLanes {
  readonly #pools: Readonly<Record<Lane, ConnectionPool>>;

  constructor(target: string, trust: Trust) {
    this.#pools = {
      users: new ConnectionPool(target, trust, { callWindowBytes: userWindowBytes }),
      nodeCalls: new ConnectionPool(target, trust),
      nodeStreams: new ConnectionPool(target, trust),
      exchanges: new ConnectionPool(target, trust, { callWindowBytes: exchangeWindowBytes }),
    };
  }

  /** Whether any lane has lost all its connections. */
  get isLost(): boolean {
    return Object.values(this.#pools).some(({ isLost }) => isLost);
  }

  poolFor(method: Method): LeaderPool {
    return this.#pools[laneOf(method)];
  }

  /** Connects each lane in advance and detects connections that were lost silently. */
  prepare(): void {
    for (const pool of Object.values(this.#pools)) pool.prepare();
  }

  /** Stops accepting new calls. Calls in progress continue. */
  retire(): void {
    for (const pool of Object.values(this.#pools)) pool.retire();
  }

  close(): void {
    for (const pool of Object.values(this.#pools)) pool.close();
  }
}

function laneOf({ authorization, clientStreaming, path, serverStreaming }: Method): Lane {
  if (isExchangePath(path)) return "exchanges";
  const { insecure, roles } = authorization;
  if (!insecure && !roles.includes("swarm-worker")) return "users";
  return clientStreaming || serverStreaming ? "nodeStreams" : "nodeCalls";
}
