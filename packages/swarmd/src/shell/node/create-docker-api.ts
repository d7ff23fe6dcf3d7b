// Wires the Docker API to the components of a node.
import { systemClock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import type { DockerApi } from "../docker-api/docker-api.ts";
import type { DockerApiNode, NodeFacts } from "../docker-api/swarm/context.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import { createPluginFinder } from "./create-plugin-finder.ts";
import type { ManagerRoute } from "./manager-route.ts";

export interface DockerApiParts extends Pick<DockerApiNode, "manager" | "leave"> {
  readonly security: SecurityConfig;
  readonly route: ManagerRoute;
  /** Undefined if the node runs its tasks without a Docker engine. */
  readonly engineSocket: string | undefined;
  /** Resolves when the node has started. */
  readonly ready: Promise<void>;
}

export async function createDockerApi(
  flags: SwarmdFlags,
  { engineSocket, leave, manager, ready, route, security }: DockerApiParts,
  log: Logger,
): Promise<DockerApi> {
  const { listenDockerApi: addresses = [], dockerApiAuthorization: plugins = [] } = flags;
  const { DockerApi } = await import("../docker-api/docker-api.ts");
  const { AuthorizationPlugins } = await import("../docker-api/http/authorization.ts");
  const status = (): NodeFacts => {
    const { nodeId, role } = security.identity;
    return { nodeId, isManager: role === "swarm-manager", managers: route.remotes() };
  };
  const { callLocalEngine } = await import("./call-local-engine.ts");
  const engine =
    engineSocket === undefined ? undefined : callLocalEngine.bind(undefined, engineSocket);
  const node = { manager, status, leave, engine };
  const authorization =
    plugins.length === 0 ? undefined : new AuthorizationPlugins(plugins, createPluginFinder(flags));
  return new DockerApi({ addresses, node, authorization, ready, clock: systemClock, log });
}
