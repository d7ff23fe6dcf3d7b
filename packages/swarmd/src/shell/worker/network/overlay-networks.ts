// The overlay networks that this node takes part in: managers tell who is there, the kernel is kept to it, and the engine's
// containers get their places.
import { join } from "node:path";
import type { EncryptionKey, Node, Task } from "@swarmkit/proto/types";
import {
  chosenDataPathOf,
  defaultPort,
  isEncrypted,
  type PathFault,
  type TakenPorts,
} from "@swarmkit/spec/overlay";
import type { Millis } from "../../../core/lib/time.ts";
import { planEncryption } from "../../../core/network/encryption.ts";
import { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { planIpsec } from "../../../core/network/ipsec.ts";
import { type MeshPlan, planMesh } from "../../../core/network/mesh.ts";
import { calledTasks } from "../../../core/network/mesh-callers.ts";
import {
  bare,
  chooseEngineRange,
  type NetworkPlan,
  withoutForeign,
} from "../../../core/network/network-plan.ts";
import { NetworkPlanner } from "../../../core/network/network-planner.ts";
import { choosePaths } from "../../../core/network/paths.ts";
import type { Clock } from "../../base/clock.ts";
import { descriptorsMax } from "../../base/descriptors.ts";
import { type Turn, takeTurn } from "../../base/host-turn.ts";
import type { Logger } from "../../base/log.ts";
import type { NetworkFacts } from "../../base/metrics/metrics.ts";
import { pause } from "../../base/pause.ts";
import type { SwarmGossip } from "../../gossip/swarm-gossip.ts";
import { type EndpointSource, ExecutorError, type HostNetworks } from "../executor/port.ts";
import { AttachedContainers } from "./attached-containers.ts";
import { ContainerPorts } from "./container-ports.ts";
import { SwarmDns } from "./dns/swarm-dns.ts";
import { DrainReports } from "./drain-reports.ts";
import { EndpointFeed } from "./endpoint-feed.ts";
import { driverName, EnginePlugin, pluginFolder } from "./engine-plugin.ts";
import { GossipFeed } from "./gossip-feed.ts";
import { HostEncryption } from "./host-encryption.ts";
import { hasKeptCallers } from "./host-rules.ts";
import { KernelNetworks } from "./kernel-networks.ts";
import { MeshTasks } from "./mesh-tasks.ts";
import { hasNetworks } from "./namespaces.ts";
import { findMissingPrograms } from "./needed-programs.ts";
import { type NetworkedEngine, registerDriver, repairEngine } from "./networked-engine.ts";
import { OwnFeed } from "./own-feed.ts";
import { PathProbes } from "./path-probes.ts";
import { probeKernel } from "./probe-kernel.ts";
import { ProblemReports } from "./problem-reports.ts";
import { PublishedPorts } from "./published-ports.ts";
import { noConntrack } from "./udp-flows.ts";

/** A task does not wait longer for its network: its manager may know a better node. */
const readyMsMax: Millis = 60_000;
const retryDelayMs: Millis = 1000;
/** The node's description waits so long for an engine that does not find the driver yet. */
const openingMsMax: Millis = 10_000;

export interface OverlayNetworksOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly engine: NetworkedEngine;
  /** Of Docker's nodes, if the swarm has some. */
  readonly gossip: SwarmGossip;
}

