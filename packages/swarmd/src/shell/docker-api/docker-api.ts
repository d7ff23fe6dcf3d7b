import type { Server, Socket } from "node:net";
import type { ClusterEvent } from "../../core/docker-api/events.ts";
import type { Load } from "../../core/lib/load.ts";
import type { Clock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import { formatHostPort } from "../base/net/address.ts";
import { listenOnPort } from "../base/net/listen.ts";
import { createSocketDirectory, listenOnSocket } from "../base/net/unix-socket.ts";
import type { DockerApiAddress } from "../base/swarmd-flags.ts";
import { containerRoutes } from "./containers/container-routes.ts";
import { EngineEvents } from "./containers/engine-events.ts";
import { admitUser, type KeyPeer } from "./http/admit-user.ts";
import { ApiServer } from "./http/api-server.ts";
import type { AuthorizationPlugins } from "./http/authorization.ts";
import type { Route } from "./http/route.ts";
import type { DockerApiNode } from "./swarm/context.ts";
import { distributionRoutes } from "./swarm/distribution.ts";
import { EventFeed } from "./swarm/event-feed.ts";
import { logRoutes } from "./swarm/logs.ts";
import { nodeRoutes } from "./swarm/nodes.ts";
import { configRoutes, secretRoutes } from "./swarm/secrets-and-configs.ts";
import { serviceRoutes } from "./swarm/services.ts";
import { withPruneRecovery } from "./swarm/stack-commands.ts";
import { swarmRoutes } from "./swarm/swarm.ts";
import { taskRoutes } from "./swarm/tasks.ts";

export interface DockerApiOptions {
  readonly addresses: readonly DockerApiAddress[];
  readonly node: DockerApiNode;
  /** Plugins that must approve each request. */
  readonly authorization?: AuthorizationPlugins | undefined;
  /** Requests wait for this, so that a manager that is still starting does not answer like a worker. */
  readonly ready?: Promise<void> | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

const flag = "--listen-docker-api";

export class DockerApi {
  readonly #options: DockerApiOptions;
  readonly #servers: ApiServer[] = [];
  readonly #feed: EventFeed;
  readonly #routes: readonly Route[];
  readonly #closing = new AbortController();
  #userServer: ApiServer | undefined;

  constructor(options: DockerApiOptions) {
    this.#options = options;
    const { manager } = options.node;
    const publish = (event: ClusterEvent): void => this.#feed.publish(event);
    const engines = new EngineEvents({ ...options, manager, publish });
    this.#feed = new EventFeed({ ...options, manager, listenToEngines: () => engines.listen() });
    this.#routes = listRoutes(options.node, this.#feed);
  }

  /** Connection usage, summed over all listeners. */
  get load(): Load {
    const loads = this.#servers.map(({ load }) => load);
    const sum = (field: "used" | "max"): number => loads.reduce((all, it) => all + it[field], 0);
    return { name: "docker-api-connections", used: sum("used"), max: sum("max") };
  }

  /** Starts the listeners. Rejects with a `SwarmdError`. */
  async open(): Promise<void> {
    const { addresses, authorization, log, ready } = this.#options;
    const routes = this.#routes;
    void this.#feed.follow(this.#closing.signal);
    for (const address of addresses) {
      const tls = address.kind === "tcp" ? address.tls : undefined;
      const server = new ApiServer({
        routes,
        tls,
        authorization,
        ready,
        log,
        isReadOnly: address.isReadOnly,
      });
      this.#servers.push(server);
      await listen(server.server, address);
      const shown = address.kind === "unix" ? address.path : formatHostPort(address.address);
      log.info("Docker API is listening", { address: shown });
    }
  }

  /** Serves a connection of the users' port, whose listener limits the connections. Call `open` first. */
  accept(socket: Socket, peer: KeyPeer): void {
    const { authorization, log, node, ready } = this.#options;
    this.#userServer ??= new ApiServer({
      routes: this.#routes,
      authorization,
      ready,
      log,
      isReadOnly: false,
      isForUsers: true,
    });
    this.#userServer.accept(socket, {
      address: peer.address,
      admit: (action) => admitUser(node.manager(), peer, action),
    });
  }

  close(): void {
    this.#closing.abort();
    this.#userServer?.close();
    for (const server of this.#servers) server.close();
    this.#options.authorization?.close();
  }
}

export function listRoutes(node: DockerApiNode, feed: EventFeed): readonly Route[] {
  return [
    ...swarmRoutes(node),
    ...nodeRoutes(node),
    ...serviceRoutes(node),
    ...taskRoutes(node),
    ...logRoutes(node),
    ...secretRoutes(node),
    ...configRoutes(node),
    ...distributionRoutes(node),
    ...containerRoutes(node, feed),
  ].map((route) => withPruneRecovery(node, route));
}

async function listen(server: Server, address: DockerApiAddress): Promise<void> {
  if (address.kind === "unix") {
    const { group, path } = address;
    const groupFlag = "--docker-api-group";
    createSocketDirectory(path);
    await listenOnSocket(server, { path, group, name: "Docker API socket", flag, groupFlag });
    return;
  }
  await listenOnPort(server, address.address, flag);
}
