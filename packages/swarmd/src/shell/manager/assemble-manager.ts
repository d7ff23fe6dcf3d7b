// Creates and wires the components of a manager. manager.ts controls when they start and stop.

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { ManagerCore, type ManagerObserver } from "../../core/manager/manager-core.ts";
import type { ReadView } from "../../core/store/types.ts";
import { readPastChanges } from "../../core/watch/past-changes.ts";
import { DeadlineTimer } from "../base/deadline-timer.ts";
import { readHostSubnets } from "../base/net/host-subnets.ts";
import { engineSocketOf } from "../base/swarmd-flags.ts";
import type { Trust } from "../grpc/client/client.ts";
import { LeaderConnections } from "../grpc/forward/leader-route.ts";
import { findCertificateExpiry } from "../identity/node-identity.ts";
import { SecretProvider } from "../plugins/secret-provider.ts";
import { readRoot } from "../tls/root-certificate.ts";
import { DiscoveryApi } from "./api/discovery-api.ts";
import { EndpointApi } from "./api/endpoint-api.ts";
import { EventApi } from "./api/event-api.ts";
import { ImageApi } from "./api/image-api.ts";
import { WatchApi } from "./api/watch-api.ts";
import { AuditLog } from "./audit/audit-log.ts";
import { RootChanges } from "./ca/root-changes.ts";
import { ClusterFollower } from "./cluster/cluster-follower.ts";
import { EngineHosts } from "./cluster/engine-hosts.ts";
import { KeyKeeper } from "./cluster/key-keeper.ts";
import { GatewayStreams } from "./gateway/gateway-streams.ts";
import { BlobFiles } from "./images/blob-files.ts";
import { BlobKeeper } from "./images/blob-keeper.ts";
import { BlobPeers } from "./images/blob-peers.ts";
import { LeaderServices } from "./leader/leader-services.ts";
import { LeaderTracker } from "./leader/leader-tracker.ts";
import { ManagerLog } from "./manager-log.ts";
import type { ManagerOptions } from "./manager-options.ts";
import { ManagerMembership } from "./membership/manager-membership.ts";
import type { RaftHost } from "./raft/raft-host.ts";
import { replicaCodec } from "./raft/replica-codec.ts";
import { encodeStoreSnapshotInSlices } from "./raft/snapshot/encode-in-slices.ts";
import { createServiceFacts } from "./service-facts.ts";
import { ManagerListeners } from "./services/manager-listeners.ts";
import { StoreClient } from "./store/store-client.ts";
import type { Transport } from "./transport/transport.ts";

/** What the components need from the manager that owns them. */
export interface ManagerLinks {
  readonly observer: ManagerObserver;
  /** Identifies this run of the manager. */
  readonly processId: string;
  /** Aborted when the manager stops. */
  readonly signal: AbortSignal;
  /** The transport to the other managers; undefined until the log is open. */
  transport(): Transport | undefined;
  /** Reports an unrecoverable error. */
  fail(error: Error): void;
}

export interface ManagerParts {
  readonly core: ManagerCore;
  /** Ticks the core at its next deadline. */
  readonly timer: DeadlineTimer;
  readonly store: StoreClient;
  readonly secrets: SecretProvider;
  readonly leaderServices: LeaderServices;
  readonly roots: RootChanges;
  readonly watches: WatchApi;
  readonly events: EventApi;
  readonly audit: AuditLog;
  readonly discovery: DiscoveryApi;
  readonly endpoints: EndpointApi;
  readonly gatewayStreams: GatewayStreams;
  readonly listeners: ManagerListeners;
  readonly leader: LeaderConnections;
  readonly leaderTracker: LeaderTracker;
  readonly engineHosts: EngineHosts;
  readonly membership: ManagerMembership;
  readonly keyKeeper: KeyKeeper;
  readonly cluster: ClusterFollower;
  readonly raftLog: ManagerLog;
  readonly blobs: BlobParts;
}

