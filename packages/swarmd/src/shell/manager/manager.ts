// A manager: its replica of the store, the services on both listeners and, while it is the leader, the components that
// turn services into running tasks.

import { findCluster } from "@swarmkit/spec/swarm-state";
import type { ManagerObserver } from "../../core/manager/manager-core.ts";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import type { Replica } from "../../core/replica/replica.ts";
import type { Commit } from "../../core/store/types.ts";
import type { ManagerFacts } from "../base/metrics/meter.ts";
import { chooseOwnAddress } from "../base/net/own-address.ts";
import type { TreeRepository } from "../base/tree-repository.ts";
import { readCertificateFacts } from "../identity/node-identity.ts";
import { lostLogError } from "../identity/state-dir/raft-state.ts";
import { ManagerApi } from "./api/manager-api.ts";
import { assembleManager, type ManagerParts } from "./assemble-manager.ts";
import { assembleServices } from "./assemble-services.ts";
import { awaitClockStep } from "./await-clock-step.ts";
import type { ManagerOptions, ManagerStart } from "./manager-options.ts";
import type { RaftDriver } from "./raft/raft-driver.ts";
import { Transport } from "./transport/transport.ts";

export class Manager {
  readonly #options: ManagerOptions;
  readonly #parts: ManagerParts;
  readonly #settled = Promise.withResolvers<ManagerStart>();
  readonly #stopping = new AbortController();
  readonly #forgetSecurity: () => void;
  readonly #processId: string;
  #transport: Transport | undefined;
  #api: ManagerApi | undefined;
  #raft: RaftDriver | undefined;
  #address = "";

