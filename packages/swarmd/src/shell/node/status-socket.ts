// A socket that reports the node's identity and status, even when there is no control socket. Each client receives one
// JSON object and is disconnected. It is separate from the control socket, because clients take a missing control
// socket to mean that the node is not a manager.
import { chmodSync, lstatSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:net";
import type { Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import { listen } from "../base/net/listen.ts";
import { isAlive } from "../base/net/unix-socket.ts";

export interface NodeStatus {
  /** `joining`: not a swarm member yet. `manager`: a manager, which may not be accepting commands yet. */
  readonly state: "joining" | "worker" | "manager";
  /** `host:port` of each known manager. */
  readonly managers: readonly string[];
  /** Absent until the node has joined a swarm. */
  readonly nodeId?: string;
  /** Whether the node has a session with a manager. Without one, the swarm marks it DOWN after a while. */
  readonly isRegistered?: boolean;
  /** True if Docker Engine does not respond. The node registers all the same. */
  readonly lacksEngine?: boolean | undefined;
  /** The data path address, if the node exchanges unencrypted overlay traffic. */
  readonly plaintextAddress?: string | undefined;
}

/** The status is not secret, and users without access to the control socket need it to understand errors. */
const socketMode = 0o666;
/** Maximum number of concurrent connections. Each lasts for one response. */
const connectionsMax = 64;

export class StatusSocket {
  readonly #path: string;
  readonly #log: Logger;
  readonly #server: Server;

  /** `controlSocket` is the path of the control socket, whether or not it exists. */
  constructor(controlSocket: string, look: () => NodeStatus, log: Logger) {
    this.#path = `${controlSocket}.status`;
    this.#log = log;
    this.#server = createServer((socket) => {
      socket.on("error", () => socket.destroy());
      socket.end(`${JSON.stringify(look())}\n`);
      // Discard any input. The socket must be read for the client's disconnect to be noticed.
      socket.resume();
    });
    this.#server.maxConnections = connectionsMax;
    // The socket must not keep the process alive.
    this.#server.unref();
  }

  /** Never rejects, because the node works without this socket. */
  async open(): Promise<void> {
    try {
      const isSocket = lstatSync(this.#path, { throwIfNoEntry: false })?.isSocket() === true;
      // Remove a stale socket left by a killed process.
      if (isSocket && !(await isAlive(this.#path))) rmSync(this.#path, { force: true });
      await listen(this.#server, { path: this.#path });
      chmodSync(this.#path, socketMode);
    } catch (error) {
      const reason = messageOf(error);
      this.#log.debug("cannot open the status socket", { path: this.#path, reason });
    }
  }

  close(): void {
    this.#server.close();
  }
}
