// A manager: its share of the replicated store, the services on both listeners, and, while it leads,
// the components that turn services into running tasks.
import type { ManagerObserver } from "../../core/manager/manager-core.ts";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { findCluster } from "../../core/store/find-cluster.ts";
import type { Commit } from "../../core/store/types.ts";
import type { ManagerFacts } from "../base/metrics/meter.ts";
import { schedulingDelays } from "../base/metrics/scheduling-delay.ts";
import { chooseOwnAddress } from "../base/own-address.ts";
import { lostLogError } from "../identity/state-dir/raft-state.ts";
import type { ManagerApi } from "./api/manager-api.ts";
import { assembleManager, type ManagerParts } from "./assemble-manager.ts";
import { assembleServices, createManagerApi } from "./assemble-services.ts";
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
   * Opens the log and serves. A founder leads by then; a manager that has served before resolves without
   * knowing who leads, so that all of them can start at once. Rejects with coded errors; also when it is
   * stopped meanwhile.
   */
  async start(): Promise<ManagerStart> {
    try {
      return await this.#start();
    } catch (error) {
      // What was about to listen when the stop came does so by now.
      if (this.#isStopped) this.#parts.listeners.close();
      throw error;
    }
  }

  async #start(): Promise<ManagerStart> {
    const { flags, log, meter } = this.#options;
    const { signal } = this.#stopping;
    const { core, keyKeeper, listeners, membership, raftLog } = this.#parts;
    const keys = await raftLog.loadKeys();
    const { host, port } = flags.listenRemoteApi;
    this.#address = chooseOwnAddress(flags, await listeners.bind(host, port));
    signal.throwIfAborted();
    const services = assembleServices(this.#options, this.#parts);
    this.#api = createManagerApi(services, this.#parts);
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
    if (joinedMembers !== undefined || !this.#options.mayBeUnfounded)
      this.#settled.resolve("serving");
    if ((await this.#settled.promise) === "never-founded") return "never-founded";
    // Whoever can connect finds the keys as locked as the swarm says.
    await keyKeeper.settled();
    signal.throwIfAborted();
    await listeners.serveLocally();
    signal.throwIfAborted();
    const shown = { remote: this.#address, control: flags.listenControlApi };
    log.info("this manager serves", shown);
    return "serving";
  }

  /** What its users may ask for, once it has started. */
  get api(): ManagerApi | undefined {
    return this.#api;
  }

  /** Grows while the log goes on; undefined while there is none that should. */
  get raftProgress(): number | undefined {
    return this.#isStopped ? undefined : this.#raft?.progress;
  }

  members(): readonly ClusterMember[] {
    return this.#parts.core.members();
  }

  /** Before a graceful shutdown: a write that is cut off leaves its client in doubt. */
  async drain(): Promise<void> {
    await this.#parts.listeners.drainLocal();
  }

  /** Hands leadership over, ends all sessions and closes the log; what is committed stays so. */
  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#stopping.abort(new Error("the manager was stopped while it started"));
    const {
      endpoints,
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
    // Who waits for the swarm to be founded goes on, and finds that it is over.
    this.#settled.resolve("serving");
    if (this.#transport !== undefined) await leaderTracker.handOver();
    timer.cancel();
    leaderServices.stop();
    watches.stop();
    endpoints.stop();
    membership.stop();
    listeners.closeLocal();
    leader.close();
    await raftLog.stop();
    await keyKeeper.stop();
    await this.#transport?.stop();
    secrets.close();
    listeners.close();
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
      copied: (reason) => this.#giveWay(reason),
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
      componentsStarted: () => this.#options.log.info("this manager leads"),
      leadLost: () => {
        this.#options.log.info("this manager leads no more");
        this.#parts.leaderServices.stop();
        this.#parts.timer.arm();
        this.#showLeader();
      },
      neverFounded: () => {
        this.#settled.resolve("never-founded");
        const { mayBeUnfounded, paths } = this.#options;
        if (!mayBeUnfounded) this.#fail(lostLogError(paths, "holds no swarm"));
      },
      committed: (commit) => this.#handleCommit(commit),
      leaderChanged: () => this.#showLeader(),
      membersChanged: () => {
        const members = this.#parts.core.replica.membership.members();
        this.#transport?.setMembers(members);
        // A founding that was cut short has nobody else in its log.
        if (members.length > 1) this.#settled.resolve("serving");
        this.#parts.leaderServices.managersChanged();
        // A member that has just joined hears of the leader before it learns its address.
        this.#showLeader();
      },
      removed: () => this.#leaveGroup(),
      updateDropped: (dropped) => {
        const message = "an update is too large for a Raft entry and was left out";
        this.#options.log.error(message, { ...dropped });
      },
    };
  }

  #showLeader(): void {
    this.#parts.leaderTracker.update();
    this.#parts.membership.correctAddress(this.#address);
  }

  #handleCommit(commit: Commit): void {
    this.#parts.cluster.look(findCluster(this.#parts.store.view()));
    this.#parts.watches.handle(commit);
    this.#parts.endpoints.handle(commit);
    this.#parts.engineHosts.handle(commit);
    if (!this.#parts.core.isLeading) return;
    this.#parts.leaderServices.handle(commit);
    for (const delayMs of schedulingDelays(commit)) {
      this.#options.meter.observe("dispatcher_scheduling_delay", delayMs);
    }
    this.#parts.timer.arm();
  }

  #facts(): ManagerFacts {
    const { isLeading, store } = this.#parts.core;
    const loads = [
      ...[store.load, this.#parts.leader.load, this.#parts.watches.load],
      ...(this.#transport === undefined ? [] : [this.#transport.load]),
      ...this.#parts.listeners.loads,
      ...(isLeading ? this.#parts.leaderServices.loads : []),
    ];
    return { view: store.view(), isLeading, loads };
  }

  #leaveGroup(): void {
    if (this.#isStopped) return;
    this.#options.log.warn("this manager was removed from the raft group");
    this.#options.removed();
  }

  /** Raft holds only as long as each member is there once. The state stays: it may be the only one left some day. */
  #giveWay(reason: string): void {
    if (this.#isStopped) return;
    const message =
      "two machines are one manager, as one has a copy of the other's state directory: the other one takes part, and " +
      "the manager on this one stops. Stop swarmd here, empty its state directory, and join it again";
    this.#options.log.error(message, { reason, address: this.#address });
    this.#options.copied();
  }

  #fail(error: Error): void {
    this.#settled.reject(error);
    this.#options.fatal(error);
  }
}
