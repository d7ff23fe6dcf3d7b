// This node's overlay networks. Receives endpoints from the managers, reconciles the kernel with them, and connects the
// engine's containers.

import type { EncryptionKey, Node, Task } from "@swarmkit/proto/types";
import type { HostFault } from "@swarmkit/spec/fitness";
import type { PathFault, TakenPorts } from "@swarmkit/spec/overlay";
import type { Millis } from "../../../core/lib/time.ts";
import { bare } from "../../../core/network/addresses.ts";
import { planEncryption } from "../../../core/network/encryption.ts";
import { planIpsec } from "../../../core/network/ipsec.ts";
import { type MeshPlan, planMesh } from "../../../core/network/mesh.ts";
import { meshBackendIds } from "../../../core/network/mesh-source-ip.ts";
import { chooseEngineRange, withoutForeign } from "../../../core/network/network-plan.ts";
import type { Clock } from "../../base/clock.ts";
import { descriptorsMax } from "../../base/descriptors.ts";
import type { Logger } from "../../base/log.ts";
import type { NetworkFacts } from "../../base/metrics/metrics.ts";
import { waitAtMost } from "../../base/pause.ts";
import type { SwarmGossip } from "../../gossip/swarm-gossip.ts";
import type { EndpointSource, HostNetworks } from "../executor/port.ts";
import { AttachedContainers } from "./attached-containers.ts";
import { ContainerPorts } from "./container-ports.ts";
import { SwarmDns } from "./dns/swarm-dns.ts";
import { HostEncryption } from "./encryption/host-encryption.ts";
import { EngineFirewall } from "./engine-firewall.ts";
import { driverName } from "./engine-plugin.ts";
import { NodeGateway } from "./gateway/node-gateway.ts";
import { HostSetup } from "./host-setup.ts";
import { KernelNetworks } from "./kernel-networks.ts";
import { MeshTasks } from "./mesh/mesh-tasks.ts";
import { PublishedPorts } from "./mesh/published-ports.ts";
import { findMissingPrograms } from "./needed-programs.ts";
import { isNetAdmin } from "./net-admin.ts";
import { type NetworkedEngine, repairEngine } from "./networked-engine.ts";
import { NodeEndpoints } from "./node-endpoints.ts";
import { DataPathWatch } from "./paths/data-path-watch.ts";
import { createPeerProbes } from "./paths/peer-probes.ts";
import { ProblemReports } from "./problem-reports.ts";
import { removeFilterBeforeDowngrade } from "./sender-filter.ts";
import { noConntrack } from "./stale-flows.ts";
import { type NetworkStage, waitForNetwork } from "./wait-for-network.ts";

/** How long the node description waits for the engine to find the network driver. */
const openingMsMax: Millis = 10_000;
/** How long the rest of swarmd's startup waits for DNS. Most clients have given up by then. */
const resumeMsMax: Millis = 5000;

export interface OverlayNetworksOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly engine: NetworkedEngine;
  /** The gossip with Docker Engine nodes, if the swarm has any. */
  readonly gossip: SwarmGossip;
}

