// The manager's decision logic: its replica of the store and, while it is the leader, the components that turn services
// into running tasks. The shell supplies files, connections and timers; the simulator supplies simulated ones.
// Externally visible events are reported to the observer.
import type { RaftMember } from "@swarmkit/proto/types";
import type { ConfChangeType, RaftId } from "@swarmkit/raft";
import { bootstrap } from "../leader/bootstrap.ts";
import { type ComponentOptions, createComponents } from "../leader/components.ts";
import { LeaderLoop } from "../leader/leader-loop.ts";
import { assert } from "../lib/assert.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { earliest, type Millis } from "../lib/time.ts";
import type { ClusterMember } from "../model/cluster-member.ts";
import type { ClusterInit } from "../model/new-cluster.ts";
import type { EntryCodec, MembershipCodec } from "../replica/codec.ts";
import { electionTimeoutFactor } from "../replica/election-timeout.ts";
import type { Replica } from "../replica/replica.ts";
import type { AppliedEntry, ReplicaHost } from "../replica/replica-host.ts";
import { ReplicatedStore } from "../replica/replicated-store.ts";
import {
  type RoleEffect,
  type RoleEffects,
  RoleManager,
  type RoleWorld,
} from "../role-manager/role-manager.ts";
import type { DroppedUpdate } from "../store/batch-writer.ts";
import type { Component } from "../store/component.ts";
import type { Commit } from "../store/types.ts";

/** Receives a manager's lifecycle events. */
export interface ManagerObserver {
  /** This manager became the leader. The swarm's objects exist and can be modified. */
  leadTaken(): void;
  /** All components of this leadership term have started. */
  componentsStarted(components: readonly Component[]): void;
  leadLost(): void;
  /** Initialization was interrupted: there is no cluster object and no data from which to create one. */
  neverFounded(): void;
  /** Called for each commit, after the components have handled it. */
  committed(commit: Commit): void;
  leaderChanged(): void;
  membersChanged(): void;
  /** This manager was removed from the Raft group. */
  removed(): void;
  /** An update was dropped because it is too large for a Raft entry. */
  updateDropped(update: DroppedUpdate): void;
}

export interface ManagerCoreOptions extends ComponentOptions {
  readonly nodeId: string;
  readonly codec: EntryCodec & MembershipCodec;
  /** Returns the time of the event being handled. */
  readonly now: () => Millis;
  /** The data for initializing a new swarm. Undefined if this manager already belongs to one. */
  readonly clusterInit: ClusterInit | undefined;
  /** Whether the last message to a member was delivered. */
  readonly isReachable: (raftId: RaftId) => boolean;
  readonly observer: ManagerObserver;
}

export class ManagerCore implements ReplicaHost {
  readonly store: ReplicatedStore;
  readonly #options: ManagerCoreOptions;
  #replica: Replica | undefined;
  #loop: LeaderLoop | undefined;
  #roles: RoleManager | undefined;
  #lastChangeId = 0n;
  #hasKnownLeader = false;

