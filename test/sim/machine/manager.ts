// A simulated manager: the real manager core with a simulated disk, clock and network.

import type { RaftMember } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  bootstrapLog,
  type MemoryStorage,
  type Message,
} from "../../../packages/raft/src/index.ts";
import { Allocator } from "../../../packages/swarmd/src/core/allocator/allocator.ts";
import {
  LeaseKeeper,
  type LeaseStore,
} from "../../../packages/swarmd/src/core/dispatcher/lease-keeper.ts";
import type { EndpointFollower } from "../../../packages/swarmd/src/core/endpoints/endpoint-follower.ts";
import type { IdSource } from "../../../packages/swarmd/src/core/lib/ids.ts";
import { ManagerCore } from "../../../packages/swarmd/src/core/manager/manager-core.ts";
import type { ClusterInit } from "../../../packages/swarmd/src/core/model/new-cluster.ts";
import {
  LogMachine,
  type LogMachineOptions,
} from "../../../packages/swarmd/src/core/replica/log-machine.ts";
import type { Replica, ReplicaOptions } from "../../../packages/swarmd/src/core/replica/replica.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { composeSnapshotData } from "../../../packages/swarmd/src/shell/manager/raft/snapshot/snapshot-data.ts";
import type { Checks } from "../check/checks.ts";
import { LocalClock } from "../engine/local-clock.ts";
import type { Endpoint, Network } from "../engine/network.ts";
import { Random } from "../engine/random.ts";
import { Violation, type World } from "../engine/world.ts";
import type { Authority } from "./authority.ts";
import { BlobHost } from "./blob-host.ts";
import type { Call, Reply } from "./calls.ts";
import type { Cloud } from "./cloud.ts";
import { codec } from "./codec.ts";
import { CopyHost, type RunningCopy } from "./copy-host.ts";
import { SimDisk } from "./disk.ts";
import { type AgentStream, DispatcherHost, type StreamMessage } from "./dispatcher-host.ts";
import { EndpointHost } from "./endpoint-host.ts";
import type { AnyJobHost } from "./job-host.ts";
import { createJobHosts } from "./job-hosts.ts";
import { LogHost } from "./log-host.ts";
import { PeerLinks } from "./peer-links.ts";
import { readRoot } from "./roots.ts";
import type { Storage } from "./storage.ts";
import { Timers } from "./timers.ts";
import { WatchedReplica } from "./watched-replica.ts";

export interface SimManagerOptions {
  readonly world: World;
  readonly network: Network;
  readonly checks: Checks;
  readonly storage: Storage;
  readonly authority: Authority;
  readonly cloud: Cloud;
  readonly seed: number;
  readonly address: number;
  readonly raftId: string;
  /** Undefined for a manager that joins. */
  readonly clusterInit: ClusterInit | undefined;
  readonly snapshotIntervalEntries: number;
  readonly keptEntries: number;
  readonly skewMs: number;
  readonly findManager: (raftId: string) => SimManager | undefined;
}

const tickMs = 100;
const electionTicks = 10;
const heartbeatTicks = 1;

export class SimManager implements Endpoint {
  readonly name: string;
  readonly nodeId: string;
  readonly address: number;
  readonly raftId: string;
  readonly options: SimManagerOptions;
  readonly clock: LocalClock;
  readonly random: Random;
  readonly disk: SimDisk;
  readonly timers: Timers;
  dispatcher: DispatcherHost;
  readonly leases: LeaseKeeper;
  readonly blobs: BlobHost;
  #jobs: readonly AnyJobHost[] = [];
  readonly #copies: CopyHost;
  #endpoints: EndpointHost;
  readonly links: PeerLinks;
  epoch = 0;
  pausedUntilMs = 0;
  isUp = false;
  /** The allocator of the current or most recent leadership, once it has started. */
  allocator: Allocator | undefined;
  /** Whether the manager has learned of its removal from the Raft group. It never restarts. */
  isRetired = false;
  #storage: MemoryStorage | undefined;
  #replica: Replica | undefined;
  #core: ManagerCore | undefined;
  #log: LogHost | undefined;
  #idCount = 0;