export class OverlayNetworks implements HostNetworks {
  readonly #options: OverlayNetworksOptions;
  /** The addresses of local tasks, from before their containers are created until they are removed. */
  readonly #met = new Map<string, { readonly isConfined: boolean }>();
  /** Tasks that reserve addresses for standalone containers, which can leave and join any number of times. */
  readonly #reservations = new Set<Task>();
  readonly #endpoints: NodeEndpoints;
  readonly #host: HostSetup;
  readonly #dns: SwarmDns;
  readonly #dataPath: DataPathWatch;
  readonly #firewall: EngineFirewall;
  readonly #ports: PublishedPorts;
  #containerPorts: ContainerPorts | undefined;
  readonly #kernel: KernelNetworks;
  readonly #meshTasks: MeshTasks;
  /** Standalone containers on this node's networks. */
  readonly attached: AttachedContainers;
  readonly gateway: NodeGateway;
  isRouting: boolean | undefined;
  readonly problems: ProblemReports = new ProblemReports(() => this.#describe());
  readonly #closing = new AbortController();
  readonly #encryption: HostEncryption;
  /** Whether this host supports overlay networks. */
  #isAble = false;
  /** Whether a manager or a Docker Engine node provides endpoints. Undefined until that is known. */
  #isWanted: boolean | undefined;
  readonly #opened = Promise.withResolvers<void>();
  /** Whether the routing mesh currently preserves source IPs. */
  #preservesSourceIps = false;
  #isWorker = false;
  #hasSession = false;
  #describe: () => void = () => undefined;

  constructor(options: OverlayNetworksOptions) {
    this.#options = options;
    const { clock, engine, gossip, log } = options;
    const { signal } = this.#closing;
    this.#endpoints = new NodeEndpoints({
      clock,
      log,
      gossip,
      send: (...datagram) => this.#kernel.sendToPeer(...datagram),
      changed: () => this.#mapChanged(),
      served: () => this.#set({ isWanted: true }),
      enginesChanged: () => this.#describe(),
    });
    const { map } = this.#endpoints;
    this.attached = new AttachedContainers({ clock, engine, signal });
    this.#dns = new SwarmDns({ clock, log, engine, map, problems: this.problems });
    this.#firewall = new EngineFirewall({ clock, log, signal, engine, problems: this.problems });
    this.#ports = new PublishedPorts({
      clock,
      log,
      descriptorsMax,
      changed: () => this.#describe(),
      problems: this.problems,
    });
    this.#encryption = new HostEncryption({ clock, log, changed: () => this.#kernel.changed() });
    this.#kernel = this.#createKernel();
    this.gateway = this.#createGateway();
    this.#dataPath = new DataPathWatch({
      clock,
      log,
      probes: createPeerProbes(this.#dns.servers, this.#kernel, clock, signal),
      endpoints: this.#endpoints,
      rerouted: () => this.#endpoints.refresh(),
      hasRemoteManager: () => this.#isWorker && this.#hasSession,
      changed: () => this.#describe(),
    });
    this.#dns.servers.onEcho = (pathId) => this.#dataPath.hear(pathId);
    this.#dns.servers.onReport = (message) => this.#endpoints.deadTasks.hear(message);
    this.#meshTasks = new MeshTasks({
      log,
      problems: this.problems,
      readHostAddresses: () => engine.readHostAddresses(),
      plan: () => this.#planMesh(),
      changed: async () => {
        if (this.#isAble) await this.#kernel.catchUp();
      },
    });
    this.#host = new HostSetup({
      clock,
      log,
      engine,
      signal,
      dns: this.#dns,
      encryption: this.#encryption,
      problems: this.problems,
      unblocked: () => this.#opened.resolve(),
      changed: () => this.#describe(),
    });
    void this.#open().finally(() => this.#opened.resolve());
  }

  /** Whether this node accepts tasks with overlay networks. */
  async isOffered(): Promise<boolean> {
    await waitAtMost(this.#options.clock, openingMsMax, this.#opened.promise);
    return this.#isOffered;
  }

  async namesResumed(): Promise<void> {
    await waitAtMost(this.#options.clock, resumeMsMax, this.#host.namesResumed);
  }

  get #isOffered(): boolean {
    return this.#isAble && this.#isWanted === true;
  }

  /** The reason why overlay networks are unavailable, or undefined if they are available or still starting. */
  get unavailableReason(): string | undefined {
    return this.#host.unavailableReason ?? this.#whyNoEngines;
  }

  /** Whether other nodes may forward routing mesh traffic to this node with the client's source IP. */
  get preservesSourceIps(): boolean {
    return this.#isOffered && this.#preservesSourceIps;
  }

  /** The reason why this node cannot share encrypted networks with the swarm's Docker Engine nodes. */
  get #whyNoEngines(): string | undefined {
    return this.#endpoints.hasEngines && this.#isAble
      ? this.#encryption.unavailableReason
      : undefined;
  }

  /** This node's WireGuard public key, or undefined if WireGuard is unavailable. */
  get tunnelKey(): string | undefined {
    return this.#encryption.publicKey;
  }

  get plaintextAddress(): string | undefined {
    const { map, nodeId } = this.#endpoints;
    const shared = this.#endpoints
      .plans()
      .find((plan) => !plan.isEncrypted && plan.peers.length > 0);
    return shared && map.endpointsOf(shared.id).find((own) => own.nodeId === nodeId)?.nodeAddress;
  }

  /** The nodes that this node cannot reach. */
  get pathFaults(): ReadonlyMap<string, PathFault> {
    return this.#dataPath.pathFaults;
  }

  get hostFaults(): readonly HostFault[] {
    return [...this.#firewall.faults, ...this.#dataPath.faults];
  }

  /** Published ports that are in use by other programs on this host. */
  get takenPorts(): TakenPorts {
    return this.#ports.taken;
  }

  get silentNodes(): number {
    return this.#dataPath.silentNodes;
  }

  /** Counters for monitoring. */
  get facts(): NetworkFacts {
    return {
      networks: this.#endpoints.plans().length,
      endpoints: this.#endpoints.map.endpoints.size,
      failures: this.#kernel.failureCount,
      questions: this.#dns.questions,
      unreachedNodes: this.#dataPath.pathFaults.size,
      takenPorts: this.#ports.taken.size,
    };
  }

  watch(listener: () => void): void {
    this.#describe = listener;
  }

  configure(node: Node): void {
    this.#isWorker = node.role === "WORKER";
    this.#endpoints.configure(node);
  }

  taskChanged(task: Task): void {
    this.#endpoints.taskChanged(task);
    this.gateway.taskChanged(task);
    if (this.#isAble && this.#host.canPreserveSourceIps) this.#meshTasks.taskChanged(task);
  }

  taskGone(taskId: string): void {
    this.#endpoints.taskGone(taskId);
    this.#dns.taskGone(taskId);
    this.#meshTasks.taskGone(taskId);
    this.gateway.taskGone(taskId);
  }

  follow(source: EndpointSource, keys: readonly EncryptionKey[]): void {
    if (this.#encryption.setKeys(keys)) this.#endpoints.refresh();
    this.#hasSession = true;
    this.attached.follow(source);
    this.#endpoints.follow(source, keys);
    this.gateway.follow(source);
  }

  sourceLost(): void {
    this.#hasSession = false;
    this.attached.follow(undefined);
    this.#endpoints.sourceLost();
    this.gateway.follow(undefined);
  }

  async drained(taskId: string): Promise<void> {
    await this.#endpoints.drained(taskId);
  }

  /**
   * Resolves when the network includes the task with this address. Until then, the node's own address in it may change.
   */
  async ready(
    networkId: string,
    address: string | undefined,
    stage: NetworkStage,
    signal: AbortSignal,
  ): Promise<void> {
    await waitForNetwork(networkId, address, {
      stage,
      clock: this.#options.clock,
      signal,
      endpoints: this.#endpoints,
      kernel: this.#kernel,
      whyNoIpsec: () => this.#whyNoEngines,
    });
  }

  /** Returns the DNS server to configure for a task on this network, or undefined if its queries are redirected. */
  nameServerOf(networkId: string): string | undefined {
    if (this.#dns.canRedirect) return undefined;
    const plan = this.#endpoints.plans().find(({ id }) => id === networkId);
    const address = plan?.hasVersion4 === false ? plan.version6Address : plan?.address;
    return address && bare(address);
  }

  /**
   * Returns the range from which the engine allocates addresses for standalone containers, or undefined for the whole
   * subnet.
   */
  engineRangeOf(networkId: string): string | undefined {
    const plan = this.#endpoints.plans().find(({ id }) => id === networkId);
    return plan?.isAttachable ? chooseEngineRange(plan) : undefined;
  }

  /** Registers a local task before its container starts. */
  meet(task: Task): void {
    this.#dns.taskAdded(task);
    this.#meshTasks.taskAdded(task);
    for (const address of task.networks.flatMap(({ addresses }) => addresses.map(bare))) {
      // A replica's tasks can share an address.
      const isConfined = !isNetAdmin(task) && this.#met.get(address)?.isConfined !== false;
      this.#met.set(address, { isConfined });
    }
  }

  /** Lets a standalone container use the task's address until the returned function is called. */
  reserve(task: Task): () => void {
    this.#reservations.add(task);
    return () => this.#reservations.delete(task);
  }

  #isReserved(address: string): boolean {
    const places = [...this.#reservations].flatMap(({ networks }) => networks);
    return places.some(({ addresses }) => addresses.map(bare).includes(address));
  }

  /** A standalone container's privileges are unknown. */
  #isConfined(address: string): boolean {
    return this.#met.get(address)?.isConfined === true && !this.#isReserved(address);
  }

  async leave(): Promise<void> {
    const { engine } = this.#options;
    // Run this while the driver is still available to the engine. A network is removed only on the second call.
    for (const _ of [1, 2]) await engine.removeUnused(driverName).catch(() => undefined);
    await this.#options.gossip.leave();
    await this.#close({ isUsed: false });
    if (this.#isAble) this.#firewall.forget();
  }

  /**
   * Leaves the networks in place so that tasks keep working. Removes them if there are no tasks and no published ports.
   */
  async close(): Promise<void> {
    const isUsed =
      this.#planMesh()?.ports.length !== 0 ||
      this.#endpoints.plans().some(({ localAddresses }) => localAddresses.length > 0);
    await this.#close({ isUsed });
  }

  async #close({ isUsed }: { readonly isUsed: boolean }): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort();
    this.#endpoints.stop();
    this.#kernel.stop();
    this.#encryption.stop();
    this.gateway.close();
    this.#ports.close();
    await this.#dns.close({ isUsed });
    await this.#host.closeDriver();
    if (this.#isAble)
      await (isUsed ? removeFilterBeforeDowngrade() : this.#kernel.removeAll()).catch(
        () => undefined,
      );
    this.#host.unlock();
  }

  #createGateway(): NodeGateway {
    return new NodeGateway({
      ...this.#options,
      map: this.#endpoints.map,
      findNetwork: (networkId) => this.#kernel.find(networkId),
      sandboxOf: (address) => this.#dns.sandboxOf(address),
      reportDrained: (taskIds) => this.#endpoints.reportDrained(taskIds),
    });
  }

  #createKernel(): KernelNetworks {
    const { clock, engine, log } = this.#options;
    const { map } = this.#endpoints;
    return new KernelNetworks({
      clock,
      log,
      names: this.#dns,
      ports: this.#ports,
      encryption: this.#encryption,
      problems: this.problems,
      checkFirewall: (revision) => void this.#firewall.check(revision),
      isNeeded: (iface) => this.#containerPorts?.isNeeded(iface) ?? false,
      wanted: () => ({
        // Gossip remembers a Docker Engine node for a while after the managers have removed it.
        plans: this.#encryption.unavailableReason
          ? this.#endpoints.plans().map(withoutForeign)
          : this.#endpoints.plans(),
        encryption: planEncryption(map, this.#endpoints.nodeId),
        ipsec: this.#encryption.unavailableReason
          ? undefined
          : planIpsec(map, this.#endpoints.nodeId),
        mesh: this.#planMesh(),
        drainingTaskIds: map.drainingTaskIds(),
      }),
      done: ({ drainingTaskIds }) => {
        this.isRouting = true;
        this.gateway.kernelUpdated(drainingTaskIds);
      },
      meshDone: ({ sourceIp }) => this.#set({ preservesSourceIps: sourceIp !== undefined }),
      checked: (absentAddresses, isUnchanged) => {
        const isLost = (address: string): Promise<boolean> => this.#kernel.isAbsent(address);
        void repairEngine(engine, { addresses: absentAddresses, isLost }, log);
        void this.#dns.checkContainers((address) => this.#isConfined(address));
        this.attached.checked(absentAddresses);
        this.#meshTasks.checked(isUnchanged);
      },
    });
  }

  async #open(): Promise<void> {
    const { clock, log } = this.#options;
    this.#containerPorts = new ContainerPorts({
      clock,
      networks: this.#kernel,
      plans: () => this.#endpoints.plans(),
      attached: this.attached,
      dns: this.#dns,
      isMet: (address) => this.#met.has(address) || this.#isReserved(address),
      isConfined: (address) => this.#isConfined(address),
      left: (address) => {
        this.#met.delete(address);
        this.#meshTasks.forget(address);
        this.attached.left(address);
      },
    });
    const previous = await this.#host.open(this.#containerPorts);
    // Unused networks are removed when swarmd stops, so their absence says nothing yet.
    this.isRouting = previous === undefined ? false : previous.hadNetworks || undefined;
    if (previous === undefined || this.#closing.signal.aborted) return;
    this.#preservesSourceIps = previous.preservesSourceIps;
    if (this.#host.canPreserveSourceIps) await this.#meshTasks.readHost().catch(() => undefined);
    this.#set({ isAble: true, isWanted: this.#isWanted ?? previous.hadNetworks });
    this.#endpoints.refresh();
    void this.#dataPath.run(this.#closing.signal);
    const reason = await findMissingPrograms(["conntrack"]);
    if (reason !== undefined) {
      log.warn(noConntrack.why, { reason });
      this.problems.set("conntrack", noConntrack);
    }
  }

  #planMesh(): MeshPlan | undefined {
    const ownTasks = this.#host.canPreserveSourceIps ? this.#meshTasks.own : undefined;
    return planMesh(this.#endpoints.map, { id: this.#endpoints.nodeId, ownTasks });
  }

  #mapChanged(): void {
    const { map, nodeId } = this.#endpoints;
    if (this.#isAble || this.#dns.isResumed)
      this.#dns.changed(nodeId, () => this.#endpoints.plans());
    if (!this.#isAble) return;
    this.#dataPath.invalidate();
    this.#kernel.changed();
    this.gateway.refresh();
    if (this.#host.canPreserveSourceIps) this.#meshTasks.note(meshBackendIds(map, nodeId));
  }

  #set({
    isAble = this.#isAble,
    isWanted = this.#isWanted,
    preservesSourceIps = this.#preservesSourceIps,
  }): void {
    const before = [this.#isOffered, this.preservesSourceIps];
    this.#isAble = isAble;
    this.#isWanted = isWanted;
    this.#preservesSourceIps = preservesSourceIps;
    if (before.join() !== [this.#isOffered, this.preservesSourceIps].join()) this.#describe();
  }
}
