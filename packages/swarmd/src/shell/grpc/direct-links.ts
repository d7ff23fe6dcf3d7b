// TLS connections between two nodes that carry one raw byte stream, without the copies and the framing of gRPC. They
// share a manager's port with gRPC. A link grants nothing by itself: it only joins two requests of the leader, each of
// which names the other node and the same ticket.
import { once } from "node:events";
import type { Socket } from "node:net";
import type { CertificateIdentity } from "../../core/ca/authorize.ts";
import type { Millis } from "../../core/lib/time.ts";
import { orAborted } from "../base/or-aborted.ts";
import type { ServerIdentity } from "../tls/server-identity.ts";
import { dial } from "./client/connection.ts";
import { directLinkProtocol } from "./exchange-traffic.ts";

export const ticketCharacters = 32;
/** Short, because the leader can relay the data instead. */
const openTimeoutMs: Millis = 3000;
/** A link has no pings, so only TCP keepalive detects a partition. */
const keepAliveDelayMs: Millis = 5000;

export interface LinkOrder {
  /** The node at the other end. */
  readonly peerId: string;
  /** Identifies one link, and is valid once. */
  readonly ticket: string;
  /** The peer's `host:port`. Undefined if the peer connects to this node. */
  readonly address: string | undefined;
}

interface Expected {
  readonly peerId: string;
  readonly resolve: (socket: Socket) => void;
}

type OwnIdentity = ServerIdentity & { readonly organization: string };

export class DirectLinks {
  readonly #identity: () => OwnIdentity;
  /** By ticket. Each belongs to a proxied request, and their number is limited. */
  readonly #expected = new Map<string, Expected>();

  constructor(identity: () => OwnIdentity) {
    this.#identity = identity;
  }

  /** The peer may connect as soon as this has been called. Aborting `signal` closes the link. */
  async open(order: LinkOrder, signal: AbortSignal): Promise<Socket> {
    const { address } = order;
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error("timed out")), openTimeoutMs);
    const opening = AbortSignal.any([signal, late.signal]);
    const socket = await (address === undefined
      ? this.#expect(order, opening)
      : this.#dial(address, order, opening)
    ).finally(() => clearTimeout(timer));
    signal.addEventListener("abort", () => socket.destroy(), { once: true });
    if (signal.aborted) socket.destroy();
    return socket.setNoDelay(true).setKeepAlive(true, keepAliveDelayMs);
  }

  /** Takes over a connection whose certificate the listener has verified. */
  accept(socket: Socket, { nodeId, organization }: CertificateIdentity): void {
    const timer = setTimeout(() => socket.destroy(), openTimeoutMs).unref();
    // The ticket fits in one TLS record, and the peer waits for the confirmation before it sends more.
    socket.once("data", (data: Buffer) => {
      clearTimeout(timer);
      const ticket = data.toString("latin1");
      const expected = this.#expected.get(ticket);
      if (expected?.peerId !== nodeId || organization !== this.#identity().organization) {
        socket.destroy();
        return;
      }
      this.#expected.delete(ticket);
      socket.pause().write("+");
      expected.resolve(socket);
    });
  }

  async #expect({ peerId, ticket }: LinkOrder, signal: AbortSignal): Promise<Socket> {
    const { promise, resolve } = Promise.withResolvers<Socket>();
    this.#expected.set(ticket, { peerId, resolve });
    return await orAborted(promise, signal).finally(() => this.#expected.delete(ticket));
  }

  async #dial(address: string, order: LinkOrder, signal: AbortSignal): Promise<Socket> {
    const identity = this.#identity();
    const { rootPem } = identity;
    const socket = dial(
      address,
      { kind: "swarm", serverName: "swarm-manager", rootPem, identity, nodeId: order.peerId },
      directLinkProtocol,
    );
    // The link's user finds a later error in `errored`.
    socket.on("error", () => undefined);
    try {
      await orAborted(once(socket, "secureConnect"), signal);
      // By now, `dial` has destroyed a connection to the wrong server.
      if (socket.errored) throw socket.errored;
      socket.write(order.ticket);
      await orAborted(once(socket, "readable"), signal);
      if (socket.destroyed || socket.read(1) === null) throw new Error("the peer refused it");
      return socket;
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }
}
