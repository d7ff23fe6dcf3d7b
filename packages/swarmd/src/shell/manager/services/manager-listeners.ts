// Where a manager is reached: by other nodes over TCP, by strangers there with less, and by this machine's
// users on the control socket.
import type { Server } from "@grpc/grpc-js";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Logger } from "../../base/log.ts";
import type { Meter } from "../../base/metrics/meter.ts";
import { LocalListener } from "../../grpc/listen/local-listener.ts";
import { RemoteListener } from "../../grpc/listen/remote-listener.ts";
import { createServer, memberLimits, strangerLimits } from "../../grpc/server/create-server.ts";
import type { NodeIdentity } from "../../identity/node-identity.ts";
import { addServices, type ManagerServices } from "./add-services.ts";
import { HealthService } from "./health-service.ts";

/** Enough for a command's writes. One that follows logs or events would never finish. */
const drainMsMax: Millis = 1000;

export interface ManagerListenersOptions {
  readonly identity: NodeIdentity;
  readonly controlSocket: string;
  readonly controlSocketGroup?: number | undefined;
  readonly log: Logger;
  readonly meter: Meter;
}

export class ManagerListeners {
  readonly #health = { remote: new HealthService(), local: new HealthService() };
  readonly #grpc: Readonly<Record<"remote" | "strangers" | "local", Server>>;
  readonly #remote: RemoteListener;
  readonly #local: LocalListener;

  constructor(options: ManagerListenersOptions) {
    const { identity, controlSocket: path, controlSocketGroup: group, log, meter } = options;
    const { interceptors } = meter;
    this.#grpc = {
      remote: createServer(memberLimits, interceptors),
      strangers: createServer(strangerLimits, interceptors),
      local: createServer(memberLimits, interceptors),
    };
    this.#remote = new RemoteListener(this.#grpc.remote, identity, log, this.#grpc.strangers);
    this.#local = new LocalListener(this.#grpc.local, { path, group, identity, log });
  }

  /** Takes the port, which is answered, and keeps who comes waiting until `serve`. */
  async bind(host: string, port: number): Promise<number> {
    return await this.#remote.listen(host === "" ? "0.0.0.0" : host, port);
  }

  /** Answers other nodes; `address` is what this manager is known by. */
  serve(services: Omit<ManagerServices, "health">, address: string): void {
    const local = { kind: "local", address } as const;
    addServices(
      this.#grpc.local,
      { isRemote: false, peerOf: () => local },
      { ...services, health: this.#health.local },
    );
    for (const server of [this.#grpc.remote, this.#grpc.strangers]) {
      addServices(
        server,
        { isRemote: true, peerOf: (peerAddress) => this.#remote.peerOf(peerAddress) },
        { ...services, health: this.#health.remote },
      );
    }
    this.#health.remote.set("Raft", "SERVING");
    this.#remote.serve();
  }

  /** Makes the control socket, and answers there too. */
  async serveLocally(): Promise<void> {
    await this.#local.listen();
    this.#health.local.set("ControlAPI", "SERVING");
  }

  setIdentity(identity: NodeIdentity): void {
    this.#remote.setIdentity(identity);
    this.#local.setIdentity(identity);
  }

  get loads(): readonly Load[] {
    return [...this.#remote.loads, this.#local.load];
  }

  /** Ends the connections of some nodes. */
  disconnect(isMeant: (nodeId: string) => boolean): void {
    this.#remote.disconnect(isMeant);
  }

  /** Takes no new connections on the control socket, and lets the commands that are connected finish. */
  async drainLocal(): Promise<void> {
    await this.#local.drain(drainMsMax);
  }

  /** Takes no more commands from this machine's users. */
  closeLocal(): void {
    this.#local.close();
  }

  close(): void {
    this.#local.close();
    this.#remote.close();
    for (const server of Object.values(this.#grpc)) server.forceShutdown();
  }
}
