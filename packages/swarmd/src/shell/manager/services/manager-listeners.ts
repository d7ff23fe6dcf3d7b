// A manager's listeners: the TCP port for other nodes, with stricter limits for unauthenticated peers, the control socket
// for local users, and optionally the TLS port for remote users and the DNS port.

import type { Server } from "@grpc/grpc-js";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { AuthorityOptions } from "../../../core/zone/authority.ts";
import type { Logger } from "../../base/log.ts";
import type { Meter } from "../../base/metrics/meter.ts";
import type { ZoneListener } from "../../dns/zone-listener.ts";
import { LocalListener } from "../../grpc/listen/local-listener.ts";
import { RemoteListener } from "../../grpc/listen/remote-listener.ts";
import {
  createServer,
  memberLimits,
  unauthenticatedLimits,
} from "../../grpc/server/create-server.ts";
import type { NodeIdentity } from "../../identity/node-identity.ts";
import type { ManagerOptions } from "../manager-options.ts";
import { addServices, type ManagerServices } from "./add-services.ts";
import { HealthService } from "./health-service.ts";
import { UsersListener } from "./users-listener.ts";

/** Long enough for a command to finish its writes. A command that follows logs or events would never finish. */
const drainMsMax: Millis = 1000;

export interface ManagerListenersOptions {
  readonly identity: NodeIdentity;
  readonly controlSocket: string;
  readonly controlSocketGroup?: number | undefined;
  readonly links?: ManagerOptions["links"];
  readonly log: Logger;
  readonly meter: Meter;
}

export class ManagerListeners {
  readonly #health = { remote: new HealthService(), local: new HealthService() };
  readonly #grpc: Readonly<Record<"remote" | "unauthenticated" | "local", Server>>;
  readonly #remote: RemoteListener;
  readonly #local: LocalListener;
  #users: UsersListener | undefined;
  #dns: ZoneListener | undefined;

  constructor(options: ManagerListenersOptions) {
    const { identity, controlSocket: path, controlSocketGroup: group, log, meter } = options;
    const { interceptors } = meter;
    this.#grpc = {
      remote: createServer(memberLimits, interceptors),
      unauthenticated: createServer(unauthenticatedLimits, interceptors),
      local: createServer(memberLimits, interceptors),
    };
    const { remote, unauthenticated } = this.#grpc;
    this.#remote = new RemoteListener(remote, identity, log, unauthenticated, options.links);
    this.#local = new LocalListener(this.#grpc.local, { path, group, identity, log });
  }

  /** Binds the TCP port and returns its number. Clients wait until `serve` is called. */
  async bind(host: string, port: number): Promise<number> {
    return await this.#remote.listen(host === "" ? "0.0.0.0" : host, port);
  }

  /** Creates the control socket. Clients wait until `serveLocally` is called. */
  async bindLocal(): Promise<void> {
    await this.#local.listen();
  }

  /** Undefined without `--listen-users`. */
  get users(): UsersListener | undefined {
    return this.#users;
  }

  async bindUsers(options: ManagerOptions, view: () => ReadView): Promise<void> {
    const { listenUsers } = options.flags;
    if (listenUsers === undefined) return;
    this.#users = new UsersListener(options, view);
    await this.#users.bind(listenUsers);
  }

  async bindDns(
    { clock, flags, log, security }: ManagerOptions,
    store: Pick<AuthorityOptions, "currentIndex" | "view">,
  ): Promise<void> {
    if (flags.listenDns === undefined) return;
    const { listenForZone } = await import("../../dns/zone-listener.ts");
    const { nodeId } = security.identity;
    this.#dns = await listenForZone({ ...flags.listenDns, ...store, nodeId, clock, log });
  }

  /** Starts serving other nodes. `address` is this manager's advertised address. */
  serve(services: ManagerServices, address: string): void {
    const local = { kind: "local", address } as const;
    addServices(
      this.#grpc.local,
      { isRemote: false, peerOf: () => local, health: this.#health.local },
      services,
    );
    for (const server of [this.#grpc.remote, this.#grpc.unauthenticated]) {
      addServices(
        server,
        {
          isRemote: true,
          peerOf: (peerAddress) => this.#remote.peerOf(peerAddress),
          health: this.#health.remote,
        },
        services,
      );
    }
    this.#health.remote.set("Raft", "SERVING");
    this.#remote.serve();
  }

  /** Starts serving on the control socket. */
  serveLocally(): void {
    this.#health.local.set("ControlAPI", "SERVING");
    this.#local.serve();
  }

  setIdentity(identity: NodeIdentity): void {
    this.#remote.setIdentity(identity);
    this.#local.setIdentity(identity);
  }

  get loads(): readonly Load[] {
    return [...this.#remote.loads, this.#local.load, ...(this.#users?.loads ?? [])];
  }

  /** Closes the connections of the selected nodes. */
  disconnect(isMeant: (nodeId: string) => boolean): void {
    this.#remote.disconnect(isMeant);
  }

  /** Stops accepting connections from local and remote users, and lets connected commands finish. */
  async drainLocal(): Promise<void> {
    await Promise.all([this.#local.drain(drainMsMax), this.#users?.drain()]);
  }

  /** Call after transferring leadership, so that no further requests are forwarded to this manager. */
  async drainForwarded(): Promise<void> {
    await this.#remote.drainForwarded(drainMsMax);
  }

  /** Closes the control socket, the users' port and the DNS port. */
  closeLocal(): void {
    this.#local.close();
    this.#users?.close();
    this.#dns?.close();
  }

  close(): void {
    this.closeLocal();
    this.#remote.close();
    for (const server of Object.values(this.#grpc)) server.forceShutdown();
  }
}