interface BlobParts {
  readonly files: BlobFiles;
  readonly keeper: BlobKeeper;
  readonly peers: BlobPeers;
}

/** Creates the components without starting them. */
export function assembleManager(options: ManagerOptions, links: ManagerLinks): ManagerParts {
  const { clock, flags, log, meter, security } = options;
  const core = createCore(options, links);
  const timer: DeadlineTimer = new DeadlineTimer(clock, {
    nextDeadline: () => core.nextDeadline(),
    tick: () => {
      core.tick();
      timer.arm();
    },
  });
  const store = new StoreClient(core.store, clock, meter);
  const secrets = new SecretProvider(options.plugins);
  const listeners = new ManagerListeners({
    identity: security.identity,
    controlSocket: flags.listenControlApi,
    controlSocketGroup: flags.controlSocketGroup,
    links: options.links,
    log,
    meter,
  });
  const leader = new LeaderConnections({
    clock,
    trust: () => trustOf(options),
    findUnreached: () => links.transport()?.unreachedAddresses ?? [],
  });
  const keyKeeper = new KeyKeeper({
    keys: security.keys,
    log,
    renewCertificate: () => options.renewCertificate(),
  });
  const membership = createMembership(options, links, core);
  const replica = {
    clock,
    view: () => store.view(),
    newestIndex: () => core.replica.appliedIndex,
    isSoleLeader: () => core.replica.isSoleLeader,
  };
  const blobs = createBlobParts(options, links, { core, store });
  const isReplaying = (): boolean => core.replica.leader === undefined;
  const events = new EventApi({ clock, log, view: replica.view, isReplaying });
  return {
    core,
    events,
    audit: createAuditLog(options, store),
    timer,
    store,
    secrets,
    leaderServices: createLeaderServices(options, { core, store, secrets, blobs }),
    roots: new RootChanges({ store, log, wallNow: Date.now, identity: () => security.identity }),
    watches: new WatchApi({
      newestIndex: () => core.replica.appliedIndex,
      readPast: (after) => readPastChanges(core.replica, replicaCodec.decodeEntry, after),
    }),
    discovery: new DiscoveryApi({
      nodeId: security.identity.nodeId,
      view: replica.view,
      members: () => core.members(),
      ownListener: () => listeners.users?.address,
    }),
    endpoints: new EndpointApi(replica),
    gatewayStreams: new GatewayStreams({ ...replica, wallNow: Date.now }),
    listeners,
    leader,
    leaderTracker: new LeaderTracker({ core, connections: leader, clock }),
    engineHosts: new EngineHosts({ gossip: options.gossip, view: () => store.view() }),
    membership,
    keyKeeper,
    cluster: new ClusterFollower({ flags, log, keyKeeper, listeners }),
    blobs,
    raftLog: createLog(options, links, { core, store, events, keyKeeper, membership }),
  };
}

/** Returns the TLS settings for connecting to other managers. */
export function trustOf({ security }: Pick<ManagerOptions, "security">): Trust {
  const { identity } = security;
  return { kind: "swarm", serverName: "swarm-manager", rootPem: identity.rootPem, identity };
}

function createCore(options: ManagerOptions, links: ManagerLinks): ManagerCore {
  const { clock, clusterInit, ids, security } = options;
  return new ManagerCore({
    nodeId: security.identity.nodeId,
    codec: replicaCodec,
    ids,
    randomBytes,
    readRoot,
    findCertificateExpiry,
    downNodeRemoved: (nodeId) =>
      options.log.info("removed a node that has been down for too long", { nodeId }),
    wallNow: Date.now,
    // Other executors have no overlay networks.
    readHostSubnets: ["auto", "docker"].includes(options.flags.executor)
      ? readHostSubnets
      : undefined,
    now: () => clock.now(),
    clusterInit,
    isReachable: (raftId) => links.transport()?.isActive(raftId) ?? false,
    observer: links.observer,
  });
}

