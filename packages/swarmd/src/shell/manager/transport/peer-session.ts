// Opens a connection to another manager: HTTP/2 over mutual TLS.
import { type ClientHttp2Session, connect as connectHttp2 } from "node:http2";
import { checkServerIdentity, connect as connectTls, type TLSSocket } from "node:tls";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { parseHostPort } from "../../base/net/address.ts";
import { clientContextOf } from "../../tls/client-context.ts";
import { findServerFlaw } from "../../tls/peer-chain.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";

/** The server name in every manager's certificate. */
const serverName = "swarm-manager";

/**
 * Memory limit of a session, in MiB, above which streams are refused. It must be well above the snapshot chunk size.
 */
const sessionMemoryMiB = 64;

export interface PeerSessionOptions {
  /** Host and port. */
  readonly address: string;
  /** This manager's certificate and the CA to trust. */
  readonly identity: ServerIdentity;
  readonly clock: Clock;
  /** Timeout for connecting. */
  readonly timeoutMs: Millis;
  /** Cancels the attempt. */
  readonly signal: AbortSignal;
}

/** Connects, or rejects with the reason. Later errors end the session with a "close" event. */
export function openPeerSession(options: PeerSessionOptions): Promise<ClientHttp2Session> {
  const { address, identity, clock, timeoutMs, signal } = options;
  return new Promise((resolve, reject) => {
    const target = parseHostPort(address);
    if (target === undefined) return reject(new Error(`${address} is not a valid address`));
    if (signal.aborted) return reject(new Error("canceled"));
    const socket = connectTls({
      ...target,
      servername: serverName,
      ALPNProtocols: ["h2"],
      secureContext: clientContextOf(identity, identity.rootPem),
      // Verified below, before anything is sent.
      rejectUnauthorized: false,
    });
    // Disable Nagle's algorithm, because heartbeats are small and latency-sensitive.
    socket.setNoDelay(true);
    const settle = (): void => {
      cancelTimer();
      signal.removeEventListener("abort", giveUp);
    };
    const fail = (reason: string, cause?: Error): void => {
      settle();
      socket.destroy();
      reject(new Error(reason, { cause }));
    };
    const giveUp = (): void => fail("canceled");
    const cancelTimer = clock.setTimer(clock.now() + timeoutMs, () =>
      fail(`connection timed out after ${timeoutMs} ms`),
    );
    signal.addEventListener("abort", giveUp, { once: true });
    socket.on("error", (error) => fail(error.message, error));
    socket.once("close", () => fail("the connection was closed"));
    socket.once("secureConnect", () => {
      const flaw = findServerFlaw(socket, identity.rootPem, (certificate) =>
        checkServerIdentity(serverName, certificate),
      );
      if (flaw !== undefined) return fail(flaw.message);
      // ALPN is not checked, because a Go manager stops negotiating it after its certificate is renewed.
      settle();
      const session = connectHttp2(`https://${serverName}`, {
        createConnection: () => socket,
        settings: { enablePush: false },
        maxSessionMemory: sessionMemoryMiB,
      });
      // Calls report their own errors. Without a listener, the event would terminate the process.
      session.on("error", () => undefined);
      sockets.set(session, socket);
      resolve(session);
    });
  });
}

const sockets = new WeakMap<ClientHttp2Session, TLSSocket>();

/**
 * Closes a session immediately. After `close`, `destroy` alone would wait for the peer to close the connection too,
 * which a suspended process never does.
 */
export function endPeerSession(session: ClientHttp2Session): void {
  session.destroy();
  sockets.get(session)?.destroy();
}
