// Creates and wires the components of a node that has an identity. node.ts controls when they start and stop.

import { existsSync } from "node:fs";
import { join } from "node:path";
import type { IdSource } from "../../core/lib/ids.ts";
import type { ClusterInit } from "../../core/model/new-cluster.ts";
import { alignClock, systemClock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";
import type { Meter } from "../base/metrics/meter.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import type { SwarmGossip } from "../gossip/swarm-gossip.ts";
import { DirectLinks } from "../grpc/direct-links.ts";
import { CertificateRenewer } from "../identity/certificate-renewer.ts";
import { IdentityKeeper } from "../identity/identity-keeper.ts";
import { fetchUnlockKey } from "../identity/join/fetch-unlock-key.ts";
import type { SecurityConfig } from "../identity/security-config.ts";
import {
  becomeWorker,
  clearRaftState,
  hasLog,
  isJoining,
  markJoining,
  unmarkJoining,
} from "../identity/state-dir/raft-state.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import type { Manager } from "../manager/manager.ts";
import type { ManagerOptions } from "../manager/manager-options.ts";
import type { StoragePlugins } from "../plugins/csi/storage-plugins.ts";
import type { Executor } from "../worker/executor/port.ts";
import { createPluginFinder, createStoragePlugins } from "./create-plugin-finder.ts";
import { askInTurn, isRemovedBy, renewAtAny } from "./manager-calls.ts";
import { ManagerRoute } from "./manager-route.ts";
import { ManagerSupervisor } from "./manager-supervisor.ts";
import { Remotes } from "./remotes.ts";
import { Removal } from "./removal.ts";
import { SessionUpdates } from "./session-updates.ts";

export interface AssemblyOptions {
  readonly flags: SwarmdFlags;
  readonly log: Logger;
  readonly paths: StatePaths;
  readonly security: SecurityConfig;
  readonly executor: Executor;
  /** The swarm that this node is about to initialize, if any. */
  readonly clusterInit: ClusterInit | undefined;
  /** The manager that admitted this node, if it joined during this run. */
  readonly entrance: string | undefined;
  readonly gossip: SwarmGossip;
  readonly meter: Meter;
  readonly ids: IdSource;
  /** Called on an unrecoverable error. The process must exit. */
  readonly fatal: (error: Error) => void;
  /** Stops all tasks once the node is no longer a swarm member. */
  readonly endTasks: () => Promise<void>;
  readonly serveDockerApi: NonNullable<ManagerOptions["serveDockerApi"]>;
  /** Called with each manager that the supervisor creates. */
  readonly managerCreated: (manager: Manager) => void;
}

/** The components that exist once the node has an identity. */
export interface NodeParts {
  readonly paths: StatePaths;
  readonly executor: Executor;
  readonly storagePlugins: StoragePlugins;
  readonly security: SecurityConfig;
  readonly keeper: IdentityKeeper;
  readonly route: ManagerRoute;
  readonly renewer: CertificateRenewer;
  readonly updates: SessionUpdates;
  readonly supervisor: ManagerSupervisor;
  readonly removal: Removal;
  readonly links: DirectLinks;
}

const prng = Math.random;

/** Creates the components without starting them. */
export async function assembleNode(options: AssemblyOptions): Promise<NodeParts> {
  const { endTasks, executor, fatal, flags, log, paths, security } = options;
  const remotes = await Remotes.open(paths.stateFile, flags.join?.addresses);
  // With a token, the addresses date from the join. Without one, they redirect the node.
  if (flags.join?.token && options.entrance === undefined) await remotes.addStored();
  const storagePlugins = createStoragePlugins(flags, paths, log, executor);
  const ownSocket = (): string | undefined =>
    supervisor.isServing ? flags.listenControlApi : undefined;
  const members = (): ManagerSupervisor["members"] => supervisor.members;
  const route = new ManagerRoute({ security, remotes, prng, ownSocket, members });
  const keeper = new IdentityKeeper({
    security,
    paths,
    wallNow: Date.now,
    log,
    fetchUnlockKey: (identity) =>
      askInTurn(route.renewalTargets(), (target) => fetchUnlockKey(target, identity)),
  });
  const removal = new Removal({
    nodeId: security.identity.nodeId,
    log,
    managers: () => route.remotes(),
    isRemovedBy: (address) => isRemovedBy(address, security.identity),
    endTasks,
    fatal,
  });
  const renewer = new CertificateRenewer({
    security,
    clock: systemClock,
    wallNow: Date.now,
    prng,
    log,
    renew: (current) => renewAtAny(route.renewalTargets(), current, Date.now),
    refused: async (error) => {
      if (error.code === "node-removed" && (await removal.judge())) return;
      // A worker keeps its tasks running; a manager cannot continue.
      if (security.identity.role === "swarm-manager") fatal(error);
    },
    adopt: (identity) => keeper.adopt(identity),
  });
  const updates = new SessionUpdates({ security, keeper, renewer, remotes, log });
  const links = new DirectLinks(() => security.identity);
  const parts = { links, route, renewer, storagePlugins, updates };
  const supervisor = createSupervisor(options, parts);
  return { ...parts, paths, security, executor, keeper, removal, supervisor };
}

function createSupervisor(
  options: AssemblyOptions,
  parts: Pick<NodeParts, "links" | "route" | "renewer" | "storagePlugins" | "updates">,
): ManagerSupervisor {
  const { fatal, flags, gossip, ids, log, meter, paths, security } = options;
  const { route, renewer, storagePlugins, updates } = parts;
  const plugins = createPluginFinder(flags);
  let { clusterInit } = options;
  let { forceNewCluster } = flags;
  // By the time of a later promotion, the manager that admitted this node may be gone.
  let entrance = security.identity.role === "swarm-manager" ? options.entrance : undefined;
  return new ManagerSupervisor({
    security,
    clock: systemClock,
    log,
    create: async (end) => {
      // Loaded on demand, so that a worker does not keep the manager's code in memory.
      const { Manager } = await import("../manager/manager.ts");
      const joinAddress =
        hasLog(paths) || clusterInit !== undefined
          ? undefined
          : (entrance ?? findJoinAddress(options, route));
      const mayBeUninitialized = !existsSync(journalPath(paths));
      const manager = new Manager({
        security,
        clusterInit,
        mayBeUninitialized,
        joinAddress,
        otherManagers: () => route.remotes(),
        flags: { ...flags, forceNewCluster },
        paths,
        clock: alignClock(systemClock, Date.now()),
        ids,
        prng,
        plugins,
        gossip,
        storagePlugins,
        meter,
        log,
        fatal,
        links: parts.links,
        serveDockerApi: options.serveDockerApi,
        removed: () => end("removed"),
        copied: () => end("copied"),
        renewCertificate: () => renewer.force(),
      });
      options.managerCreated(manager);
      return manager;
    },
    started: async () => {
      clusterInit = undefined;
      forceNewCluster = false;
      entrance = undefined;
      options.executor.socketCreated?.(flags.listenControlApi);
      await unmarkJoining(paths);
    },
    forget: async () => {
      const { identity, keys } = security;
      if (identity.role === "swarm-worker") return await becomeWorker(paths, keys);
      // The node was removed from Raft but still has a manager certificate, so it may rejoin.
      await markJoining(paths);
      await clearRaftState(paths, keys);
    },
    renewCertificate: () => renewer.force(),
    isWanted: () => updates.isManagerWanted,
  });
}

/** The address through which a manager without a log joins Raft, unless it has just been admitted. */
function findJoinAddress(
  { flags, paths }: AssemblyOptions,
  route: ManagerRoute,
): string | undefined {
  const mayJoin = flags.join !== undefined || isJoining(paths);
  return mayJoin ? route.remote()?.address : undefined;
}

/** The journal is created when the node first joins a swarm. */
export function journalPath(paths: StatePaths): string {
  return join(paths.worker, "tasks");
}
