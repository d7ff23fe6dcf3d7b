// This node's overlay networks. Receives endpoints from the managers, reconciles the kernel with them, and connects the
// engine's containers.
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
import { bare } from "../../../core/network/addresses.ts";
import { planEncryption } from "../../../core/network/encryption.ts";
import { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { planIpsec } from "../../../core/network/ipsec.ts";
import { type MeshPlan, planMesh } from "../../../core/network/mesh.ts";
import { calledTasks } from "../../../core/network/mesh-callers.ts";
import {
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

/** How long a task waits for its network. After that, the manager may find a better node. */
const readyMsMax: Millis = 60_000;
const retryDelayMs: Millis = 1000;
/** How long the node description waits for the engine to find the network driver. */
const openingMsMax: Millis = 10_000;

export interface OverlayNetworksOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly engine: NetworkedEngine;
  /** The gossip with Docker Engine nodes, if the swarm has any. */
  readonly gossip: SwarmGossip;
}

export class OverlayNetworks implements HostNetworks {
  readonly #options: OverlayNetworksOptions;
  readonly #map = new EndpointMap();
  readonly #planner = new NetworkPlanner();
  /** The addresses of local tasks, from before their containers are created until they are removed. */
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
  /** Standalone containers on this node's networks. */
  readonly attached: AttachedContainers;
  readonly problems: ProblemReports = new ProblemReports(() => this.#describe());
  readonly #closing = new AbortController();
  #nodeId = "";
  #plugin: EnginePlugin | undefined;
  readonly #encryption = new HostEncryption();
  #turn: Turn | undefined;
  /** Whether this host supports overlay networks. */
  #isAble = false;
  /** Whether a manager or a Docker Engine node provides endpoints. Undefined until that is known. */
  #isWanted: boolean | undefined;
  #isTold = false;
  readonly #opened = Promise.withResolvers<void>();
  #hasEngines = false;
  /** The reason why this host does not support overlay networks. */
  #lack: string | undefined;
  /** Whether this host can preserve source IPs in the routing mesh. */
  #canKeepCallers = false;
  /** Whether it currently preserves them. */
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
      clock,
      gossip: options.gossip,
      map: this.#map,
      changed: () => this.#changed(),
      met: () => this.#set({ isWanted: true }),
    });
    this.#drains = new DrainReports(log);
    this.#kernel = new KernelNetworks({
      clock,
      log,
      names: this.#dns,
      ports: this.#ports,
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

  /** Whether this node accepts tasks with overlay networks. */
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

  /** The reason why overlay networks are unavailable, or undefined if they are available or still starting. */
  get hindrance(): string | undefined {
    return this.#lack ?? this.#whyNoEngines;
  }

  /** Whether other nodes may forward routing mesh traffic to this node with the client's source IP. */
  get takesCallers(): boolean {
    return this.#isOffered && this.#takesCallers;
  }

  /** The reason why this node cannot share encrypted networks with the swarm's Docker Engine nodes. */
  get #whyNoEngines(): string | undefined {
    return this.#hasEngines && this.#isAble ? this.#encryption.hindrance : undefined;
  }

  /** This node's WireGuard public key, or undefined if WireGuard is unavailable. */
  get tunnelKey(): string | undefined {
    return this.#encryption.publicKey;
  }

  /** The nodes that this node cannot reach. */
  get pathFaults(): ReadonlyMap<string, PathFault> {
    return this.#paths.faults;
  }

  /** Published ports that are in use by other programs on this host. */
  get takenPorts(): TakenPorts {
    return this.#ports.taken;
  }

  /** Counters for monitoring. */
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

  /**
   * Resolves when the task with this address can join the network. Until then, the node's own address in it may change.
   */
  async ready(networkId: string, address: string, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const endAt = clock.now() + readyMsMax;
    while (!this.#kernel.find(networkId)?.plan?.localAddresses.includes(bare(address))) {
      signal.throwIfAborted();
      // Docker Engine managers do not know about this limitation. Rejecting the task lets them try another node.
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
    const reason = this.#kernel.failures.get(name) ?? "configuring the kernel is taking too long";
    return `cannot set up network ${name} on this node: ${reason}`;
  }

  /** Returns the DNS server to configure for a task on this network, or undefined if its queries are redirected. */
  nameServerOf(networkId: string): string | undefined {
    if (this.#dns.canRedirect) return undefined;
    const plan = this.#kernel.find(networkId)?.plan;
    const address = plan?.hasVersion4 === false ? plan.version6Address : plan?.address;
    return address && bare(address);
  }

  /**
   * Returns the range from which the engine allocates addresses for standalone containers, or undefined for the whole
   * subnet.
   */
  engineRangeOf(networkId: string): string | undefined {
    const plan = this.#kernel.find(networkId)?.plan;
    return plan?.isAttachable ? chooseEngineRange(plan) : undefined;
  }

  /** Registers a local task before its container starts. */
  meet(task: Task): void {
    this.#dns.taskAdded(task);
    for (const { addresses } of task.networks) {
      for (const address of addresses) this.#met.add(bare(address));
    }
  }

  async leave(): Promise<void> {
    const { engine } = this.#options;
    // Run this while the driver is still available to the engine. A network is removed only on the second call.
    for (const _ of [1, 2]) await engine.removeUnused(driverName).catch(() => undefined);
    await this.#options.gossip.leave();
    await this.#close({ isUsed: false });
  }

  /**
   * Leaves the networks in place so that tasks keep working. Removes them if there are no tasks and no published ports.
   */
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

  /** Sets up overlay networking. If the host does not support it, the node runs without it. */
  async #open(): Promise<void> {
    const { log } = this.#options;
    const { signal } = this.#closing;
    // After a restart, delay the description. Reporting no overlay support would release the node's endpoints and
    // interrupt its published ports.
    const hadNetworks = await hasNetworks();
    if (!hadNetworks) this.#opened.resolve();
    try {
      // Resume DNS first, because queries from containers are being held.
      if (hadNetworks && process.getuid?.() === 0) {
        await this.#takeTurn(signal);
        signal.throwIfAborted();
        await this.#dns.resume();
      }
      const { whyNoCallers: reason } = await probeKernel();
      this.#canKeepCallers = reason === undefined;
      if (reason !== undefined) {
        log.warn(
          "cannot preserve client source IPs in the routing mesh; tasks see a node's address instead",
          {
            reason,
          },
        );
      }
      if (this.#turn === undefined) await this.#takeTurn(signal);
      signal.throwIfAborted();
      // Other nodes are still forwarding traffic with preserved source IPs.
      this.#takesCallers = hadNetworks && this.#canKeepCallers && (await hasKeptCallers());
      await this.#encryption.open(log);
      const ports = new ContainerPorts({
        clock: this.#options.clock,
        networks: this.#kernel,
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
      if (this.#plugin === undefined)
        throw new Error("another swarmd on this host manages overlay networks");
      if (signal.aborted) await this.#plugin.close();
      await registerDriver(this.#options.engine, this.#options.clock, signal);
      await this.#dns.probe();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      if (!signal.aborted) log.info("overlay networks are unavailable on this node", { reason });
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

  /**
   * Acquires the host's network lock. Only one swarmd manages a host's networks, and another takes over when it exits.
   */
  async #takeTurn(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    const taking = takeTurn("networks", signal);
    const isTaken = await Promise.race([
      taking.then(() => true),
      pause(clock, retryDelayMs, signal).then(() => false),
    ]);
    if (!isTaken && !signal.aborted) {
      const reason = "another swarmd on this host manages overlay networks";
      log.info("overlay networks are not available on this node yet", { reason });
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

  /** The kernel state from a previous swarmd process is left alone until the endpoint map is complete. */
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
