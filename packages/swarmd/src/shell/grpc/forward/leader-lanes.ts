// The connections on which calls are passed on to one other manager.
//
// After a change of leaders thousands of agents open streams. They fill connection after connection, and each new one waits for
// its handshake behind those of all other agents. Users and heartbeats must wait neither for that nor behind what the streams carry.
import type { Method } from "@swarmkit/proto";
import { ConnectionPool, type Trust } from "../client/connection.ts";

type Lane = "users" | "nodeCalls" | "nodeStreams";

/** Lists and backups of a large swarm have tens of megabytes, and a round trip carries no more of them than this. */
const userWindowBytes = 512 * 1024;

/** The part of a pool that calls need. */
export type LeaderPool = Pick<ConnectionPool, "find" | "open">;

export class LeaderLanes {
  readonly #pools: Readonly<Record<Lane, ConnectionPool>>;

  constructor(target: string, trust: Trust) {
    this.#pools = {
      users: new ConnectionPool(target, trust, { callWindowBytes: userWindowBytes }),
      nodeCalls: new ConnectionPool(target, trust),
      nodeStreams: new ConnectionPool(target, trust),
    };
  }

  /** Whether the connections of a lane are over. */
  get isLost(): boolean {
    return Object.values(this.#pools).some(({ isLost }) => isLost);
  }

  poolFor(method: Method): LeaderPool {
    return this.#pools[laneOf(method)];
  }

  /** Gives each lane a connection before a call needs it, and finds out about those that have ended unnoticed. */
  prepare(): void {
    for (const pool of Object.values(this.#pools)) pool.prepare();
  }

  /** Nothing can be called any more; calls under way go on. */
  retire(): void {
    for (const pool of Object.values(this.#pools)) pool.retire();
  }

  close(): void {
    for (const pool of Object.values(this.#pools)) pool.close();
  }
}

function laneOf({ authorization, clientStreaming, serverStreaming }: Method): Lane {
  const { insecure, roles } = authorization;
  if (!insecure && !roles.includes("swarm-worker")) return "users";
  return clientStreaming || serverStreaming ? "nodeStreams" : "nodeCalls";
}
