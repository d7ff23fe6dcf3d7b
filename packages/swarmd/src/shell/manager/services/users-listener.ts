// The TLS port for users (`--listen-users`). A client proves that it holds a key with a self-signed certificate, and
// the store says whose key that is. HTTP/2 is gRPC, and every other connection belongs to the Docker API.
import { createHash } from "node:crypto";
import type { AddressInfo, Socket } from "node:net";
import { type SecureContext, TLSSocket } from "node:tls";
import type { Server } from "@grpc/grpc-js";
import { rpcs } from "@swarmkit/proto";
import { keyRecords, loginRuleRecords, userRecords } from "@swarmkit/spec/access";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Commit, ReadView } from "../../../core/store/types.ts";
import { descriptorsMax } from "../../base/descriptors.ts";
import { type HostPort, hostOfPeer, parseHostPort } from "../../base/net/address.ts";
import { listenOnPort } from "../../base/net/listen.ts";
import { exchangeWindowBytes, isUploadPath } from "../../grpc/exchange-traffic.ts";
import { growWindowWith } from "../../grpc/listen/growing-window.ts";
import { HandshakeQueue } from "../../grpc/listen/handshake-queue.ts";
import { createServer, memberLimits } from "../../grpc/server/create-server.ts";
import { createInjector, type Inject } from "../../grpc/server/injector.ts";
import { rpcTable, type TableRpc } from "../api/rpc-table.ts";
import type { ManagerOptions } from "../manager-options.ts";
import { addRpcs, type ManagerServices } from "./add-services.ts";
import { ServerCertificates } from "./server-certificates.ts";
import { UserConnections } from "./user-connections.ts";

const connectionsMax = 2048;
/** The fraction of the file descriptor limit that users may take. The nodes' port may take three quarters. */
const descriptorShare = 0.125;
const handshakeTimeoutMs: Millis = 10_000;
/** Detects clients that vanished during a quiet HTTP stream. */
const keepAliveMs: Millis = 30_000;

const accessKinds: ReadonlySet<string> = new Set(
  [keyRecords, loginRuleRecords, userRecords].map(({ kind }) => kind),
);
const streamPaths: ReadonlySet<unknown> = new Set(
  Object.values(rpcs)
    .filter((method) => method.clientStreaming || method.serverStreaming)
    .map(({ path }) => path),
);

