// Complete in-process managers for tests, with real certificates, a log, a TLS port on loopback and a control socket.
import {
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  randomBytes,
  X509Certificate,
} from "node:crypto";
import { join as joinPath } from "node:path";
import { services } from "@swarmkit/proto";
import { formatId, idEntropyBytes } from "../../../core/lib/ids.ts";
import type { ClusterInit } from "../../../core/model/new-cluster.ts";
import { type Clock, systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { idleMeter, type Meter } from "../../base/metrics/meter.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import type { Trust } from "../../grpc/client/connection.ts";
import { JoinAddresses } from "../../identity/join/join-addresses.ts";
import { requestCertificate } from "../../identity/join/request-certificate.ts";
import { JoinClient } from "../../identity/join/round-robin-client.ts";
import { SecurityConfig } from "../../identity/security-config.ts";
import { openStateDir, type StateDir } from "../../identity/state-dir/state-dir.ts";
import { parseFlags } from "../../node/flags.ts";
import { findMembership } from "../../node/membership.ts";
import { StoragePlugins } from "../../plugins/csi/storage-plugins.ts";
import { PluginFinder } from "../../plugins/plugin-finder.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { type Authority, createPrivateKey as createKey, issueLeaf } from "../../tls/x509.ts";
import { Manager } from "../manager.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";

const hourMs = 3_600_000;
const callTimeoutMs = 10_000;

const ids = (): string => formatId(randomBytes(idEntropyBytes));

/** A manager that has not been started yet. */
export interface CreatedManager {
  readonly manager: Manager;
  readonly flags: SwarmdFlags;
  readonly security: SecurityConfig;
  readonly stateDir: StateDir;
  /** The settings of the new swarm; undefined for a manager that joins one. */
  readonly clusterInit: ClusterInit | undefined;
  /** The errors that would have terminated the process. */
  readonly fatal: readonly Error[];
}

/** Returns the plugin socket directory of the manager in `path`. */
export function pluginsOf(path: string): string {
  return joinPath(path, "plugins");
}

/** Creates a manager with its state in `path`, for a new swarm or for the one given by `join`. */
export async function createManager(options: {
  readonly path: string;
  readonly clock?: Clock;
  readonly meter?: Meter;
  readonly join?: { readonly address: string; readonly token: string };
}): Promise<CreatedManager> {
  const { path, clock = systemClock, meter = idleMeter, join } = options;
  const command = parseFlags([
    "--state-dir",
    path,
    "--listen-control-api",
    `${path}/control.sock`,
    "--listen-remote-api",
    "127.0.0.1:0",
    ...(join === undefined ? [] : ["--join-addr", join.address, "--join-token", join.token]),
  ]);
  if (command.kind !== "run") throw new Error("not a command to run");
  const { flags } = command;
  const stateDir = await openStateDir(path);
  const { paths } = stateDir;
  const own = { flags, paths, ids, nowMs: Date.now(), log: silentLogger };
  const { credentials, clusterInit } = await findMembership(own);
  const security = new SecurityConfig(credentials);
  const fatal: Error[] = [];
  const dirs = { socketDir: `${path}/csi`, volumeDir: `${path}/volumes` };
  const ofEngine = async () => [];
  const storagePlugins = new StoragePlugins({ ...dirs, ofEngine, log: silentLogger });
  const manager = new Manager({
    security,
    clusterInit,
    mayBeUninitialized: true,
    joinAddress: join?.address,
    flags,
    paths,
    clock,
    ids,
    prng: Math.random,
    log: silentLogger,
    otherManagers: () => [],
    plugins: new PluginFinder({ clock, managed: async () => [], directory: pluginsOf(path) }),
    storagePlugins,
    meter,
    gossip: { join: () => undefined },
    fatal: (error) => fatal.push(error),
    removed: () => undefined,
    copied: () => undefined,
    renewCertificate: () => undefined,
  });
  return { manager, flags, security, stateDir, clusterInit, fatal };
}

/** A running manager. */
export interface RealManager extends CreatedManager {
  readonly nodeId: string;
  /** The manager's `host:port`. */
  readonly address: string;
  /** The control socket, as a client target. */
  readonly socket: string;
}

export interface LeafChoice {
  readonly nodeId?: string;
  readonly role?: string;
  readonly organization?: string;
  readonly authority?: Authority;
  /** The node's private key. Defaults to a new key. */
  readonly key?: KeyObject;
  /** Offset of the issue time from now, in milliseconds. */
  readonly inMs?: number;
  readonly validityMs?: number;
}

/** The components shared by all managers of a swarm. */
export interface SharedParts {
  readonly meter?: Meter;
  readonly clock?: Clock;
}

/** A swarm of in-process managers. The first one stays the leader as long as it runs. */
export class RealManagers {
  readonly #directory = makeTempDir();
  readonly #managers: RealManager[] = [];
  readonly #shared: SharedParts;
  #clusterInit: ClusterInit | undefined;

  private constructor(shared: SharedParts) {
    this.#shared = shared;
  }

  static async bootstrap(shared: SharedParts = {}): Promise<RealManagers> {
    const swarm = new RealManagers(shared);
    await swarm.#start(undefined);
    return swarm;
  }

  get first(): RealManager {
    const [first] = this.#managers;
    if (first === undefined) throw new Error("no manager has been started");
    return first;
  }

  get clusterInit(): ClusterInit {
    if (this.#clusterInit === undefined) throw new Error("no swarm has been initialized");
    return this.#clusterInit;
  }

  /** The swarm's CA certificate and key. */
  get authority(): Authority {
    const { rootCertificatePem, rootKeyPem } = this.clusterInit;
    const certificatePem = Buffer.from(rootCertificatePem).toString();
    return { certificatePem, key: createPrivateKey(Buffer.from(rootKeyPem)) };
  }

  /** Adds a manager in the normal way: with a join token, and through the Raft leader. */
  join(): Promise<RealManager> {
    return this.#start({
      address: this.first.address,
      token: this.clusterInit.joinTokens.manager,
    });
  }

  /** Issues a certificate for a node unknown to the swarm, by default a worker. */
  leaf(choice: LeafChoice = {}): ServerIdentity {
    const { authority = this.authority, inMs = 0, validityMs = hourMs, key = createKey() } = choice;
    const certificatePem = issueLeaf({
      authority,
      publicKey: createPublicKey(key),
      subject: {
        nodeId: "node1",
        role: "swarm-worker",
        organization: this.clusterInit.id,
        ...choice,
      },
      nowMs: Date.now() + inMs,
      validityMs,
    });
    const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
    return { certificatePem, keyPem, rootPem: this.authority.certificatePem };
  }

  /** Returns the TLS settings for a client with this certificate, or with none. */
  asCaller(identity?: ServerIdentity): Trust {
    const rootPem = this.authority.certificatePem;
    return { kind: "swarm", serverName: "swarm-manager", rootPem, identity };
  }

  /** Joins a node with the worker token and returns its ID. */
  async addWorker(): Promise<string> {
    const client = new JoinClient(new JoinAddresses([this.first.address]), this.asCaller());
    const token = this.clusterInit.joinTokens.worker;
    const order = { client, token, role: "WORKER", availability: "ACTIVE" } as const;
    const { certificatePem } = await requestCertificate(order);
    client.close();
    return /^CN=(.+)$/m.exec(new X509Certificate(certificatePem).subject)?.[1] ?? "";
  }

  async removeNode(nodeId: string): Promise<void> {
    const client = new RpcClient(this.first.socket, { kind: "local" });
    const request = { nodeId, force: true };
    await client.call(services.Control.RemoveNode, request, { timeoutMs: callTimeoutMs });
    client.close();
  }

  async stop(): Promise<void> {
    for (const { manager, stateDir } of this.#managers.toReversed()) {
      await manager.stop();
      await stateDir.close();
    }
    this.#directory.remove();
  }

  async #start(join: { address: string; token: string } | undefined): Promise<RealManager> {
    const path = `${this.#directory.path}/${this.#managers.length}`;
    const created = await createManager({ path, ...this.#shared, ...(join && { join }) });
    this.#clusterInit ??= created.clusterInit;
    await created.manager.start();
    const { nodeId } = created.security.identity;
    const socket = `unix:${created.flags.listenControlApi}`;
    const manager = { ...created, nodeId, socket, address: await addressOf(socket, nodeId) };
    this.#managers.push(manager);
    return manager;
  }
}

async function addressOf(socket: string, nodeId: string): Promise<string> {
  const client = new RpcClient(socket, { kind: "local" });
  try {
    const { GetNode } = services.Control;
    const { node } = await client.call(GetNode, { nodeId }, { timeoutMs: callTimeoutMs });
    return node?.managerStatus?.addr ?? "";
  } finally {
    client.close();
  }
}