  constructor(options: ManagerOptions) {
    this.#options = options;
    this.#processId = options.ids();
    this.#parts = assembleManager(options, {
      observer: this.#observer(),
      processId: this.#processId,
      signal: this.#stopping.signal,
      transport: () => this.#transport,
      fail: (error) => this.#fail(error),
    });
    const { leader, listeners } = this.#parts;
    this.#forgetSecurity = options.security.onChange((changed) => {
      listeners.setIdentity(changed);
      leader.identityChanged();
      this.#transport?.reconnect();
    });
  }

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  /**
   * Opens the log and starts serving. The first manager of a new swarm is the leader by the time this resolves. A
   * restarted manager does not wait for a leader, so that all managers can start at once. Rejects with a coded error,
   * or if the manager is stopped in the meantime. Calls `listening` once the control socket exists.
   */
  async start(listening?: () => void): Promise<ManagerStart> {
    try {
      return await this.#start(listening);
    } catch (error) {
      // A listener that was opening when the manager was stopped is open by now.
      if (this.#isStopped) this.#parts.listeners.close();
      else this.#parts.listeners.closeLocal();
      throw error;
    }
  }

  async #start(listening: (() => void) | undefined): Promise<ManagerStart> {
    const { flags, log, meter } = this.#options;
    const { signal } = this.#stopping;
    const { core, keyKeeper, listeners, membership, raftLog } = this.#parts;
    const keys = await raftLog.loadKeys();
    const { host, port } = flags.listenRemoteApi;
    this.#address = chooseOwnAddress(flags, await listeners.bind(host, port));
    signal.throwIfAborted();
    await listeners.bindUsers(this.#options, () => this.#parts.store.view());
    await listeners.bindDns(this.#options, {
      view: () => this.#parts.store.view(),
      currentIndex: () =>
        this.#raft?.replica.hasLeaderCommitted ? core.replica.appliedIndex : undefined,
    });
    signal.throwIfAborted();
    // Other managers list this one as reachable as soon as it answers them, so the socket must exist by then.
    await listeners.bindLocal();
    signal.throwIfAborted();
    listening?.();
    const services = assembleServices(this.#options, this.#parts);
    this.#api = new ManagerApi({ ...services, view: () => this.#parts.store.view() });
    listeners.serve(services, this.#address);
    const { raft, joinedMembers } = await raftLog.open(keys, this.#address);
    signal.throwIfAborted();
    const { replica } = raft;
    core.attach(replica);
    membership.attach(raft, this.#address);
    this.#transport = this.#createTransport(replica);
    this.#transport.setMembers(joinedMembers ?? []);
    raft.start();
    this.#raft = raft;
    meter.showManager(() => this.#facts());
    keyKeeper.start((key) => raft.rotateDataKey(key));
    if (joinedMembers !== undefined || !this.#options.mayBeUninitialized)
      this.#settled.resolve("serving");
    if ((await this.#settled.promise) === "uninitialized") return "uninitialized";
    // Apply the swarm's autolock setting to the key file before local clients are served.
    await keyKeeper.settled();
    signal.throwIfAborted();
    await this.#parts.blobs.keeper.start();
    signal.throwIfAborted();
    listeners.serveLocally();
    listeners.users?.serve(services, this.#address);
    const shown = { remote: this.#address, control: flags.listenControlApi };
    log.info("this manager is serving requests", shown);
    return "serving";
  }

  /** Resolves with true once the time of day has been set, and a manager with a new clock can take over. */
  async awaitClockStep(followsStep: boolean): Promise<boolean> {
    const { clock, log, security } = this.#options;
    const stepMs = await awaitClockStep({
      clock,
      wallNow: () => Date.now(),
      view: () => this.#parts.store.view(),
      certificate: () => readCertificateFacts(security.identity),
      followsStep,
      signal: this.#stopping.signal,
    });
    if (stepMs === undefined) return false;
    log.warn("the system clock was set; restarting the manager to follow it", { stepMs });
    await this.drain();
    return true;
  }

  /** The API for users, available once the manager has started. */
  get api(): ManagerApi | undefined {
    return this.#api;
  }

  /** A counter that increases while the log makes progress; undefined while the log is not running. */
  get raftProgress(): number | undefined {
    return this.#isStopped ? undefined : this.#raft?.progress;
  }

  openRepository(signal: AbortSignal): TreeRepository | undefined {
    const { repository } = this.#parts.leaderServices;
    return repository.openTrees(AbortSignal.any([signal, this.#stopping.signal]));
  }

  members(): readonly ClusterMember[] {
    return this.#parts.core.members();
  }

  /** Call before a graceful shutdown, because a client cannot tell whether an interrupted write was applied. */
  async drain(): Promise<void> {
    await this.#parts.listeners.drainLocal();
  }

  /** Transfers leadership, ends all sessions and closes the log. Committed data is preserved. */
  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#stopping.abort(new Error("the manager was stopped during startup"));
    const {
      endpoints,
      gatewayStreams,
      keyKeeper,
      leader,
      leaderServices,
      leaderTracker,
      listeners,
      membership,
      raftLog,
      secrets,
      timer,
      watches,
    } = this.#parts;
    this.#options.meter.showManager(undefined);
    this.#forgetSecurity();
    // `start()` may still be waiting for the swarm to be initialized. Unblock it, so that it sees the shutdown.
    this.#settled.resolve("serving");
    if (this.#transport !== undefined) await leaderTracker.handOver();
    await listeners.drainForwarded();
    timer.cancel();
    leaderServices.stop();
    watches.stop();
    endpoints.stop();
    gatewayStreams.stop();
    membership.stop();
    listeners.closeLocal();
    leader.close();
    await raftLog.stop();
    await keyKeeper.stop();
    await this.#transport?.stop();
    secrets.close();
    listeners.close();
    await this.#parts.audit.flush();
  }

  #createTransport(replica: Replica): Transport {
    const { clock, log, security } = this.#options;
    return new Transport({
      raftId: replica.raftId,
      processId: this.#processId,
      patience: () => this.#parts.core.timeoutFactor,
      clock,
      log,
      identity: () => security.identity,
      guides: this.#options.otherManagers,
      reportUnreachable: (raftId, hasEnded) => replica.reportUnreachable(raftId, hasEnded),
      reportSnapshot: (raftId, isDone) => replica.reportSnapshot(raftId, isDone),
      removed: () => this.#leaveGroup(),
      copied: (reason) => this.#stopAsDuplicate(reason),
      activityChanged: () => {
        this.#parts.core.reachabilityChanged();
        this.#parts.leaderTracker.update();
        this.#parts.leaderServices.managersChanged();
      },
    });
  }

  #observer(): ManagerObserver {
    return {
      leadTaken: () => {
        this.#parts.leaderServices.start();
        this.#parts.timer.arm();
        this.#showLeader();
        this.#settled.resolve("serving");
      },
      componentsStarted: () => this.#options.log.info("this manager is now the leader"),
      leadLost: () => {
        this.#options.log.info("this manager is no longer the leader");
        this.#parts.leaderServices.stop();
        this.#parts.timer.arm();
        this.#showLeader();
      },
      neverFounded: () => {
        this.#settled.resolve("uninitialized");
        const { mayBeUninitialized, paths } = this.#options;
        if (!mayBeUninitialized) this.#fail(lostLogError(paths, "contains no swarm data"));
      },
      committed: (commit) => this.#handleCommit(commit),
      leaderChanged: () => this.#showLeader(),
      membersChanged: () => {
        const members = this.#parts.core.replica.membership.members();
        this.#transport?.setMembers(members);
        // The log of an interrupted initialization has no other members.
        if (members.length > 1) this.#settled.resolve("serving");
        this.#parts.leaderServices.managersChanged();
        // A member that has just joined learns the leader's ID before its address.
        this.#showLeader();
      },
      removed: () => this.#leaveGroup(),
      updateDropped: (dropped) => {
        const message = "dropped an update that is too large for a Raft entry";
        this.#options.log.error(message, { ...dropped });
      },
    };
  }

  #showLeader(): void {
    this.#parts.leaderTracker.update();
    this.#parts.listeners.users?.leaderChanged();
    this.#parts.membership.correctAddress(this.#address);
  }

  #handleCommit(commit: Commit): void {
    this.#parts.cluster.look(findCluster(this.#parts.store.view()));
    this.#parts.listeners.users?.handle(commit);
    this.#parts.events.handle(commit);
    this.#parts.watches.handle(commit);
    this.#parts.endpoints.handle(commit);
    this.#parts.gatewayStreams.handle(commit);
    this.#parts.engineHosts.handle(commit);
    this.#parts.blobs.keeper.handle(commit);
    if (!this.#parts.core.isLeading) return;
    this.#parts.leaderServices.handle(commit);
    this.#options.meter.committed(commit);
    this.#parts.timer.arm();
  }

  #facts(): ManagerFacts {
    const { isLeading, store } = this.#parts.core;
    const loads = [
      store.load,
      this.#parts.leader.load,
      this.#parts.watches.load,
      ...(this.#transport === undefined ? [] : [this.#transport.load]),
      ...this.#parts.listeners.loads,
      ...(isLeading ? this.#parts.leaderServices.loads : []),
    ];
    const { problems } = this.#parts.leaderServices;
    return { view: store.view(), isLeading, members: this.#parts.core.members(), loads, problems };
  }

  #leaveGroup(): void {
    if (this.#isStopped) return;
    this.#options.log.warn("this manager was removed from the Raft group");
    this.#options.removed();
  }

  /** Raft is safe only if each member runs once. The state is kept, because it may one day be the only copy left. */
  #stopAsDuplicate(reason: string): void {
    if (this.#isStopped) return;
    const message =
      "two hosts have the same manager identity because a state directory was copied: the other host is the active member, so " +
      "this manager is stopping. Stop swarmd on this host, empty its state directory, and rejoin it";
    this.#options.log.error(message, { reason, address: this.#address });
    this.#options.copied();
  }

  #fail(error: Error): void {
    this.#settled.reject(error);
    this.#options.fatal(error);
  }
}