  constructor(options: SimManagerOptions) {
    this.options = options;
    this.address = options.address;
    this.raftId = options.raftId;
    this.name = `manager-${options.raftId}`;
    this.nodeId = this.name;
    this.random = new Random(options.seed, this.name);
    this.clock = new LocalClock(options.skewMs);
    this.timers = new Timers(options.world, this, this.clock);
    this.disk = this.createDisk(new Random(options.seed, `${this.name} disk`));
    this.dispatcher = new DispatcherHost(this);
    this.leases = this.createLeases({
      view: () => this.view(),
      batch: (run, done) => this.core.store.batch(this.now(), run, done),
      readFresh: (done) => this.core.store.readFresh(done),
    });
    this.blobs = new BlobHost(this);
    this.#endpoints = new EndpointHost(this);
    this.#copies = new CopyHost(this, new Random(options.seed, `${this.name} copies`));
    this.links = new PeerLinks(this);
  }

  get core(): ManagerCore {
    if (this.#core === undefined) throw new Error(`${this.name} is down`);
    return this.#core;
  }

  get replica(): Replica {
    if (this.#replica === undefined) throw new Error(`${this.name} is down`);
    return this.#replica;
  }

  /** The persisted log, as Raft reads it. */
  get storage(): MemoryStorage {
    if (this.#storage === undefined) throw new Error(`${this.name} is down`);
    return this.#storage;
  }

  /** This manager will never read entries up to this index again, even after a restart. */
  get forgottenIndex(): number {
    const { startIndex } = this.disk;
    return this.isUp ? Math.min(startIndex, this.storage.firstIndex() - 1) : startIndex;
  }

  /** Generates IDs that are unique across managers and restarts. */
  readonly ids: IdSource = () => {
    this.#idCount += 1;
    const tail = `${this.raftId}x${this.epoch}x${this.#idCount.toString(36)}`;
    return tail.padStart(25, "0");
  };

  /** Returns this manager's Raft member record. */
  member(): RaftMember {
    const { raftId, nodeId, name: addr } = this;
    return getCodec("RaftMember").create({ raftId, nodeId, addr });
  }

  now(): number {
    return this.timers.now();
  }

  view(): ReadView {
    return this.core.store.view();
  }

  // --- lifecycle

  start(): void {
    const { checks, clusterInit, keptEntries, snapshotIntervalEntries } = this.options;
    this.isUp = true;
    this.pausedUntilMs = 0;
    this.epoch += 1;
    if (clusterInit !== undefined && this.disk.isEmpty) this.#foundLog();
    const { storage, snapshot } = this.disk.recover();
    this.options.world.note(this.name, "starts", storage.lastIndex(), snapshot?.metadata.index);
    checks.sawStart(this, storage, snapshot);
    this.#storage = storage;
    this.dispatcher = new DispatcherHost(this);
    this.#jobs = createJobHosts(this);
    this.#endpoints = new EndpointHost(this);
    this.#core = this.createCore(clusterInit);
    this.#replica = this.createReplica({
      raftId: this.raftId,
      storage,
      snapshot,
      host: this.#core,
      codec,
      prng: this.random.next,
      electionTicks,
      heartbeatTicks,
      wake: () => undefined,
    });
    this.#core.attach(this.#replica);
    const machine = this.createMachine({
      replica: this.#replica,
      storage,
      snapshotIndex: snapshot?.metadata.index ?? 0,
      policy: () => ({ snapshotIntervalEntries, slowFollowerEntries: keptEntries }),
      isSnapshotUseful: () => false,
    });
    this.#log = new LogHost(this, machine);
    this.blobs.start();
    this.#replica.start();
    this.timers.arm("tick", this.now() + tickMs * this.random.next());
    this.#settle();
  }

  crash(kind: "killed" | "power"): void {
    if (!this.isUp) return;
    const lostCount = this.disk.crash(kind);
    this.options.world.note(this.name, `is gone (${kind})`, lostCount);
    this.#end();
  }

  /** Shuts down gracefully: pending requests get a response and all written records are kept. */
  stop(): void {
    if (!this.isUp) return;
    this.options.world.note(this.name, "stops");
    this.replica.stop();
    this.disk.flush();
    this.disk.crash("killed");
    this.#end();
  }

  /** Stops permanently after removal from the Raft group. */
  retire(): void {
    if (!this.isUp || this.isRetired) return;
    this.isRetired = true;
    this.options.world.note(this.name, "is no member any more");
    this.disk.crash("killed");
    this.#end();
  }

  /** Pauses until the given time, deferring incoming events. */
  pause(untilMs: number): void {
    this.pausedUntilMs = untilMs;
  }

  handle(kind: string, first: unknown, second: unknown): boolean {
    if (!this.isUp) return false;
    const isHandled = this.#dispatch(kind, first, second);
    if (isHandled) this.afterStep();
    return isHandled;
  }

  /** Runs an action as a step of this process, unless it exits first. */
  later(delayMs: number, label: string, action: () => void): void {
    this.options.world.post(delayMs, this, "later", label, action);
  }

  /** Processes pending work. Call it after invoking the core or replica directly. */
  afterStep(): void {
    if (this.isUp) this.#settle();
  }

  // --- methods that planted bugs override

  protected createDisk(random: Random): SimDisk {
    return new SimDisk(random);
  }

  protected createLeases(store: LeaseStore): LeaseKeeper {
    return new LeaseKeeper(store, () => this.now());
  }

  protected createReplica(options: ReplicaOptions): Replica {
    return new WatchedReplica(this, options);
  }

  protected createMachine(options: LogMachineOptions): LogMachine {
    return new LogMachine(options);
  }

  protected createCore(clusterInit: ClusterInit | undefined): ManagerCore {
    return new ManagerCore({
      nodeId: this.nodeId,
      codec,
      ids: this.ids,
      randomBytes: (length) => new Uint8Array(length),
      readRoot,
      findCertificateExpiry: () => undefined,
      now: () => this.now(),
      clusterInit,
      isReachable: (raftId) => this.links.isReachable(raftId),
      observer: {
        leadTaken: () => {
          this.allocator = undefined;
          this.options.world.note(this.name, "leads", this.replica.lastIndex());
          this.dispatcher.start();
          this.leases.start();
          for (const host of this.#jobs) host.start();
        },
        componentsStarted: (components) => {
          this.allocator = components.find((component) => component instanceof Allocator);
        },
        leadLost: () => {
          this.options.world.note(this.name, "leads no more");
          this.dispatcher.stop();
          this.leases.stop();
          for (const host of this.#jobs) host.stop();
          this.#copies.stop();
        },
        neverFounded: () => {
          throw new Violation("clusterInit", `${this.name} leads a log without a cluster object`);
        },
        committed: (commit) => {
          this.options.checks.sawCommit(this, commit);
          this.dispatcher.handle(commit);
          this.leases.handle(commit);
          for (const host of this.#jobs) host.handle(commit);
          this.blobs.handle(commit);
          this.#copies.handle(commit);
          this.#endpoints.handle(commit);
        },
        leaderChanged: () => undefined,
        membersChanged: () => undefined,
        removed: () => this.options.world.post(0, this, "removed"),
        updateDropped: () => undefined,
      },
    });
  }

  /** Captures the current state and returns a function that encodes it. */
  captureSnapshot(): () => Uint8Array {
    const { core, replica } = this;
    const store = core.store.save();
    const membership = codec.encodeMembership(replica.membership.toSnapshot());
    return () =>
      composeSnapshotData({ membership, store: getCodec("StoreSnapshot").encode(store) });
  }

  protected step(message: Message): void {
    const flaw = this.replica.step(message);
    if (flaw !== undefined)
      throw new Violation("snapshot", `${this.name} cannot read one: ${flaw}`);
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      this.options.checks.sawSent(this, message);
      this.links.send(message);
    }
  }

  /** Starts an fsync and posts a `kind` event when it completes. */
  sync(kind: string, first: unknown): void {
    const { nowMs } = this.options.world;
    const { doneAtMs, position } = this.disk.beginSync(nowMs);
    this.options.world.post(doneAtMs - nowMs, this, kind, first, position);
  }

  // --- calls and streams

  sendOnStream(stream: AgentStream, message: StreamMessage): void {
    if (stream.isOver) return;
    const { network, world } = this.options;
    const arrivalMs = network.streamArrival(this, stream.agent, stream.lastArrivalMs);
    if (arrivalMs === undefined) {
      this.#breakStream(stream);
      return;
    }
    stream.lastArrivalMs = arrivalMs;
    world.postAny(arrivalMs - world.nowMs, stream.agent, "stream", stream, message);
  }

  /** Each side detects the broken stream independently, after a random delay. */
  #breakStream(stream: AgentStream): void {
    const { world } = this.options;
    stream.isOver = true;
    world.post(this.random.between(500, 8000), this, "stream-closed", stream);
    world.postAny(this.random.between(500, 8000), stream.agent, "stream", stream, undefined);
  }

  #closeStream(stream: AgentStream): void {
    if (stream.kind === "endpoints") this.#endpoints.close(stream);
    else this.dispatcher.closeStream(stream);
  }

  #takeCall(call: Call): void {
    const { replica } = this;
    const { leader } = replica;
    if (!replica.isLeader && call.via === undefined && leader !== undefined) {
      const target = this.options.findManager(leader);
      if (target !== undefined && target !== this) {
        this.options.network.deliver(this, target, "call", { ...call, via: this });
        return;
      }
    }
    const { epoch } = this;
    call.perform(this, (answer) => {
      if (this.epoch !== epoch) return;
      this.#reply({ call, answer });
    });
  }