function createAuditLog(options: ManagerOptions, store: StoreClient): AuditLog {
  const { clock, log, paths, security } = options;
  const directory = join(paths.audit, security.identity.organization);
  return new AuditLog({ directory, view: () => store.view(), clock, wallNow: Date.now, log });
}

function createLeaderServices(
  options: ManagerOptions,
  parts: Pick<ManagerParts, "blobs" | "core" | "store" | "secrets">,
): LeaderServices {
  const { clock, flags, ids, security } = options;
  const { core, store } = parts;
  const mayHaveEngine = flags.executor === "auto" || flags.executor === "docker";
  return new LeaderServices({
    ...options,
    ...parts,
    managers: () => core.members(),
    facts: createServiceFacts({ core, store, clock, ids, security }),
    images: new ImageApi(() => store.view(), mayHaveEngine ? engineSocketOf(flags) : undefined),
    backupDirectory: options.paths.backups,
    providerDirectory: options.flags.providerDir,
    isRecovered: options.flags.forceNewCluster,
  });
}

function createBlobParts(
  options: ManagerOptions,
  { signal }: ManagerLinks,
  { core, store }: Pick<ManagerParts, "core" | "store">,
): BlobParts {
  const { clock, log, paths, security } = options;
  const files = new BlobFiles(paths.blobs);
  const view = (): ReadView => store.view();
  const { nodeId } = security.identity;
  const peers = new BlobPeers({
    nodeId,
    members: () => core.members(),
    view,
    trust: () => trustOf(options),
    signal,
  });
  return {
    files,
    peers,
    keeper: new BlobKeeper({ files, view, peers: () => peers.list(), signal, clock, log }),
  };
}

function createMembership(
  options: ManagerOptions,
  links: ManagerLinks,
  core: ManagerCore,
): ManagerMembership {
  const { clock, log, security } = options;
  return new ManagerMembership({
    core,
    nodeId: security.identity.nodeId,
    clock,
    log,
    trust: () => trustOf(options),
    otherManagers: options.otherManagers,
    processId: links.processId,
    heardFrom: (raftId) => links.transport()?.heardFrom(raftId),
    findOriginal: async (nodeId, senderId) =>
      await links.transport()?.findOriginal(nodeId, senderId),
  });
}

function createLog(
  options: ManagerOptions,
  links: ManagerLinks,
  parts: Pick<ManagerParts, "core" | "store" | "events" | "keyKeeper" | "membership">,
): ManagerLog {
  const { core, events, keyKeeper, membership, store } = parts;
  return new ManagerLog({
    manager: options,
    membership,
    driver: {
      host: createRaftHost(core, events, (error) => links.fail(error)),
      keyRotated: () => keyKeeper.keyRotated(),
      send: (messages) => links.transport()?.send(messages),
      ticked: () => core.store.tick(),
      patience: () => core.timeoutFactor,
    },
    cluster: () => findCluster(store.view()),
    signal: links.signal,
  });
}

/** Adapts the manager's core, event history and fatal error handler to the Raft driver. */
function createRaftHost(
  core: ManagerCore,
  events: EventApi,
  fatal: (error: Error) => void,
): RaftHost {
  return {
    applyEntry: (entry) => core.applyEntry(entry),
    confChangeApplied: (index) => core.confChangeApplied(index),
    checkSnapshot: (store) => core.checkSnapshot(store),
    restoreSnapshot: (store, index, history) => {
      core.restoreSnapshot(store, index);
      events.restore(history, index);
    },
    leadershipChanged: (isLeader) => core.leadershipChanged(isLeader),
    leaderChanged: () => core.leaderChanged(),
    membersChanged: () => core.membersChanged(),
    removed: () => core.removed(),
    readReady: (context) => core.readReady(context),
    takeSnapshot: () => {
      const snapshot = core.store.save();
      return () => encodeStoreSnapshotInSlices(snapshot);
    },
    saveEvents: () => events.save(),
    fatal,
  };
}
