// A manager's TCP listener. A tls.Server accepts connections and identifies peers, and grpc-js handles only gRPC.
//
// grpc-js can either require client certificates or never request them, and its experimental third mode passes on
// unverified certificates. SwarmKit needs "verify if given", so connections are verified here and injected into grpc-js
// as plain connections.

import { constants } from "node:crypto";
import type { ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import {
  createServer,
  type SecureContextOptions,
  type TLSSocket,
  type Server as TlsServer,
} from "node:tls";
import type { Server } from "@grpc/grpc-js";
import type { Peer } from "../../../core/ca/authorize.ts";
import type { Load } from "../../../core/lib/load.ts";
import { descriptorsMax } from "../../base/descriptors.ts";
import type { Logger } from "../../base/log.ts";
import { listenOnPort } from "../../base/net/listen.ts";
import { findReason, isPeerTrusted } from "../../tls/peer-chain.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import type { DirectLinks } from "../direct-links.ts";
import { directLinkProtocol, exchangeWindowBytes, isExchangePath } from "../exchange-traffic.ts";
import { createInjector, type Inject } from "../server/injector.ts";
import { AdmittedConnections } from "./admitted-connections.ts";
import { ConnectionSweeper } from "./connection-sweeper.ts";
import { ForwardingSessions } from "./forwarding-sessions.ts";
import { growWindowWith, isRaftPath, raftWindowBytes } from "./growing-window.ts";
import { HandshakeQueue } from "./handshake-queue.ts";

/** Maximum number of concurrent connections. Each agent uses one or two. */
const connectionsMax = 20_000;
/**
 * The fraction of the file descriptor limit that connections may use. The Raft log and tasks need descriptors too, and
 * a manager exits if it cannot open the next log file.
 */
const descriptorShare = 0.75;
/** TLS handshake timeout, in milliseconds. */
const handshakeTimeoutMs = 10_000;
/** The listen backlog. After a failover, every agent connects at once. */
const backlogMax = 4096;

/**
 * Session resumption would skip verification, although the certificate may have expired or its node been removed.
 * Renegotiation is disabled because a peer is identified only once.
 */
const secureOptions = constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION;

export class RemoteListener {
  /** Never listens itself. It receives connections from the handshake queue. */
  readonly #server: TlsServer;
  readonly #queue: HandshakeQueue = new HandshakeQueue((socket) => {
    this.#server.emit("connection", socket);
  });
  readonly #connections = new AdmittedConnections();
  readonly #sweeper = new ConnectionSweeper(this.#connections);
  readonly #forwarding = new ForwardingSessions();
  readonly #injectMember: Inject;
  readonly #injectUnauthenticated: Inject;
  readonly #log: Logger;
  readonly #links: Pick<DirectLinks, "accept"> | undefined;
  #rootPem: string;
  #isServing = false;
  #isClosed = false;

  /** Clients without a certificate are served by `unauthenticated`, which may have stricter limits. */
  constructor(
    grpcServer: Server,
    identity: ServerIdentity,
    log: Logger,
    unauthenticated: Server = grpcServer,
    links?: Pick<DirectLinks, "accept">,
  ) {
    this.#log = log;
    this.#links = links;
    this.#rootPem = identity.rootPem;
    this.#injectMember = createInjector(grpcServer, log, (stream, path) => {
      if (stream.session !== undefined) this.#forwarding.observe(stream.session, path);
      this.#growWindow(stream, path);
    });
    this.#injectUnauthenticated =
      unauthenticated === grpcServer ? this.#injectMember : createInjector(unauthenticated, log);
    this.#server = createServer({
      ...toContext(identity),
      requestCert: true,
      // Verified below, because Node.js would also reject clients without a certificate.
      rejectUnauthorized: false,
      ALPNProtocols: ["h2", directLinkProtocol],
      handshakeTimeout: handshakeTimeoutMs,
    });
    this.#queue.acceptor.maxConnections = Math.min(
      connectionsMax,
      Math.floor(descriptorsMax() * descriptorShare),
    );
    this.#server.on("tlsClientError", (error, socket) => {
      log.debug("TLS handshake failed", { address: socket.remoteAddress, reason: error.message });
      // Node.js reports a handshake timeout but leaves the connection open.
      socket.destroy();
    });
    this.#server.on("secureConnection", (socket) => this.#judge(socket));
  }

  get loads(): readonly Load[] {
    const { maxConnections } = this.#queue.acceptor;
    const { count, unauthenticatedLoad } = this.#connections;
    return [{ name: "connections", used: count, max: maxConnections }, unauthenticatedLoad];
  }

  /** Returns the peer for an address from `call.getPeer()`, or undefined if its connection has closed. */
  peerOf(address: string): Peer | undefined {
    return this.#connections.peerOf(address);
  }

  /**
   * Uses the new certificate for new connections. The new CA also applies to existing connections: those whose
   * certificate is not valid under it are closed.
   */
  setIdentity(identity: ServerIdentity): void {
    const { rootPem } = identity;
    this.#server.setSecureContext(toContext(identity));
    if (rootPem === this.#rootPem) return;
    this.#rootPem = rootPem;
    const endUntrusted = (): void => void this.#sweeper.endUntrusted(() => this.#rootPem);
    endUntrusted();
    // By then, handshakes that started under the old CA have finished.
    setTimeout(endUntrusted, handshakeTimeoutMs).unref();
  }

  /** Starts listening and returns the bound port, which the kernel chooses if 0 was requested. */
  async listen(host: string, port: number): Promise<number> {
    const { acceptor } = this.#queue;
    await listenOnPort(acceptor, { host, port, backlog: backlogMax }, "--listen-remote-api");
    acceptor.on("error", (error) => {
      this.#log.warn("failed to accept a connection", { reason: error.message });
    });
    return (acceptor.address() as AddressInfo).port;
  }

  /**
   * Starts serving calls with the services registered so far. Earlier clients have been kept waiting, because an
   * "unimplemented" error would turn away a node that joins while the manager is starting.
   */
  serve(): void {
    this.#isServing = true;
    this.#sweeper.start();
    for (const { peer, socket } of this.#connections.all) this.#inject(socket, peer);
  }

  /** Closes the connections of the selected nodes. */
  disconnect(isMeant: (nodeId: string) => boolean): void {
    for (const { peer, socket } of this.#connections.all) {
      if (peer.kind === "node" && isMeant(peer.certificate.nodeId)) socket.destroy();
    }
  }

  /** Closes dead and expired connections; see `ConnectionSweeper`. */
  sweep(nowMs: number): void {
    this.#sweeper.sweep(nowMs);
  }

  /** Lets the requests that other managers have forwarded finish. */
  async drainForwarded(spanMsMax: number): Promise<void> {
    await this.#forwarding.drain(spanMsMax);
  }

  /** Stops listening and closes all connections. Those in a handshake are closed when it completes. */
  close(): void {
    this.#isClosed = true;
    this.#sweeper.stop();
    this.#queue.close();
    for (const { socket } of this.#connections.all) socket.destroy();
  }

  /** Accepts or rejects a connection after its handshake. */
  #judge(socket: TLSSocket): void {
    // A reset by the peer is not an error here. The connection's state is removed when the socket closes.
    socket.on("error", () => {});
    // On a stopped manager, calls would wait for a leader indefinitely instead of failing over to another manager.
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    const address = `${socket.remoteAddress}:${socket.remotePort}`;
    const peer = identifyPeer(socket, this.#rootPem);
    if (peer === undefined) {
      const reason = findReason(socket) || "incomplete subject";
      this.#log.warn("rejected a connection: its certificate does not belong to this swarm", {
        address: socket.remoteAddress,
        reason,
      });
      socket.destroy();
      return;
    }
    const refusal = this.#connections.admit(socket, peer);
    if (refusal !== undefined) {
      this.#log.debug("rejected a connection", { address, reason: refusal });
      socket.destroy();
    } else if (this.#isServing) {
      this.#inject(socket, peer);
    }
  }

  #growWindow(stream: ServerHttp2Stream, path: string | undefined): void {
    const { session } = stream;
    if (session === undefined || !(isRaftPath(path) || isExchangePath(path))) return;
    const { remoteAddress, remotePort } = session.socket;
    const peer = this.peerOf(`${remoteAddress}:${remotePort}`);
    if (peer?.kind !== "node") return;
    if (isExchangePath(path)) growWindowWith(stream, session, exchangeWindowBytes);
    else if (peer.certificate.roles.includes("swarm-manager"))
      growWindowWith(stream, session, raftWindowBytes);
  }

  #inject(socket: TLSSocket, peer: Peer): void {
    if (socket.alpnProtocol !== directLinkProtocol)
      (peer.kind === "node" ? this.#injectMember : this.#injectUnauthenticated)(socket);
    else if (peer.kind === "node" && this.#links) this.#links.accept(socket, peer.certificate);
    else socket.destroy();
  }
}