  #reply(reply: Reply): void {
    const { call } = reply;
    if (call.via !== undefined && call.via !== this) {
      this.options.network.deliver(this, call.via, "reply", reply);
    } else this.options.network.deliver(this, call.caller, "reply", reply);
  }

  // --- events

  #dispatch(kind: string, first: unknown, second: unknown): boolean {
    switch (kind) {
      case "timer":
        return this.#onTimer(first, second);
      case "raft":
        return this.links.receive(first as Message, second, (message) => this.step(message));
      case "call":
        this.#takeCall(first as Call);
        return true;
      case "reply":
        this.#reply(first as Reply);
        return true;
      case "stream-closed":
        this.#closeStream(first as AgentStream);
        return true;
      case "follow-endpoints":
        this.#endpoints.open(first as AgentStream, second as number);
        return true;
      case "endpoints-changed":
        this.#endpoints.tell(first as EndpointFollower);
        return true;
      case "later":
        (second as () => void)();
        return true;
      case "copy-finished":
        return this.#copies.finish(first as RunningCopy);
      case "removed":
        this.retire();
        return true;
      default:
        return (
          this.#log?.handle(kind, first, second) === true || this.links.handle(kind, first, second)
        );
    }
  }

  #onTimer(name: unknown, armed: unknown): boolean {
    if (!this.timers.take(name, armed)) return false;
    if (name === "tick") {
      this.timers.arm("tick", this.now() + tickMs);
      this.core.tickRaft();
      this.#log?.tick();
    } else if (name === "core") this.core.tick();
    else if (name === "dispatcher") this.dispatcher.tick();
    else if (name === "leases") this.leases.tick();
    else if (name === "blobs") this.blobs.tick();
    else this.#jobs.find((host) => host.name === name)?.tick();
    return true;
  }

  /** Returns whether the fsync succeeded. A failure crashes the process. */
  isSynced(position: unknown): boolean {
    if (this.disk.synced(position as number)) return true;
    this.options.world.note(this.name, "cannot write to its disk");
    this.crash("killed");
    return false;
  }

  /** Processes all pending work, then arms the timers. */
  #settle(): void {
    this.#log?.settle();
    if (!this.isUp) return;
    this.timers.arm("core", this.core.nextDeadline());
    this.timers.arm("dispatcher", this.dispatcher.nextDeadline());
    for (const host of this.#jobs) this.timers.arm(host.name, host.nextDeadline());
    this.timers.arm("leases", this.leases.nextDeadline());
    this.timers.arm("blobs", this.blobs.nextDeadline());
  }

  /** Bootstraps a new Raft group with an entry that adds this manager as its first member. */
  #foundLog(): void {
    const context = codec.encodeMember(this.member());
    const change = { id: "0", type: "add-node", nodeId: this.raftId, context } as const;
    const { entries, hardState } = bootstrapLog([codec.encodeConfChange(change)]);
    this.disk.append(entries, hardState);
    this.disk.synced(this.disk.beginSync(0).position);
  }

  #end(): void {
    this.isUp = false;
    this.epoch += 1;
    this.timers.clear();
    this.links.clear();
    this.leases.stop();
    this.#log = undefined;
  }
}