export class OverlayNetworks implements HostNetworks {
  readonly #options: OverlayNetworksOptions;
  readonly #map = new EndpointMap();
  readonly #planner = new NetworkPlanner();
  /** Addresses of tasks from before their containers are there until these have gone. */
  readonly #met = new Set<string>();
  readonly #dns: SwarmDns;
  readonly #paths: PathProbes;
  readonly #ports: PublishedPorts;
  readonly #kernel: KernelNetworks;
  readonly #feed: EndpointFeed;
  readonly #gossip: GossipFeed;
  readonly #own: OwnFeed;
  readonly #meshTasks: MeshTasks;
  readonly #drains: DrainReports;
  /** Containers on its networks that are no tasks of a service. */
  readonly attached: AttachedContainers;
  readonly problems: ProblemReports = new ProblemReports(() => this.#describe());
  readonly #closing = new AbortController();
  #nodeId = "";
  #plugin: EnginePlugin | undefined;
  readonly #encryption = new HostEncryption();
  #turn: Turn | undefined;
  /** This host can carry networks. */
  #isAble = false;
  /** A manager tells of them, or engines do; undefined before one has spoken. */
  #isWanted: boolean | undefined;
  #isTold = false;
  readonly #opened = Promise.withResolvers<void>();
  #hasEngines = false;
  /** What this host lacks. */
  #lack: string | undefined;
  /** This host can tell tasks who calls them through the mesh. */
  #canKeepCallers = false;
  /** And it does. */
  #takesCallers = false;
  #describe: () => void = () => undefined;

  constructor(options: OverlayNetworksOptions) {
    this.#options = options;
    const { clock, log } = options;
    const { engine } = options;
    this.attached = new AttachedContainers({ clock, engine, signal: this.#closing.signal });
    this.#dns = new SwarmDns({ clock, log, engine, map: this.#map, problems: this.problems });
    this.#paths = new PathProbes({
      clock,
      names: this.#dns.servers,
      paths: () => choosePaths(this.#map, this.#nodeId),
      mtuOf: (networkId) => this.#kernel.find(networkId)?.plan?.mtu,
      changed: () => this.#describe(),
    });
    this.#ports = new PublishedPorts({
      clock,
      log,
      descriptorsMax,
      changed: () => this.#describe(),
      problems: this.problems,
    });
    const isTold = (): void => {
      this.#isTold = true;
      this.#changed();
    };
    const changed = ({ hasEngines }: { readonly hasEngines: boolean }): void => {
      this.#own.stop();
      this.#set({ isWanted: true });
      this.#noteEngines(hasEngines);
      isTold();
    };
    const unserved = (): void => {
      this.#noteEngines(true);
      this.#own.start();
    };
    this.#feed = new EndpointFeed({ map: this.#map, clock, log, changed, unserved });
    this.#own = new OwnFeed({ map: this.#map, changed: isTold });
    this.#gossip = new GossipFeed({
      ...{ clock, gossip: options.gossip, map: this.#map },
      changed: () => this.#changed(),
      met: () => this.#set({ isWanted: true }),
    });
    this.#drains = new DrainReports(log);
    this.#kernel = new KernelNetworks({
      ...{ clock, log, names: this.#dns, ports: this.#ports },
      encryption: this.#encryption,
      problems: this.problems,
      wanted: () => ({
        plans: this.#whyNoEngines ? this.#plans().map(withoutForeign) : this.#plans(),
        encryption: planEncryption(this.#map, this.#nodeId),
        ipsec: this.#whyNoEngines ? undefined : planIpsec(this.#map, this.#nodeId),
        mesh: this.#planMesh(),
        drainingTaskIds: this.#map.drainingTaskIds(),
      }),
      done: ({ drainingTaskIds }) => this.#drains.tell(drainingTaskIds),
      meshDone: ({ callers }) => this.#set({ takesCallers: callers !== undefined }),
      checked: (absentAddresses) => {
        const isLost = (address: string): Promise<boolean> => this.#kernel.isAbsent(address);
        void repairEngine(options.engine, { addresses: absentAddresses, isLost }, log);
        void this.#dns.check();
        this.attached.checked(absentAddresses);
        this.#meshTasks.look();
      },
    });
    this.#meshTasks = new MeshTasks({
      log,
      problems: this.problems,
      readHostAddresses: () => options.engine.readHostAddresses(),
      plan: () => this.#planMesh(),
      changed: async () => {
        if (this.#isAble) await this.#kernel.catchUp();
      },
    });
    void this.#open().finally(() => this.#opened.resolve());
  }

  /** Whether tasks of overlay networks may come. */
  async isOffered(): Promise<boolean> {
    const waiting = new AbortController();
    const late = pause(this.#options.clock, openingMsMax, waiting.signal);
    await Promise.race([this.#opened.promise, late]);
    waiting.abort();
    return this.#isOffered;
  }

  get #isOffered(): boolean {
    return this.#isAble && this.#isWanted === true;
  }

  /** Why they may not; undefined while they may, or while that is not known yet. */
  get hindrance(): string | undefined {
    return this.#lack ?? this.#whyNoEngines;
  }

  /** Whether calls through the mesh may come here with the callers' own addresses. */
  get takesCallers(): boolean {
    return this.#isOffered && this.#takesCallers;
  }

  /** What keeps this node from encrypted networks in a swarm that has Docker's nodes. */
  get #whyNoEngines(): string | undefined {
    return this.#hasEngines && this.#isAble ? this.#encryption.hindrance : undefined;
  }

  /** With which others encrypt for this node; undefined where it cannot. */
  get tunnelKey(): string | undefined {
    return this.#encryption.publicKey;
  }

  /** Other nodes that this one does not reach. */
  get pathFaults(): ReadonlyMap<string, PathFault> {
    return this.#paths.faults;
  }

  /** Published ports that something else of this host has. */
  get takenPorts(): TakenPorts {
    return this.#ports.taken;
  }

  /** For whoever watches the node. */
  get facts(): NetworkFacts {
    return {
      networks: this.#plans().length,
      endpoints: this.#map.endpoints.size,
      failures: this.#kernel.failureCount,
      questions: this.#dns.questions,
      unreachedNodes: this.#paths.faults.size,
      takenPorts: this.#ports.taken.size,
    };
  }

  watch(listener: () => void): void {
    this.#describe = listener;
  }

  configure(node: Node): void {
    this.#nodeId = node.id;
    this.#map.dataPathPort = node.VXLANUDPPort || defaultPort;
    this.#map.chosenDataPath = chosenDataPathOf(node);
    this.#own.configure(node);
    this.#changed();
  }

  taskChanged(task: Task): void {
    this.#own.taskChanged(task);
  }

  taskGone(taskId: string): void {
    this.#own.taskGone(taskId);
    this.#dns.taskGone(taskId);
  }

  follow(source: EndpointSource, keys: readonly EncryptionKey[]): void {
    if (this.#encryption.setKeys(keys)) this.#changed();
    this.#drains.follow(source);
    this.attached.follow(source);
    this.#feed.follow(source);
  }

  sourceLost(): void {
    this.#drains.stop();
    this.attached.follow(undefined);
    this.#feed.stop();
  }

  async drained(taskId: string): Promise<void> {
    const byManagers = this.#own.isOn ? undefined : this.#drains.wait(taskId);
    await Promise.all([byManagers, this.#gossip.drained(taskId)]);
  }

  /** Resolves when the task with this address can join the network. Until then the node's own address there may change. */
  async ready(networkId: string, address: string, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const endAt = clock.now() + readyMsMax;
    while (!this.#kernel.find(networkId)?.plan?.localAddresses.includes(bare(address))) {
      signal.throwIfAborted();
      // Managers of Docker's do not know it, and may find another node for the task.
      const { options = {} } = this.#map.networks.get(networkId) ?? {};
      const hindrance = isEncrypted(options) ? this.#whyNoEngines : undefined;
      if (hindrance !== undefined) throw new ExecutorError("rejected", hindrance);
      if (clock.now() > endAt) {
        throw new ExecutorError("unavailable", this.#whyMissing(networkId));
      }
      const waiting = new AbortController();
      const given = AbortSignal.any([signal, waiting.signal]);
      await Promise.race([this.#kernel.nextRound(), pause(clock, retryDelayMs, given)]);
      waiting.abort();
    }
  }

  #whyMissing(networkId: string): string {
    const network = this.#map.networks.get(networkId);
    if (network === undefined) {
      return "this node has no address on the task's network: the network is full, or no manager has answered yet";
    }
    const { name } = network;
    const isPlanned = this.#plans().some(({ id }) => id === networkId);
    if (!isPlanned) {
      const remedy = "stop tasks on it, or use one with a larger subnet";
      return `network ${name} has no free address for this node: ${remedy}`;
    }
    const reason = this.#kernel.failures.get(name) ?? "the kernel takes long";
    return `network ${name} cannot be made on this node: ${reason}`;
  }

  /** The DNS server with which a task on this network has to be created; undefined where its queries are redirected. */
  nameServerOf(networkId: string): string | undefined {
    if (this.#dns.canRedirect) return undefined;
    const plan = this.#kernel.find(networkId)?.plan;
    const address = plan?.hasVersion4 === false ? plan.version6Address : plan?.address;
    return address && bare(address);
  }

  /** From where the engine chooses addresses for containers that are no tasks; undefined when anywhere. */
  engineRangeOf(networkId: string): string | undefined {
    const plan = this.#kernel.find(networkId)?.plan;
    return plan?.isAttachable ? chooseEngineRange(plan) : undefined;
  }

  /** Tells of a task of this node before it asks for names. */
  meet(task: Task): void {
    this.#dns.taskAdded(task);
    for (const { addresses } of task.networks) {
      for (const address of addresses) this.#met.add(bare(address));
    }
  }

  async leave(): Promise<void> {
    const { engine } = this.#options;
    // The engine asks the driver, which has to be there still; what is new to it goes at the second call.
    for (const _ of [1, 2]) await engine.removeUnused(driverName).catch(() => undefined);
    await this.#options.gossip.leave();
    await this.#close({ isUsed: false });
  }

  /** Networks stay as they are, so that tasks go on; without any, and without ports of others', they go. */
  async close(): Promise<void> {
    const isUsed =
      this.#planMesh()?.ports.length !== 0 ||
      this.#plans().some(({ localAddresses }) => localAddresses.length > 0);
    await this.#close({ isUsed });
  }

  async #close({ isUsed }: { readonly isUsed: boolean }): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort();
    this.#feed.stop();
    this.#gossip.stop();
    this.#kernel.stop();
    this.#paths.stop();
    this.#ports.close();
    await this.#dns.close({ isUsed });
    await this.#plugin?.close();
    if (this.#isAble && !isUsed) await this.#kernel.removeAll().catch(() => undefined);
    this.#turn?.end();
  }

  /** A host that cannot carry networks goes on without. */
  async #open(): Promise<void> {
    const { log } = this.#options;
    const { signal } = this.#closing;
    // A node that comes back without networks would lose its places in them, and with these the published ports.
    const hadNetworks = await hasNetworks();
    if (!hadNetworks) this.#opened.resolve();
    try {
      // First of all, because containers' queries are waiting.
      if (hadNetworks && process.getuid?.() === 0) {
        await this.#takeTurn(signal);
        signal.throwIfAborted();
        await this.#dns.resume();
      }
      const { whyNoCallers: reason } = await probeKernel();
      this.#canKeepCallers = reason === undefined;
      if (reason !== undefined) {
        log.warn("tasks see a node's address in place of their callers' through the mesh", {
          reason,
        });
      }
      if (this.#turn === undefined) await this.#takeTurn(signal);
      signal.throwIfAborted();
      // Other nodes go on to send such calls as they have begun.
      this.#takesCallers = hadNetworks && this.#canKeepCallers && (await hasKeptCallers());
      await this.#encryption.open(log);
      const ports = new ContainerPorts({
        ...{ clock: this.#options.clock, networks: this.#kernel },
        plans: () => this.#plans(),
        attached: this.attached,
        dns: this.#dns,
        isMet: (address) => this.#met.has(address),
        left: (address) => {
          this.#met.delete(address);
          this.#meshTasks.forget(address);
          this.attached.left(address);
        },
      });
      this.#plugin = await EnginePlugin.open(join(pluginFolder, `${driverName}.sock`), ports);
      if (this.#plugin === undefined) throw new Error("another swarmd of this host carries them");
      if (signal.aborted) await this.#plugin.close();
      await registerDriver(this.#options.engine, this.#options.clock, signal);
      await this.#dns.probe();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (!signal.aborted) log.info("this node carries no overlay networks", { reason });
      await this.#plugin?.close();
      await this.#dns.close({ isUsed: true });
      this.#turn?.end();
      this.#lack = reason;
      this.#describe();
      return;
    }
    if (signal.aborted) return;
    if (this.#canKeepCallers) await this.#meshTasks.readHost().catch(() => undefined);
    this.#set({ isAble: true, isWanted: this.#isWanted ?? hadNetworks });
    this.#changed();
    void this.#paths.start();
    const reason = await findMissingPrograms(["conntrack"]);
    if (reason !== undefined) {
      log.warn(noConntrack.why, { reason });
      this.problems.set("conntrack", noConntrack);
    }
  }

  /** One swarmd at a time carries the networks of a host. When it ends, another that is there goes on. */
  async #takeTurn(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    const taking = takeTurn("networks", signal);
    const isTaken = await Promise.race([
      taking.then(() => true),
      pause(clock, retryDelayMs, signal).then(() => false),
    ]);
    if (!isTaken && !signal.aborted) {
      const reason = "another swarmd of this host carries them";
      log.info("this node carries no overlay networks yet", { reason });
      this.#lack = reason;
      this.#opened.resolve();
      this.#describe();
    }
    this.#turn = await taking;
    this.#lack = undefined;
  }

  #plans(): readonly NetworkPlan[] {
    return this.#planner.plan(this.#map, this.#nodeId);
  }

  #noteEngines(hasEngines: boolean): void {
    if (hasEngines) this.#gossip.start();
    if (hasEngines !== this.#hasEngines) this.#describe();
    this.#hasEngines = hasEngines;
  }

  #planMesh(): MeshPlan | undefined {
    const ownTasks = this.#canKeepCallers ? this.#meshTasks.own : undefined;
    return planMesh(this.#map, { id: this.#nodeId, ownTasks });
  }

  /** What an earlier swarmd has left stays until a manager has said what there shall be. */
  #changed(): void {
    this.#gossip.update(this.#nodeId);
    if (!this.#isTold || (this.#own.isOn && !this.#gossip.isSettled)) return;
    if (this.#isAble || this.#dns.isResumed) this.#dns.changed(this.#nodeId, () => this.#plans());
    if (!this.#isAble) return;
    this.#kernel.changed();
    if (this.#canKeepCallers) this.#meshTasks.note(calledTasks(this.#map, this.#nodeId));
  }

  #set({
    isAble = this.#isAble,
    isWanted = this.#isWanted,
    takesCallers = this.#takesCallers,
  }): void {
    const before = [this.#isOffered, this.takesCallers];
    this.#isAble = isAble;
    this.#isWanted = isWanted;
    this.#takesCallers = takesCallers;
    if (before.join() !== [this.#isOffered, this.takesCallers].join()) this.#describe();
  }
}