export class UsersListener {
  readonly #options: ManagerOptions;
  readonly #view: () => ReadView;
  readonly #grpc: Server;
  readonly #inject: Inject;
  readonly #queue: HandshakeQueue = new HandshakeQueue((socket) => this.#secure(socket));
  readonly #connections = new UserConnections((keyId) => {
    if (this.#authorization?.findUsersRefusal?.() !== undefined) return undefined;
    const principal = this.#authorization?.authenticate?.(keyId);
    return principal?.kind === "user" ? principal : undefined;
  });
  #authorization: AuthorizationContext | undefined;
  #certificates: ServerCertificates | undefined;
  #address: HostPort | undefined;

  constructor(options: ManagerOptions, view: () => ReadView) {
    this.#options = options;
    this.#view = view;
    this.#grpc = createServer(memberLimits, options.meter.interceptors);
    this.#inject = createInjector(this.#grpc, options.log, (stream, path) => {
      this.#connections.observe(stream, !streamPaths.has(path));
      if (stream.session !== undefined && isUploadPath(path))
        growWindowWith(stream, stream.session, exchangeWindowBytes);
    });
    const share = Math.floor(descriptorsMax() * descriptorShare);
    this.#queue.acceptor.maxConnections = Math.min(connectionsMax, share);
  }

  /** The bound address. */
  get address(): HostPort | undefined {
    return this.#address;
  }

  get loads(): readonly Load[] {
    const { count, guestLoad } = this.#connections;
    const max = this.#queue.acceptor.maxConnections;
    return [{ name: "user-connections", used: count, max }, guestLoad];
  }

  /** Connections are closed until `serve` is called, so that clients try another manager. */
  async bind({ host, port }: HostPort): Promise<void> {
    const { acceptor } = this.#queue;
    await listenOnPort(acceptor, { host, port }, "--listen-users");
    this.#address = { host, port: (acceptor.address() as AddressInfo).port };
  }

  /** `advertised` is the address at which other nodes reach this manager. */
  serve({ apis, authorization, leader, log }: ManagerServices, advertised: string): void {
    const { security } = this.#options;
    const gate = { context: authorization, peerOf: (at: string) => this.#connections.peerOf(at) };
    const names = Object.keys(rpcTable) as readonly TableRpc[];
    const isForNodes = (name: TableRpc): boolean => rpcTable[name].verb === "participate";
    const forUsers = names.filter((name) => !isForNodes(name));
    addRpcs(this.#grpc, apis, { gate, log, leader }, forUsers);
    // These are refused here and never forwarded, because an older leader serves some of them to anyone.
    addRpcs(this.#grpc, apis, { gate, log }, names.filter(isForNodes));
    const ownNames = [parseHostPort(advertised)?.host || "127.0.0.1"];
    this.#authorization = authorization;
    this.#certificates = new ServerCertificates(this.#view, () => security.identity, ownNames);
    log.info("listening for users", { flag: "--listen-users", ...this.#address });
  }

  handle({ events }: Commit): void {
    if (this.#connections.count === 0) return;
    if (events.some(({ table, object }) => table === "resource" && accessKinds.has(object.kind)))
      this.#connections.review();
  }

  /** The new leader may be unable to enforce roles. */
  leaderChanged(): void {
    this.#connections.review();
  }

  /** Stops listening, and lets the calls in progress finish. */
  async drain(): Promise<void> {
    this.#queue.close();
    await this.#connections.drain();
  }

  close(): void {
    this.#queue.close();
    this.#connections.close();
    this.#grpc.forceShutdown();
  }

  #secure(plain: Socket): void {
    const secureContext = this.#findContext(hostOfPeer(`${plain.localAddress}:`));
    if (secureContext === undefined) return void plain.destroy();
    plain.setNoDelay().setKeepAlive(true, keepAliveMs);
    const socket = new TLSSocket(plain, {
      isServer: true,
      secureContext,
      SNICallback: (name, done) => done(null, this.#findContext(name)),
      requestCert: true,
      rejectUnauthorized: false,
      // The server's order wins, and HTTP clients such as curl offer both.
      ALPNProtocols: ["http/1.1", "h2"],
    });
    // A failed handshake is reported only by this event, and leaves the connection open.
    for (const event of ["error", "_tlsError"]) socket.on(event, () => socket.destroy());
    socket.once("secure", () => this.#dispatch(socket));
    if (!this.#connections.add(socket, handshakeTimeoutMs)) socket.destroy();
  }

  /** The certificates come from the store. A damaged one must not let any client terminate the manager. */
  #findContext(name: string): SecureContext | undefined {
    try {
      return this.#certificates?.contextFor(name);
    } catch (error) {
      this.#options.log.error("cannot issue a certificate for users", { reason: String(error) });
      return undefined;
    }
  }

  #dispatch(socket: TLSSocket): void {
    // A `tls.Server` would clear this, but has one certificate for all local addresses. HTTP/2 waits while it is set.
    Object.assign(socket, { secureConnecting: false });
    const { serveDockerApi } = this.#options;
    const peer = this.#connections.identify(socket, findKeyId(socket));
    if (peer !== undefined && socket.alpnProtocol === "h2") this.#inject(socket);
    else if (peer !== undefined && serveDockerApi !== undefined) serveDockerApi(socket, peer);
    else socket.destroy();
  }
}

/** The handshake has proved that the client holds the key. Nothing else in its certificate matters. */
function findKeyId(socket: TLSSocket): string {
  try {
    const key = socket.getPeerX509Certificate()?.publicKey.export({ type: "spki", format: "der" });
    return key === undefined ? "" : createHash("sha256").update(key).digest("hex");
  } catch {
    // A key of a kind that Node.js cannot export is no user's key.
    return "";
  }
}
