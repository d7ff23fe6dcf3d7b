// Forwards queries to the engine's resolver inside the querying container. Only the engine knows that container's
// upstream servers and the names on node-local networks.
import { randomInt } from "node:crypto";
import type { RemoteInfo, Socket } from "node:dgram";
import type { Millis } from "../../../../core/lib/time.ts";
import { engineResolverPort } from "../../../../core/network/dns-redirect-rules.ts";
import type { Clock } from "../../../base/clock.ts";
import { sendDatagram } from "../../../base/net/send-datagram.ts";
import { Semaphore } from "../../../base/semaphore.ts";
import {
  isFailure,
  isTruncated,
  type Transport,
  withId,
  withLength,
} from "../../../dns/dns-message.ts";
import { namespacePath } from "../kernel-tools.ts";
import { connectInside } from "../namespace-sockets.ts";
import type { RedirectedContainer } from "./redirected-container.ts";

/** An engine tries three servers for 4 seconds each. */
const timeoutMs: Millis = 13_000;
/** After this long without a response, the engine may have restarted and listen on other ports. */
const suspectAfterMs: Millis = 500;
const refreshIntervalMs: Millis = 10_000;
/** Prevents one container from exhausting the node's limit. */
const queriesPerContainerMax = 512;
const tcpExchangesMax = 4;

/** How swarmd reaches a container. */
export interface EngineRoute {
  readonly container: RedirectedContainer;
  /** The container's address in the socket's network. */
  readonly address: string;
  readonly namespace: string;
  readonly socket: Socket;
}

interface Pending {
  readonly query: Buffer;
  readonly settle: (response: Buffer | undefined) => void;
}

interface ContainerQueries {
  /** Pending queries by their forwarded ID. */
  readonly pending: Map<number, Pending>;
  refreshedAt: Millis;
}

export class EngineResolvers {
  readonly #clock: Clock;
  readonly #containers = new WeakMap<RedirectedContainer, ContainerQueries>();
  readonly #tcpExchanges = new Semaphore(tcpExchangesMax);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Forwards a query. Resolves with undefined if there is no response. */
  async ask(query: Buffer, transport: Transport, route: EngineRoute): Promise<Buffer | undefined> {
    const { pending } = this.#queriesOf(route.container);
    if (pending.size >= queriesPerContainerMax) return undefined;
    let id: number;
    do id = randomInt(2 ** 16);
    while (pending.has(id));
    const { promise, resolve } = Promise.withResolvers<Buffer | undefined>();
    const forwarded = withId(query, id);
    pending.set(id, { query: forwarded, settle: resolve });
    try {
      await route.container.ready;
      const cancel = this.#sendByUdp(forwarded, route, () => resolve(undefined));
      let response = await promise.finally(cancel);
      // UDP comes first, because its path notices that the engine has restarted.
      if (transport === "tcp" && response && (isTruncated(response) || isFailure(response))) {
        response = await this.#askByTcp(forwarded, route);
      }
      return response && withId(response, query.readUInt16BE(0));
    } finally {
      pending.delete(id);
    }
  }

  /** Handles a response that arrived on a server socket. */
  hear(response: Buffer, from: RemoteInfo, container: RedirectedContainer): void {
    if (from.port !== engineResolverPort) return;
    this.#containers.get(container)?.pending.get(response.readUInt16BE(0))?.settle(response);
  }

  /**
   * Whether the engine has forwarded a pending query back. Containers from earlier releases use swarmd as their
   * upstream server.
   */
  isEcho(query: Buffer, container: RedirectedContainer): boolean {
    const pending = this.#containers.get(container)?.pending.get(query.readUInt16BE(0));
    return pending?.query.equals(query) ?? false;
  }

  #queriesOf(container: RedirectedContainer): ContainerQueries {
    const queries = this.#containers.get(container) ?? { pending: new Map(), refreshedAt: 0 };
    this.#containers.set(container, queries);
    return queries;
  }

  /** Returns a function that cancels its timers. */
  #sendByUdp(query: Buffer, route: EngineRoute, giveUp: () => void): () => void {
    const send = (): void => {
      if (!sendDatagram(route.socket, query, engineResolverPort, route.address)) giveUp();
    };
    const startedAt = this.#clock.now();
    let cancel = this.#clock.setTimer(startedAt + suspectAfterMs, () => {
      cancel = this.#clock.setTimer(startedAt + timeoutMs, giveUp);
      void this.#refresh(route.container).then(send);
    });
    send();
    return () => cancel();
  }

  async #refresh(container: RedirectedContainer): Promise<void> {
    const queries = this.#queriesOf(container);
    if (this.#clock.now() >= queries.refreshedAt + refreshIntervalMs) {
      queries.refreshedAt = this.#clock.now();
      container.refresh().catch(() => undefined);
    }
    await container.settled;
  }

  #askByTcp(query: Buffer, route: EngineRoute): Promise<Buffer | undefined> {
    const giveUpAt = this.#clock.now() + timeoutMs;
    return this.#tcpExchanges.run(async () =>
      this.#clock.now() < giveUpAt ? exchangeByTcp(query, route) : undefined,
    );
  }
}

async function exchangeByTcp(query: Buffer, route: EngineRoute): Promise<Buffer | undefined> {
  const signal = AbortSignal.timeout(timeoutMs);
  const destination = { host: route.address, port: engineResolverPort, signal };
  let data = Buffer.alloc(0);
  try {
    const socket = connectInside(namespacePath(route.namespace), destination);
    socket.write(withLength(query));
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      data = Buffer.concat([data, chunk]);
      // A response has at least its length and an ID.
      if (data.length >= 4 && data.length >= 2 + data.readUInt16BE(0)) return data.subarray(2);
    }
  } catch {
    // The container has stopped, or does not answer.
  }
  return undefined;
}
