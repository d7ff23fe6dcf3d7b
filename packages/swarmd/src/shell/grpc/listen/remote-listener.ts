// The TCP side of a manager: our own tls.Server accepts and identifies, grpc-js only speaks gRPC.
//
// grpc-js by itself can either demand client certificates or never ask for them, and its
// experimental third way hands over certificates that nobody verified. SwarmKit needs "verified if
// given", so connections are judged here and injected into grpc-js as plain ones.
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
import { SwarmdError } from "../../base/errors.ts";
import type { Logger } from "../../base/log.ts";
import { findReason } from "../../tls/peer-chain.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { createInjector, type Inject } from "../server/injector.ts";
import { AdmittedConnections } from "./admitted-connections.ts";
import { ConnectionSweeper } from "./connection-sweeper.ts";
import { HandshakeQueue } from "./handshake-queue.ts";
import { identifyPeer } from "./peer.ts";
import { growWindowWith, isRaftPath } from "./raft-window.ts";

/** Connections at once; each agent holds one or two. */
const connectionsMax = 20_000;
/**
 * Of the descriptors that this process may open, the part that connections may take: the log's files
 * and the tasks need some too, and a manager that cannot open its log's next file ends.
 */
const descriptorShare = 0.75;
/** A handshake that takes longer is given up, in milliseconds. */
const handshakeTimeoutMs = 10_000;
/** Connections that wait to be accepted; after a failover every agent of the swarm calls at once. */
const backlogMax = 4096;

/**
 * A resumed session would prove nothing anew: its certificate may have expired or its node been
 * removed. And whom a connection belongs to is judged once, so it must not change afterwards.
 */
const secureOptions = constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION;