function toContext(identity: ServerIdentity): SecureContextOptions {
  const { certificatePem, keyPem, rootPem } = identity;
  return { cert: certificatePem, key: keyPem, ca: rootPem, minVersion: "TLSv1.2", secureOptions };
}

/**
 * Identifies the peer of a TLS connection after the handshake. Returns undefined if the peer presented a certificate
 * that does not verify. As with Go's VerifyClientCertIfGiven, such a connection must be rejected and never treated as
 * anonymous.
 */
function identifyPeer(socket: TLSSocket, rootPem: string): Peer | undefined {
  const address = `${socket.remoteAddress ?? ""}:${socket.remotePort ?? 0}`;
  const certificate = socket.getPeerCertificate();
  // Node.js returns an empty object if no certificate was presented.
  if (certificate === null || Object.keys(certificate).length === 0) {
    return { kind: "anonymous", address };
  }
  if (!isPeerTrusted(socket, rootPem)) return undefined;
  const { CN, O, OU } = certificate.subject as Record<
    string,
    string | readonly string[] | undefined
  >;
  const nodeId = single(CN);
  const organization = single(O);
  const roles = OU === undefined ? [] : [OU].flat();
  if (nodeId === "" || organization === "" || roles.length === 0) return undefined;
  return { kind: "node", address, certificate: { nodeId, organization, roles } };
}

function single(value: string | readonly string[] | undefined): string {
  return typeof value === "string" ? value : "";
}
