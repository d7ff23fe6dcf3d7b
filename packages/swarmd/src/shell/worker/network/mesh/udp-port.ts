// A published UDP port on this host. Each IPv6 address has its own socket, because a reply must come from the address
// that the client sent to.
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { sendDatagram } from "../../../base/net/send-datagram.ts";
import type { UdpRelay } from "./udp-relay.ts";

/** Bound only to reserve the port. The kernel forwards IPv4 traffic into the routing mesh before it gets here. */
const allOfIpv4 = "0.0.0.0";

export class UdpPort {
  readonly #port: number;
  readonly #relay: UdpRelay;
  /** By address. */
  readonly #sockets = new Map<string, Socket>();

  private constructor(port: number, relay: UdpRelay) {
    this.#port = port;
    this.#relay = relay;
  }

  /** Rejects if the port is in use on any of the addresses. */
  static async open(port: number, addresses: readonly string[], relay: UdpRelay): Promise<UdpPort> {
    const opened = new UdpPort(port, relay);
    try {
      for (const address of [allOfIpv4, ...addresses]) await opened.#listen(address);
    } catch (error) {
      opened.close();
      throw error;
    }
    return opened;
  }

  /** Updates the sockets after a possible change to the host's addresses. */
  async follow(addresses: readonly string[]): Promise<void> {
    for (const address of [...this.#sockets.keys()]) {
      if (address !== allOfIpv4 && !addresses.includes(address)) this.#drop(address);
    }
    for (const address of addresses) {
      // Skip an address on which another program has bound the port first.
      if (!this.#sockets.has(address)) await this.#listen(address).catch(() => undefined);
    }
  }

  close(): void {
    for (const address of [...this.#sockets.keys()]) this.#drop(address);
  }

  async #listen(address: string): Promise<void> {
    const socket = createSocket(
      isIPv6(address) ? { type: "udp6", ipv6Only: true } : { type: "udp4" },
    );
    try {
      await once(socket.bind({ address, port: this.#port, exclusive: true }), "listening");
    } catch (error) {
      socket.close();
      // The address has been removed, or duplicate address detection is still running.
      if ((error as NodeJS.ErrnoException).code === "EADDRNOTAVAIL") return;
      throw error;
    }
    this.#sockets.set(address, socket);
    socket.on("error", () => this.#drop(address));
    if (address !== allOfIpv4) this.#answer(socket, address);
  }

  #answer(socket: Socket, address: string): void {
    const port = this.#port;
    socket.on("message", (message, from) => {
      this.#relay.take({
        client: `${from.address} ${from.port} ${address} ${port}`,
        message,
        port,
        answer: (text) => {
          sendDatagram(socket, text, from.port, from.address);
        },
      });
    });
  }

  #drop(address: string): void {
    this.#sockets.get(address)?.close();
    this.#sockets.delete(address);
  }
}

/** Returns this host's IPv6 addresses, except link-local ones. */
export function readIpv6Addresses(): readonly string[] {
  const interfaces = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const own = interfaces.filter(({ family, scopeid }) => family === "IPv6" && !scopeid);
  return [...new Set(own.map(({ address }) => address))];
}