export class RemoteListener {
  /** Never listens: it is handed the connections whose turn it is. */
  readonly #server: TlsServer;
  readonly #queue: HandshakeQueue = new HandshakeQueue((socket) => {
    this.#server.emit("connection", socket);
  });
  readonly #connections = new AdmittedConnections();
  readonly #sweeper = new ConnectionSweeper(this.#connections);
  readonly #injectMember: Inject;
  readonly #injectStranger: Inject;
  readonly #log: Logger;
  #rootPem: string;
  #isServing = false;
  #isClosed = false;

  /** Callers without a certificate are served by `strangers`, which may have narrower limits. */
  constructor(
    grpcServer: Server,
    identity: ServerIdentity,
    log: Logger,
    strangers: Server = grpcServer,
  ) {
    this.#log = log;
    this.#rootPem = identity.rootPem;
    this.#injectMember = createInjector(grpcServer, log, (stream, path) => {
      if (isRaftPath(path)) this.#growWindowOfManager(stream);
    });
    this.#injectStranger =
      strangers === grpcServer ? this.#injectMember : createInjector(strangers, log);
    this.#server = createServer({
      ...toContext(identity),
      requestCert: true,
      // Judged below: Node's own rejection would also refuse callers without a certificate.
      rejectUnauthorized: false,
      ALPNProtocols: ["h2"],
      handshakeTimeout: handshakeTimeoutMs,
    });
    this.#queue.acceptor.maxConnections = Math.min(
      connectionsMax,
      Math.floor(descriptorsMax() * descriptorShare),
    );
    this.#server.on("tlsClientError", (error, socket) => {
      log.debug("TLS handshake failed", { address: socket.remoteAddress, reason: error.message });
    });
    this.#server.on("secureConnection", (socket) => this.#judge(socket));
  }

  get loads(): readonly Load[] {
    const { maxConnections } = this.#queue.acceptor;
    const { count, strangersLoad } = this.#connections;
    return [{ name: "connections", used: count, max: maxConnections }, strangersLoad];
  }

  /** The identity behind `call.getPeer()`; undefined once that connection is gone. */
  peerOf(address: string): Peer | undefined {
    return this.#connections.peerOf(address);
  }

  /**
   * Presents what a new identity says from the next connection on. Its trust root counts for connections that
   * there are as well: those whose certificate does not hold under it are ended.
   */
  setIdentity(identity: ServerIdentity): void {
    const { rootPem } = identity;
    this.#server.setSecureContext(toContext(identity));
    if (rootPem === this.#rootPem) return;
    this.#rootPem = rootPem;
    const endUntrusted = (): void => void this.#sweeper.endUntrusted(() => this.#rootPem);
    endUntrusted();
    // Handshakes that began under the old root are over by then.
    setTimeout(endUntrusted, handshakeTimeoutMs).unref();
  }

  /** Starts to accept; answers the port, which the kernel chose when it was 0. */
  async listen(host: string, port: number): Promise<number> {
    const { acceptor } = this.#queue;
    await new Promise<void>((resolve, reject) => {
      const refuse = (error: NodeJS.ErrnoException): void => {
        reject(listenError(error, `${host}:${port}`));
      };
      acceptor.once("error", refuse);
      acceptor.once("listening", () => {
        acceptor.off("error", refuse);
        // What goes wrong with accepting later must not end the process.
        acceptor.on("error", (error) => {
          this.#log.warn("accepting connections failed", { reason: error.message });
        });
      });
      acceptor.listen({ host, port, backlog: backlogMax }, resolve);
    });
    return (acceptor.address() as AddressInfo).port;
  }

  /**
   * Calls are answered from now on, with the services that the gRPC server has by now. Callers that came
   * earlier have waited: an "unimplemented" would turn away a node that joins while its manager starts.
   */
  serve(): void {
    this.#isServing = true;
    this.#sweeper.start();
    for (const { peer, socket } of this.#connections.all) this.#inject(socket, peer);
  }

  /** Ends the connections of nodes that must no longer be heard. */
  disconnect(isMeant: (nodeId: string) => boolean): void {
    for (const { peer, socket } of this.#connections.all) {
      if (peer.kind === "node" && isMeant(peer.certificate.nodeId)) socket.destroy();
    }
  }

  /** Ends connections that are good no more; see `ConnectionSweeper`. */
  sweep(nowMs: number): void {
    this.#sweeper.sweep(nowMs);
  }

  /** Stops listening and ends all connections, those amid their handshake when that is over. */
  close(): void {
    this.#isClosed = true;
    this.#sweeper.stop();
    this.#queue.close();
    for (const { socket } of this.#connections.all) socket.destroy();
  }

  /** Decides on a connection whose handshake is done. */
  #judge(socket: TLSSocket): void {
    // A reset by the other end is not our failure; what was entered here goes when the socket closes.
    socket.on("error", () => {});
    // Its calls would wait for a leader that a stopped manager never hears of, instead of going to another.
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    const address = `${socket.remoteAddress}:${socket.remotePort}`;
    const peer = identifyPeer(socket, this.#rootPem);
    if (peer === undefined) {
      const reason = findReason(socket) || "incomplete subject";
      this.#log.warn("refused a connection: its certificate is not of this swarm", {
        address: socket.remoteAddress,
        reason,
      });
      socket.destroy();
      return;
    }
    const refusal = this.#connections.admit(socket, peer);
    if (refusal !== undefined) {
      this.#log.debug("refused a connection", { address, reason: refusal });
      socket.destroy();
    } else if (this.#isServing) {
      this.#inject(socket, peer);
    }
  }

  #growWindowOfManager(stream: ServerHttp2Stream): void {
    const { session } = stream;
    if (session === undefined) return;
    const { remoteAddress, remotePort } = session.socket;
    const peer = this.peerOf(`${remoteAddress}:${remotePort}`);
    if (peer?.kind !== "node" || !peer.certificate.roles.includes("swarm-manager")) return;
    growWindowWith(stream, session);
  }

  #inject(socket: TLSSocket, peer: Peer): void {
    (peer.kind === "node" ? this.#injectMember : this.#injectStranger)(socket);
  }
}

function toContext(identity: ServerIdentity): SecureContextOptions {
  const { certificatePem, keyPem, rootPem } = identity;
  return { cert: certificatePem, key: keyPem, ca: rootPem, minVersion: "TLSv1.2", secureOptions };
}

function listenError(error: NodeJS.ErrnoException, address: string): SwarmdError {
  if (error.code === "EADDRINUSE") {
    const remedy = "stop the program that holds it, or choose another --listen-remote-api";
    return new SwarmdError(
      "address-in-use",
      `cannot listen on ${address}: it is in use; ${remedy}`,
      {
        cause: error,
      },
    );
  }
  return new SwarmdError("listen-failed", `cannot listen on ${address}: ${error.message}`, {
    cause: error,
  });
}
