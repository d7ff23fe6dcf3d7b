// The DNS sockets of each overlay network, on the node's own address there.
import type { RemoteInfo, Socket } from "node:dgram";
import { bare } from "../../../core/network/addresses.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { sendDatagram } from "../../base/net/send-datagram.ts";
import { isResponse } from "../../dns/dns-message.ts";
import { serveConnections } from "../../dns/serve-connections.ts";
import { killOrphans } from "./dns/orphans.ts";
import type { DnsClient } from "./dns/responder.ts";
import { KernelError, namespacePath } from "./kernel-tools.ts";
import { bindInside, listenInside } from "./namespace-sockets.ts";
import { PathQueries } from "./paths/path-queries.ts";

const dnsPort = 53;

export type ServedNetwork = Pick<
  NetworkPlan,
  "address" | "hasVersion4" | "id" | "namespace" | "version6Address"
>;

export interface NameServersOptions {
  readonly clock: Clock;
  readonly respond: (query: Buffer, client: DnsClient) => Promise<Buffer | undefined>;
  /** Receives responses to queries that were sent from these sockets. */
  readonly heard: (response: Buffer, from: RemoteInfo) => void;
}

interface Listener {
  readonly udp: Socket;
  readonly closeTcp: () => void;
}

interface NameServer {
  readonly network: ServedNetwork;
  /** IPv4 first. */
  readonly sockets: readonly Listener[];
}

export class NameServers {
  readonly #options: NameServersOptions;
  readonly #servers = new Map<string, NameServer>();
  readonly paths: PathQueries;
  /** Receives the reachability probes that peers have returned. Returns false for any other message. */
  onEcho: (pathId: string) => boolean = () => false;
  /** Receives the peers' reports of dead tasks. Returns false for any other message. */
  onReport: (message: Buffer) => boolean = () => false;

  constructor(options: NameServersOptions) {
    this.#options = options;
    this.paths = new PathQueries(options.clock);
  }

  get networks(): readonly ServedNetwork[] {
    return [...this.#servers.values()].map(({ network }) => network);
  }

  socketOf(networkId: string): Socket | undefined {
    return this.#servers.get(networkId)?.sockets[0]?.udp;
  }

  /** Starts listening in a network. Returns false if it is already listening. */
  async serve({
    address,
    hasVersion4,
    id,
    namespace,
    version6Address,
  }: ServedNetwork): Promise<boolean> {
    if (this.#servers.get(id)?.network.address === address) return false;
    this.stop(id);
    const network = { address, hasVersion4, id, namespace, version6Address };
    const addresses = hasVersion4 || !version6Address ? [address] : [address, version6Address];
    const sockets: Listener[] = [];
    try {
      for (const own of addresses.map(bare)) {
        const listener = await this.#listen(own, network).catch(
          async (error: NodeJS.ErrnoException) => {
            if (error.code !== "EADDRINUSE") throw error;
            await killOrphans(namespacePath(namespace));
            return await this.#listen(own, network);
          },
        );
        sockets.push(listener);
      }
    } catch (cause) {
      closeAll(sockets);
      throw new KernelError(`cannot serve DNS in namespace ${namespace}: ${messageOf(cause)}`, {
        cause,
      });
    }
    this.#servers.set(id, { network, sockets });
    return true;
  }

  stop(networkId: string): void {
    closeAll(this.#servers.get(networkId)?.sockets ?? []);
    this.#servers.delete(networkId);
  }

  async #listen(address: string, network: ServedNetwork): Promise<Listener> {
    const { namespace } = network;
    const path = namespacePath(namespace);
    const socket = bindInside(path, address, dnsPort);
    this.#receive(socket, network);
    try {
      const closeTcp = serveConnections(await listenInside(path, address, dnsPort), (query, from) =>
        this.#options.respond(query, { address: from, transport: "tcp", namespace, socket }),
      );
      return { udp: socket, closeTcp };
    } catch (error) {
      socket.close();
      throw error;
    }
  }

  #receive(socket: Socket, network: ServedNetwork): void {
    const { id, namespace } = network;
    const own = bare(network.address);
    socket.on("message", (message, from) => {
      if (from.address === own && this.onEcho(message.toString("latin1"))) return;
      if (isResponse(message)) {
        if (this.onReport(message)) return;
        this.paths.hear(message, from);
        this.#options.heard(message, from);
        return;
      }
      const client: DnsClient = { address: from.address, transport: "udp", namespace, socket };
      void this.#answerDatagram(message, client, from.port);
    });
    socket.on("error", () => this.stop(id));
  }

  async #answerDatagram(query: Buffer, client: DnsClient, port: number): Promise<void> {
    const response = await this.#options.respond(query, client);
    if (response !== undefined) sendDatagram(client.socket, response, port, client.address);
  }
}

function closeAll(sockets: readonly Listener[]): void {
  for (const { closeTcp, udp } of sockets) {
    udp.close();
    closeTcp();
  }
}
