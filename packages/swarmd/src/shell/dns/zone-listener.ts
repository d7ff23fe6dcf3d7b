// The UDP and TCP sockets of `--listen-dns`.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { setImmediate } from "node:timers/promises";
import { Authority, type AuthorityOptions } from "../../core/zone/authority.ts";
import type { Clock } from "../base/clock.ts";
import { DeadlineTimer } from "../base/deadline-timer.ts";
import type { Logger } from "../base/log.ts";
import type { HostPort } from "../base/net/address.ts";
import { listenOnPort, toListenError } from "../base/net/listen.ts";
import { sendDatagram } from "../base/net/send-datagram.ts";
import type { Transport } from "./dns-message.ts";
import { serveConnections } from "./serve-connections.ts";
import { respondFromZone } from "./zone-response.ts";

const flag = "--listen-dns";
const queuedDatagramsMax = 1000;

export interface ZoneListenerOptions extends AuthorityOptions {
  readonly address: HostPort;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface ZoneListener {
  readonly port: number;
  close(): void;
}

/** Rejects with a coded error if either socket cannot be bound. */
export async function listenForZone(options: ZoneListenerOptions): Promise<ZoneListener> {
  const { clock, log, origin } = options;
  const authority = new Authority(options);
  const respond = (query: Buffer, transport: Transport): Buffer | undefined =>
    respondFromZone(query, transport, (question) => authority.answer(question, clock.now()));
  // A client may close its side as soon as it has sent its queries.
  const tcp = createServer({ allowHalfOpen: true, noDelay: true });
  const closeTcp = serveConnections(tcp, async (query) => {
    // Pipelined queries must not delay Raft heartbeats.
    await setImmediate();
    return respond(query, "tcp");
  });
  await listenOnPort(tcp, options.address, flag);
  const { address: host, family, port } = tcp.address() as AddressInfo;
  const closing = new AbortController();
  const udp = createSocket({ type: family === "IPv6" ? "udp6" : "udp4", signal: closing.signal });
  udp.on("error", () => undefined);
  udp.on("message", (query, from) => {
    const response = udp.getSendQueueCount() < queuedDatagramsMax && respond(query, "udp");
    if (response) sendDatagram(udp, response, from.port, from.address);
  });
  const refresh = (): void => {
    authority.tick(clock.now());
    timer.arm();
  };
  const timer = new DeadlineTimer(clock, {
    nextDeadline: () => authority.nextDeadline(),
    tick: refresh,
  });
  const close = (): void => {
    timer.cancel();
    closing.abort();
    closeTcp();
  };
  try {
    await once(udp.bind(port, host), "listening");
  } catch (error) {
    close();
    throw toListenError(error, { host, port }, flag);
  }
  refresh();
  log.info("listening for DNS queries", { flag, host, port, zone: origin });
  closing.signal.addEventListener("abort", () => log.info("stopped listening for DNS queries"));
  return { port, close };
}
