// The sockets through which others confirm that they can reach this node: the candidates, and the default router.
import { createSocket, type Socket } from "node:dgram";
import { getCodec } from "@swarmkit/proto";
import type { FloatingIpHeartbeat } from "@swarmkit/proto/types";
import type { VrrpInstance } from "../../../core/floating-ip/keepalived-config.ts";
import { heartbeatPort } from "../../../core/floating-ip/peer-claims.ts";
import { type RouterState, RouterWatch } from "../../../core/floating-ip/router-watch.ts";
import { findRouter, readRoutes } from "../../base/net/host-subnets.ts";
import { sendDatagram } from "../../base/net/send-datagram.ts";

const codec = getCodec("FloatingIpHeartbeat");
/** traceroute's port. Node.js has no ICMP sockets, but learns of the router's refusal. */
const closedPort = 33_434;
const reviewRounds = 25;

export class Heartbeats implements Disposable {
  readonly #hear: (from: string, heartbeat: FloatingIpHeartbeat) => void;
  #bound: { readonly socket: Socket; readonly source: string } | undefined;

  constructor(hear: (from: string, heartbeat: FloatingIpHeartbeat) => void) {
    this.#hear = hear;
  }

  send({ peers, source }: VrrpInstance, heartbeat: FloatingIpHeartbeat): void {
    if (this.#bound?.source !== source) this[Symbol.dispose]();
    this.#bound ??= { socket: this.#bind(source), source };
    const message = codec.encode(heartbeat);
    for (const peer of peers.filter((it) => it !== source))
      sendDatagram(this.#bound.socket, message, heartbeatPort, peer);
  }

  [Symbol.dispose](): void {
    this.#bound?.socket.close();
    this.#bound = undefined;
  }

  /** A failed bind is repeated in the next round. Until then, the election works as it does behind a firewall. */
  #bind(source: string): Socket {
    const socket = createSocket("udp4");
    socket.on("error", () => {
      if (this.#bound?.socket === socket) this[Symbol.dispose]();
    });
    socket.on("message", (message, { address, port }) => {
      // NAT gives a peer's containers its address, but not a port that its swarmd is using.
      if (port !== heartbeatPort) return;
      try {
        this.#hear(address, codec.decode(message));
      } catch {
        // Not a heartbeat.
      }
    });
    return socket.bind(heartbeatPort, source);
  }
}

export class RouterProbes implements Disposable {
  #target: { readonly address: string; readonly watch: RouterWatch } | undefined;
  #socket: Socket | undefined;
  #rounds = 0;

  /** Without a default route on the device, the last router stays the target. */
  nextRound(device: string): RouterState {
    const address = this.#rounds % reviewRounds === 0 && findRouter(readRoutes(), device);
    this.#rounds += 1;
    if (address && address !== this.#target?.address)
      this.#target = { address, watch: new RouterWatch() };
    if (this.#target?.watch.nextRound()) this.#probe(this.#target.address, this.#target.watch);
    return this.#target?.watch.state ?? "unknown";
  }

  [Symbol.dispose](): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  /** Only a connected socket gets the refusal. Each probe has its own, which follows changes of the host's address. */
  #probe(address: string, watch: RouterWatch): void {
    this[Symbol.dispose]();
    const socket = createSocket("udp4").on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") watch.hear();
    });
    this.#socket = socket.once("connect", () => socket.send(""));
    socket.connect(closedPort, address);
  }
}
