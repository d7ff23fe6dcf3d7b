// Whole managers in this process: real certificates, log, TLS port and control socket, on loopback.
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
import type { ClusterFounding } from "../../../core/model/new-cluster.ts";
import { type Clock, systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { idleMeter, type Meter } from "../../base/metrics/meter.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import type { Trust } from "../../grpc/client/connection.ts";
import { JoinAddresses } from "../../identity/join/join-addresses.ts";
import { requestCertificate } from "../../identity/join/request-certificate.ts";
import { JoinClient } from "../../identity/join/turning-client.ts";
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
  /** What the new swarm is made of; undefined for a manager that joins one. */
  readonly founding: ClusterFounding | undefined;
  /** What it would have ended the process for. */
  readonly fatal: readonly Error[];
}

/** Where a manager in `path` looks for sockets of plugins. */
export function pluginsOf(path: string): string {
  return joinPath(path, "plugins");
}

/** Makes a manager with its state in `path`: of a new swarm, or of the one that `join` names. */
export async function createManager(options: {
  readonly path: string;
  readonly clock?: Clock;
  readonly meter?: Meter;
  readonly join?: { readonly address: string; readonly token: string };
}): Promise<CreatedManager> {
  const { path, clock = systemClock, meter = idleMeter, join } = options;
  const command = parseFlags([
    ...["--state-dir", path, "--listen-control-api", `${path}/control.sock`],
    ...["--listen-remote-api", "127.0.0.1:0"],
    ...(join === undefined ? [] : ["--join-addr", join.address, "--join-token", join.token]),
  ]);
  if (command.kind !== "run") throw new Error("not a command to run");
  const { flags } = command;
  const stateDir = await openStateDir(path);
  const { paths } = stateDir;
  const own = { flags, paths, ids, nowMs: Date.now(), log: silentLogger };
  const { credentials, founding } = await findMembership(own);
  const security = new SecurityConfig(credentials);
  const fatal: Error[] = [];
  const folders = { socketFolder: `${path}/csi`, volumeFolder: `${path}/volumes` };
  const ofEngine = async () => [];
  const storagePlugins = new StoragePlugins({ ...folders, ofEngine, log: silentLogger });
  const manager = new Manager({
    ...{ security, founding, mayBeUnfounded: true, joinAddress: join?.address, flags, paths },
    ...{ clock, ids, prng: Math.random, log: silentLogger, otherManagers: () => [] },
    plugins: new PluginFinder({ clock, managed: async () => [], directory: pluginsOf(path) }),
    ...{ storagePlugins, meter, gossip: { join: () => undefined } },
    fatal: (error) => fatal.push(error),
    removed: () => undefined,
    copied: () => undefined,
    renewCertificate: () => undefined,
  });
  return { manager, flags, security, stateDir, founding, fatal };
}

/** A manager that serves. */
export interface RealManager extends CreatedManager {
  readonly nodeId: string;
  /** Its `host:port`. */
  readonly address: string;
  /** Its control socket, as a target for clients. */
  readonly socket: string;
}

export interface LeafChoice {
  readonly nodeId?: string;
  readonly role?: string;
  readonly organization?: string;
  readonly authority?: Authority;
  /** The node's private key; a new one by default. */
  readonly key?: KeyObject;
  /** Begins this long after now, in milliseconds. */
  readonly inMs?: number;
  readonly validityMs?: number;
}

/** What all managers of a swarm have alike. */
export interface SharedParts {
  readonly meter?: Meter;
  readonly clock?: Clock;
}

/** A swarm of such managers; the first one leads as long as it runs. */
export class RealManagers {
  readonly #directory = makeTempDir();
  readonly #managers: RealManager[] = [];
  readonly #shared: SharedParts;
  #founding: ClusterFounding | undefined;

  private constructor(shared: SharedParts) {
    this.#shared = shared;
  }

  static async found(shared: SharedParts = {}): Promise<RealManagers> {
    const swarm = new RealManagers(shared);
    await swarm.#start(undefined);
    return swarm;
  }

  get first(): RealManager {
    const [first] = this.#managers;
    if (first === undefined) throw new Error("no manager has been started");
    return first;
  }

  get founding(): ClusterFounding {
    if (this.#founding === undefined) throw new Error("no swarm has been founded");
    return this.#founding;
  }

  /** The swarm's root, with its key. */
  get authority(): Authority {
    const { rootCertificatePem, rootKeyPem } = this.founding;
    const certificatePem = Buffer.from(rootCertificatePem).toString();
    return { certificatePem, key: createPrivateKey(Buffer.from(rootKeyPem)) };
  }

  /** Another manager comes in as real ones do: by token, and through the Raft group's leader. */
  join(): Promise<RealManager> {
    return this.#start({
      address: this.first.address,
      token: this.founding.joinTokens.manager,
    });
  }

  /** A certificate of a node that the swarm has never heard of: a worker's, if not chosen otherwise. */
  leaf(choice: LeafChoice = {}): ServerIdentity {
    const { authority = this.authority, inMs = 0, validityMs = hourMs, key = createKey() } = choice;
    const certificatePem = issueLeaf({
      authority,
      publicKey: createPublicKey(key),
      subject: {
        nodeId: "node1",
        role: "swarm-worker",
        organization: this.founding.id,
        ...choice,
      },
      nowMs: Date.now() + inMs,
      validityMs,
    });
    const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
    return { certificatePem, keyPem, rootPem: this.authority.certificatePem };
  }

  /** How a caller with this certificate, or with none, trusts a manager. */
  asCaller(identity?: ServerIdentity): Trust {
    const rootPem = this.authority.certificatePem;
    return { kind: "swarm", serverName: "swarm-manager", rootPem, identity };
  }

  /** Has a node join by the workers' token; answers its id. */
  async addWorker(): Promise<string> {
    const client = new JoinClient(new JoinAddresses([this.first.address]), this.asCaller());
    const token = this.founding.joinTokens.worker;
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
    this.#founding ??= created.founding;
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
