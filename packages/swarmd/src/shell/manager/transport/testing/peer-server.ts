// Managers for transport tests, with real listeners on loopback and real certificates.
import { createPublicKey } from "node:crypto";
import type { Server } from "@grpc/grpc-js";
import type { Message, RaftId } from "@swarmkit/raft";
import type { CertificateRole } from "../../../../core/ca/authorize.ts";
import { type Logger, silentLogger } from "../../../base/log.ts";
import { RemoteListener } from "../../../grpc/listen/remote-listener.ts";
import type { Gate } from "../../../grpc/server/call-context.ts";
import { createServer } from "../../../grpc/server/create-server.ts";
import type { ServerIdentity } from "../../../tls/server-identity.ts";
import { createPrivateKey, createRootAuthority, issueLeaf } from "../../../tls/x509.ts";
import { addRaftService } from "../raft-service.ts";

const organization = "cluster1";
const authority = createRootAuthority(Date.now());

/** Issues a certificate in the test swarm. */
export function issueIdentity(
  nodeId: string,
  role: CertificateRole = "swarm-manager",
): ServerIdentity {
  const key = createPrivateKey();
  const certificatePem = issueLeaf({
    authority,
    publicKey: createPublicKey(key),
    subject: { nodeId, role, organization },
    nowMs: Date.now(),
    validityMs: 3_600_000,
  });
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  return { certificatePem, keyPem, rootPem: authority.certificatePem };
}

/** Adds services to a test's server. */
export type AddServices = (server: Server, gate: Gate, peer: PeerServer) => void;

/** A manager that can be stopped and restarted on the same port. */
export class PeerServer {
  readonly raftId: RaftId;
  /** The messages received, in order. */
  readonly received: Message[] = [];
  readonly removed: Set<RaftId> = new Set();
  /** IDs that have never been members. */
  readonly nonMembers: Set<RaftId> = new Set();
  readonly addresses: Map<RaftId, string> = new Map();
  /** Distinguishes this manager from a copy of it. */
  processId = "first";
  /** If set, senders are treated as copies of the member at this address. */
  original: string | undefined;
  log: Logger = silentLogger;
  readonly #identity: ServerIdentity;
  readonly #addServices: AddServices;
  #grpc: Server | undefined;
  #listener: RemoteListener | undefined;
  #port = 0;
  /** If set, snapshots are rejected as unreadable with this reason. */
  snapshotFlaw: string | undefined;
  #wake: () => void = () => undefined;

  constructor(raftId: RaftId, addServices?: AddServices, role?: CertificateRole) {
    this.raftId = raftId;
    this.#identity = issueIdentity(`node${raftId}`, role);
    this.#addServices = addServices ?? ((server, gate) => this.addRaft(server, gate));
  }

  get address(): string {
    return `127.0.0.1:${this.#port}`;
  }

  addRaft(server: Server, gate: Gate): void {
    const inbox = {
      raftId: this.raftId,
      step: (message: Message) => this.take(message),
      isMember: (raftId: RaftId) => !this.removed.has(raftId) && !this.nonMembers.has(raftId),
      isRemoved: (raftId: RaftId) => this.removed.has(raftId),
      addressOf: (raftId: RaftId) => this.addresses.get(raftId),
      nodeId: `node${this.raftId}`,
      processId: this.processId,
      findOriginal: async () => this.original,
    };
    addRaftService(server, { gate, log: this.log, inbox });
  }

  /** Starts listening. Without `isServing`, it accepts connections but never responds. */
  async start(isServing = true): Promise<this> {
    this.#grpc = createServer();
    this.#listener = new RemoteListener(this.#grpc, this.#identity, silentLogger);
    const listener = this.#listener;
    const context = { organization, nodeId: `node${this.raftId}`, isBlacklisted: () => false };
    const gate = { context, peerOf: (address: string) => listener.peerOf(address) };
    this.#addServices(this.#grpc, gate, this);
    this.#port = await listener.listen("127.0.0.1", this.#port);
    if (isServing) listener.serve();
    return this;
  }

  stop(): void {
    this.#listener?.close();
    this.#grpc?.forceShutdown();
  }

  take(message: Message): string | undefined {
    this.received.push(message);
    this.#wake();
    return message.type === "snapshot" ? this.snapshotFlaw : undefined;
  }

  /** Resolves when `count` messages have been received. */
  async hasReceived(count: number): Promise<void> {
    while (this.received.length < count) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