  constructor(options: ManagerCoreOptions) {
    const { codec, now, observer } = options;
    this.#options = options;
    this.store = new ReplicatedStore({
      codec,
      firstRequestId: BigInt(Math.floor(now())) << 20n,
      updateDropped: (update) => observer.updateDropped(update),
    });
    this.store.onCommit((commit) => this.#handleCommit(commit));
  }

  /** Attaches the replica that this manager hosts. Must be called before the replica starts. */
  attach(replica: Replica): void {
    this.#replica = replica;
    this.store.attach(replica);
  }

  get replica(): Replica {
    assert(this.#replica !== undefined, "the replica must be attached first");
    return this.#replica;
  }

  /** Whether this manager is the leader and accepts writes. Its components may not have started yet. */
  get isLeading(): boolean {
    return this.#loop !== undefined;
  }

  /** The factor by which the election timeout is extended for the size of the swarm. */
  get timeoutFactor(): number {
    const view = this.store.view();
    return electionTimeoutFactor({ nodes: view.count("node"), tasks: view.count("task") });
  }

  /** Advances the Raft clock by one tick. */
  tickRaft(): void {
    this.replica.tick();
    this.store.tick();
  }

  /** Must be called when the time returned by nextDeadline() is reached. */
  tick(): void {
    const now = this.#options.now();
    this.#tickLoop(now);
    const isRolesDue = (this.#roles?.nextDeadline() ?? Infinity) <= now;
    if (isRolesDue) this.#runRoles((roles, world) => roles.tick(world));
  }

  /** A commit may move the deadline earlier. */
  nextDeadline(): Millis | undefined {
    const loopAt = this.store.isBehind ? undefined : this.#loop?.nextDeadline();
    return earliest([loopAt, this.#roles?.nextDeadline()]);
  }

  /** Called when a member becomes reachable or unreachable. */
  reachabilityChanged(): void {
    this.#runRoles((roles, world) => roles.membersChanged(world));
  }

  /**
   * Starts a leadership transfer to the most up-to-date reachable member. Returns false if there is none.
   * leaderChanged() is called when the transfer completes.
   */
  handOver(): boolean {
    const { raftId, leader } = this.replica;
    if (leader !== raftId) return false;
    const { progress, voters } = this.replica.status();
    const successor = progress
      .filter(({ id, isActive }) => id !== raftId && isActive && voters.includes(id))
      .filter(({ id }) => this.#options.isReachable(id))
      .reduce<(typeof progress)[number] | undefined>(
        (best, member) => (best === undefined || member.match > best.match ? member : best),
        undefined,
      );
    return successor !== undefined && this.replica.transferLeadership(successor.id).ok;
  }

  /**
   * Adds, updates or removes a Raft member, and calls `done` once the change is applied. For a removal, `done` waits
   * until the remaining members could recover from any crash without the removed one, so a manager that removes itself
   * can then stop.
   */
  changeMembership(
    change: {
      readonly type: ConfChangeType;
      readonly raftId: RaftId;
      readonly member?: RaftMember;
    },
    done: (outcome: Outcome<void>) => void,
  ): void {
    const { type, raftId, member } = change;
    const context =
      member === undefined ? new Uint8Array() : this.#options.codec.encodeMember(member);
    this.#lastChangeId += 1n;
    const id = String(BigInt(Math.floor(this.#options.now())) * 1000n + this.#lastChangeId);
    this.store.changeMembership({ id, type, nodeId: raftId, context }, (outcome) => {
      if (outcome.ok && type === "remove-node") this.#letLeaversGo(done);
      else done(outcome);
    });
  }

  /** Returns the members of the Raft group, as seen by this manager. */
  members(): readonly ClusterMember[] {
    const { leader, raftId: ownId } = this.replica;
    return this.replica.membership.members().map(({ raftId, nodeId, addr }: RaftMember) => {
      const isReachable = raftId === ownId || this.#options.isReachable(raftId);
      const reachability = isReachable ? "REACHABLE" : "UNREACHABLE";
      return { raftId, nodeId, addr, isLeader: raftId === leader, reachability } as const;
    });
  }

  applyEntry(entry: AppliedEntry): void {
    this.store.applyEntry(entry);
  }

  confChangeApplied(index: number): void {
    this.store.confChangeApplied(index);
  }

  checkSnapshot(store: Uint8Array): void {
    this.#options.codec.decodeStore(store);
  }

  restoreSnapshot(store: Uint8Array, index: number): void {
    this.store.restore(this.#options.codec.decodeStore(store), index);
  }

  leadershipChanged(isLeader: boolean): void {
    if (isLeader) this.#leadOnceFounded();
    else this.#loseLead();
  }

  leaderChanged(): void {
    const { leader, raftId } = this.replica;
    this.#hasKnownLeader ||= leader !== undefined && leader !== raftId;
    this.#options.observer.leaderChanged();
  }

  membersChanged(): void {
    this.#runRoles((roles, world) => roles.membersChanged(world));
    this.#options.observer.membersChanged();
  }

  removed(): void {
    this.#options.observer.removed();
  }

  readReady(context: Uint8Array): void {
    this.store.readReady(context);
  }

  /** Starts the components once the cluster object and this manager's node object exist. */
  #leadOnceFounded(): void {
    const { nodeId, clusterInit, ids, randomBytes, now, observer } = this.#options;
    this.store.write(
      now(),
      (transaction) => {
        const { ok } = bootstrap(transaction, { nodeId, clusterInit, ids, randomBytes });
        return ok ? succeed(undefined) : refuse("not-found", "no cluster object");
      },
      (outcome) => {
        if (outcome.ok) this.#lead();
        else if (outcome.code === "not-found") observer.neverFounded();
      },
    );
  }

  #lead(): void {
    const { now, observer } = this.#options;
    this.#loop = new LeaderLoop({
      batch: (at, run) => this.store.batch(at, run),
      components: createComponents(this.#options),
      now: now(),
      taskCount: this.store.view().count("task"),
      isFirstTerm: !this.#hasKnownLeader,
    });
    this.#hasKnownLeader = true;
    this.#roles = new RoleManager();
    this.#runRoles((roles, world) => roles.start(world));
    if (this.replica.membership.hasLeaving) this.#letLeaversGo(() => undefined);
    observer.leadTaken();
  }

  /**
   * Proposes a no-op membership change, because a removed member is notified of its removal only at the next change. If
   * leadership is lost first, the next leader proposes it.
   */
  #letLeaversGo(done: (outcome: Outcome<void>) => void): void {
    this.changeMembership({ type: "update-node", raftId: this.replica.raftId }, done);
  }

  #tickLoop(now: Millis): void {
    const loop = this.#loop;
    if (loop === undefined || this.store.isBehind) return;
    const hadBegun = loop.hasBegun;
    loop.tick(now);
    // The last component's writes may have revealed that leadership was lost.
    const hasBegun = !hadBegun && loop.hasBegun && this.#loop === loop;
    if (hasBegun) this.#options.observer.componentsStarted(loop.components);
  }

  /** Discards the components and their state. The next leadership term creates new ones. */
  #loseLead(): void {
    const wasLeading = this.isLeading;
    this.#loop?.stop();
    this.#loop = undefined;
    this.#roles = undefined;
    this.store.abandon();
    if (wasLeading) this.#options.observer.leadLost();
  }

  #handleCommit(commit: Commit): void {
    this.#loop?.handle(commit, this.#options.now());
    // Fast path: most commits affect only tasks.
    if (commit.events.some(({ table }) => table === "node")) {
      this.#runRoles((roles, world) => roles.handle(commit, world));
    }
    this.#options.observer.committed(commit);
  }

  /** Runs the role manager, if this manager is the leader, and performs its effects. */
  #runRoles(run: (roles: RoleManager, world: RoleWorld) => RoleEffects): void {
    const roles = this.#roles;
    if (roles === undefined) return;
    const now = this.#options.now();
    let effects: RoleEffects = [];
    this.store.batch(now, (store) => {
      effects = run(roles, { store, members: this.members(), now });
    });
    for (const effect of effects) this.#performRole(roles, effect);
  }

  #performRole(roles: RoleManager, effect: RoleEffect): void {
    if (effect.kind === "transfer-leadership") {
      if (!this.handOver()) roles.effectFailed(effect);
      return;
    }
    const change = { type: "remove-node", raftId: effect.raftId } as const;
    this.changeMembership(change, ({ ok }) => {
      if (!ok) roles.effectFailed(effect);
    });
  }
}
