// A Docker remote network driver. The engine calls it over a Unix socket for each container that joins an overlay
// network. The engine blocks on the response, so handlers must not call the engine.

import { once } from "node:events";
import { mkdir, rm } from "node:fs/promises";
import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerResponse,
  request as sendRequest,
} from "node:http";
import { dirname } from "node:path";
import { messageOf } from "../../base/message-of.ts";
import { listen } from "../../base/net/listen.ts";
import { readBody } from "../../base/net/read-body.ts";

/** The driver's name in the engine, and the name of its socket. */
export const driverName = "swarmkit";
/** The directory in which the engine looks for plugin sockets. */
export const pluginDirectory = "/run/docker/plugins";

const bodyBytesMax = 1024 * 1024;
const probeTimeoutMs = 5000;
/** A route without a next hop. */
const connectedRoute = 1;

export interface JoinedPort {
  /** The interface that the engine moves into the container. */
  readonly iface: string;
  readonly isInternal: boolean;
  /** Further destinations on that interface, in CIDR notation. */
  readonly routes: readonly string[];
}

/** The operations on a container's endpoint. Each must be idempotent. */
export interface NetworkPorts {
  /** `address` is in CIDR notation and identifies the network. */
  create(endpointId: string, address: string): Promise<{ readonly mac: string }>;
  /** `sandbox` is the path of the container's network namespace, which may not exist yet. */
  join(endpointId: string, sandbox: string): Promise<JoinedPort>;
  leave(endpointId: string): Promise<void>;
  /** Called when the container is gone and its interface is back in the host namespace. */
  remove(endpointId: string): Promise<void>;
}

interface EndpointRequest {
  readonly EndpointID: string;
  readonly SandboxKey?: string;
  readonly Interface?: {
    readonly Address?: string;
    readonly AddressIPv6?: string;
    readonly MacAddress?: string;
  } | null;
}

type Answer = object;
type Handler = (request: EndpointRequest) => Promise<Answer> | Answer;

export class EnginePlugin {
  readonly #server: Server;
  readonly #path: string;

  private constructor(path: string, ports: NetworkPorts) {
    this.#path = path;
    const handlers = toHandlers(ports);
    this.#server = createServer((request, response) => void answer(handlers, request, response));
  }

  /** Returns undefined if another swarmd on this host already serves the socket. */
  static async open(path: string, ports: NetworkPorts): Promise<EnginePlugin | undefined> {
    if (await isServedBySwarmd(path)) return undefined;
    await mkdir(dirname(path), { recursive: true });
    await rm(path, { force: true });
    const plugin = new EnginePlugin(path, ports);
    await listen(plugin.#server, { path });
    return plugin;
  }

  async close(): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await rm(this.#path, { force: true });
  }
}

function toHandlers(ports: NetworkPorts): Readonly<Record<string, Handler>> {
  const nothing = (): Answer => ({});
  return {
    "Plugin.Activate": () => ({ Implements: ["NetworkDriver"] }),
    // The engine treats these networks as local. The managers track their membership across nodes.
    "NetworkDriver.GetCapabilities": () => ({ Scope: "local", ConnectivityScope: "global" }),
    "NetworkDriver.CreateNetwork": nothing,
    "NetworkDriver.DeleteNetwork": nothing,
    "NetworkDriver.CreateEndpoint": async ({ EndpointID, Interface }) => {
      const address = Interface?.Address || Interface?.AddressIPv6 || "";
      const { mac } = await ports.create(EndpointID, address);
      return Interface?.MacAddress ? {} : { Interface: { MacAddress: mac } };
    },
    "NetworkDriver.EndpointOperInfo": () => ({ Value: {} }),
    // If no gateway is returned, the engine adds another interface for external connectivity.
    "NetworkDriver.Join": async ({ EndpointID, SandboxKey = "" }) => {
      const { iface, isInternal, routes } = await ports.join(EndpointID, SandboxKey);
      return {
        InterfaceName: { SrcName: iface, DstPrefix: "eth" },
        StaticRoutes: routes.map((Destination) => ({ Destination, RouteType: connectedRoute })),
        DisableGatewayService: isInternal,
      };
    },
    "NetworkDriver.Leave": async ({ EndpointID }) => {
      await ports.leave(EndpointID);
      return {};
    },
    "NetworkDriver.DeleteEndpoint": async ({ EndpointID }) => {
      await ports.remove(EndpointID);
      return {};
    },
    "NetworkDriver.DiscoverNew": nothing,
    "NetworkDriver.DiscoverDelete": nothing,
    "NetworkDriver.ProgramExternalConnectivity": nothing,
    "NetworkDriver.RevokeExternalConnectivity": nothing,
  };
}

async function answer(
  handlers: Readonly<Record<string, Handler>>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  response.setHeader("content-type", "application/vnd.docker.plugins.v1.2+json");
  // If an idle connection times out as a request arrives, the engine repeats that request without its body.
  response.setHeader("connection", "close");
  try {
    const text = (await readBody(request, bodyBytesMax, "request")).toString();
    const name = (request.url ?? "").replace(/^\//, "");
    const handle = Object.hasOwn(handlers, name) ? handlers[name] : undefined;
    if (handle === undefined) throw new Error(`unknown method ${name}`);
    response.end(JSON.stringify(await handle(text === "" ? {} : JSON.parse(text))));
  } catch (error) {
    const Err = messageOf(error);
    response.writeHead(500).end(JSON.stringify({ Err }));
  }
}

/** A manually started swarmd takes the socket over from swarmd-standby.socket. */
async function isServedBySwarmd(socketPath: string): Promise<boolean> {
  const signal = AbortSignal.timeout(probeTimeoutMs);
  const probe = sendRequest({ socketPath, method: "POST", path: "/Plugin.Activate", signal });
  try {
    const [{ headers }] = await once(probe.end(), "response");
    return headers.server !== "swarmd-standby";
  } catch {
    // A swarmd that is too busy to respond still owns the socket.
    return signal.aborted;
  } finally {
    probe.on("error", () => undefined).destroy();
  }
}
