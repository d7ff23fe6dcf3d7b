// Reconciles the kernel with the endpoint map. One round runs at a time, and changes made during a round are applied in
// the next.

import { isIpv6 } from "@swarmkit/spec/addresses";
import type { Millis } from "../../../core/lib/time.ts";
import type { MeshPlan } from "../../../core/network/mesh.ts";
import { findSmallerMtu, type PathLimits } from "../../../core/network/mtu-rules.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import type { Path } from "../../../core/network/paths.ts";
import { encodeDatagram, removeSendersScript } from "../../../core/network/sender-rules.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import type { SwarmDns } from "./dns/swarm-dns.ts";
import { DriftCheck } from "./drift-check.ts";
import type { EncryptionPlans, HostEncryption } from "./encryption/host-encryption.ts";
import { HostRules, type HostRulesOptions } from "./host-rules.ts";
import { KernelChecksum } from "./kernel-checksum.ts";
import { changeLinks, changeRules } from "./kernel-tools.ts";
import { MeshKernel, removeMesh } from "./mesh/mesh-kernel.ts";
import type { PublishedPorts } from "./mesh/published-ports.ts";
import { listDetached, listOurs, readLinkMtu, removeUnusedNamespaces } from "./namespaces.ts";
import { removePlaintextTunnels } from "./network-interfaces.ts";
import { NetworkNamespace } from "./network-namespace.ts";
import { SenderFilter } from "./sender-filter.ts";

/** The interval between checks for external changes, such as a firewall reload or a manual cleanup. */
const checkIntervalMs: Millis = 30_000;
const retryDelayMs: Millis = 1000;

/** The desired state. */
export interface WantedNetworks extends EncryptionPlans {
  readonly plans: readonly NetworkPlan[];
  readonly mesh: MeshPlan | undefined;
  /** Tasks that receive no new connections once this state is applied. */
  readonly drainingTaskIds: readonly string[];
}

export interface KernelNetworksOptions extends HostRulesOptions {
  readonly names: Pick<SwarmDns, "check" | "keepOnly" | "serve">;
  readonly encryption: HostEncryption;
  readonly ports: PublishedPorts;
  /** Whether a container that is still starting may need this interface. */
  readonly isNeeded: (iface: string) => boolean;
  /** Returns the desired state. Called in each round. */
  readonly wanted: () => WantedNetworks;
  /** Called after each periodic check, with the addresses of local tasks that have no interface in their network. */
  readonly checked: (absentAddresses: readonly string[], isUnchanged: boolean) => void;
  /** Called when the routing mesh matches the plan. */
  readonly meshDone: (mesh: MeshPlan) => void;
  /** Called when the whole desired state has been applied. */
  readonly done: (wanted: WantedNetworks) => void;
}

export class KernelNetworks {
  readonly #options: KernelNetworksOptions;
  readonly #namespaces = new Map<string, NetworkNamespace>();
  /** The last plan of each namespace. A network that the node has left stays until its containers are gone. */
  readonly #guarded = new Map<string, NetworkPlan>();
  readonly #mesh: MeshKernel;
  readonly #hostRules: HostRules;
  readonly #senders: SenderFilter;
  readonly #drift = new DriftCheck({
    readChecksum: () => this.#readChecksum(),
    repair: () => this.#repair(),
  });
  readonly #closing = new AbortController();
  /** Errors by network name, for the last round and for the current one. */
  #failures: ReadonlyMap<string, string> = new Map();
  #newFailures = new Map<string, string>();
  #seenDetached: ReadonlySet<string> = new Set();
  /** The data path's interface, as of the last repair. */
  #link: { readonly address: string; readonly mtu: Promise<number | undefined> } | undefined;
  #checksum: KernelChecksum | undefined;
  #failureCount = 0;
  #isStarted = false;
  #isStale = false;
  #isAtWork = false;
  #isRepairing = false;
  #isWithdrawing = false;
  /** The latest desired state that was read outside a round, until a round that knows it is done. */
  #newer: WantedNetworks | undefined;
  /** The number of requested changes, and how many of them have been attempted. */
  #asked = 0;
  #tried = 0;
  /** Settles after each round. */
  #round = Promise.withResolvers<void>();
  #change = Promise.withResolvers<void>();

  constructor(options: KernelNetworksOptions) {
    this.#options = options;
    this.#mesh = new MeshKernel(options.ports, () => this.#newer?.mesh);
    this.#hostRules = new HostRules(options);
    this.#senders = new SenderFilter({ ...options, changed: () => this.changed() });
  }

  stop(): void {
    this.#closing.abort();
    this.#closeChecksum();
    this.#senders.stop();
    this.#round.resolve();
    // No more rounds will run, so later waiters must rely on their own timeouts.
    this.#round = Promise.withResolvers();
  }

  /** Removes all overlay network state from this host. */
  async removeAll(): Promise<void> {
    await removeMesh();
    await this.#hostRules.apply({ forwardsMesh: false, hasMesh: false, hasTunnel: false });
    await this.#options.encryption.apply({ encryption: undefined, ipsec: undefined });
    await removeUnusedNamespaces(new Set());
    await changeRules(removeSendersScript);
  }

  /** Schedules a round. The kernel is not modified before the first call. */
  changed(): void {
    this.#announceChange();
    this.#drift.invalidate();
    this.#closeChecksum();
    const mustWait = this.#isAtWork && this.#isRepairing;
    this.#schedule();
    if (mustWait && !this.#isWithdrawing) void this.#withdrawBackends();
  }

  /** A repair takes seconds on a busy host, which is too long to keep sending connections to a lost task. */
  async #withdrawBackends(): Promise<void> {
    this.#isWithdrawing = true;
    let asked = 0;
    while (asked < this.#asked && this.#isRepairing && !this.#closing.signal.aborted) {
      asked = this.#asked;
      this.#newer = this.#options.wanted();
      const owners = [this.#mesh, ...this.#namespaces.values()];
      await Promise.all(owners.map(({ backends }) => backends.refresh()));
    }
    this.#isWithdrawing = false;
  }

  #announceChange(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }

  #schedule(): void {
    this.#isStale = true;
    this.#asked += 1;
    if (!this.#isStarted) {
      this.#isStarted = true;
      void this.#checkAtTimes();
      void this.#hostRules.watch(() => this.#recheckHost(), this.#closing.signal);
    }
    if (!this.#isAtWork) void this.#work();
  }

  /** Returns a network that is ready for tasks, or undefined if it is not set up yet. */
  find(networkId: string): NetworkNamespace | undefined {
    const namespace = this.#namespaces.get(networkId);
    return namespace?.plan === undefined ? undefined : namespace;
  }

  /** The probe is lost if the kernel has no route to the peer, as the traffic of tasks would be. */
  sendEcho(path: Path): void {
    const route = this.find(path.networkId)?.routeTo(path.address);
    if (route) this.#senders.sendEcho(route, path);
  }

  /** Sends a datagram to a peer's DNS socket. It bypasses the bridge, where a container could intercept it by spoofing ARP. */
  sendToPeer(networkId: string, address: string, message: Uint8Array): void {
    const route = this.find(networkId)?.routeTo(address);
    if (route) this.#senders.send(route, encodeDatagram(route, address, message));
  }

  /** Checks whether a local task currently has no interface in its network. */
  async isAbsent(address: string): Promise<boolean> {
    const namespaces = [...this.#namespaces.values()];
    const home = namespaces.find(({ plan }) => plan?.localAddresses.includes(address));
    return (await home?.findAbsent())?.includes(address) ?? false;
  }

  /** The total number of failed attempts to configure a network. */
  get failureCount(): number {
    return this.#failureCount;
  }

  /** The errors of the last round, by network name. */
  get failures(): ReadonlyMap<string, string> {
    return this.#failures;
  }

  /** Resolves when the desired state next changes, or a network has been applied. */
  nextChange(): Promise<void> {
    return this.#change.promise;
  }

  /** Resolves when the next round is done. */
  nextRound(): Promise<void> {
    return this.#round.promise;
  }

  /** Resolves when the current desired state has been attempted. */
  async catchUp(): Promise<void> {
    this.#drift.invalidate();
    await this.#runRound();
  }

  /** Waits for a new round, because one in progress may have read the kernel's state long ago. */
  async #runRound(): Promise<void> {
    this.#schedule();
    const asked = this.#asked;
    while (this.#tried < asked && !this.#closing.signal.aborted) await this.nextRound();
  }

  async #work(): Promise<void> {
    const { signal } = this.#closing;
    this.#isAtWork = true;
    while (this.#isStale && !signal.aborted) {
      this.#isStale = false;
      const asked = this.#asked;
      const wanted = this.#options.wanted();
      this.#newer &&= wanted;
      const isDone = await this.#bringAbout(wanted);
      if (this.#newer === wanted) this.#newer = undefined;
      if (isDone) this.#options.done(wanted);
      this.#tried = asked;
      this.#round.resolve();
      this.#round = Promise.withResolvers();
      if (isDone) continue;
      await pause(this.#options.clock, retryDelayMs, signal);
      this.#isStale = true;
    }
    this.#isAtWork = false;
  }

  async #bringAbout(wanted: WantedNetworks): Promise<boolean> {
    const { encryption, mesh, plans } = wanted;
    for (const plan of plans) this.#guarded.set(plan.namespace, plan);
    const hasSenders = await this.#senders.apply([...this.#guarded.values()]);
    const hasHostRules = await this.#try("host rules", () =>
      this.#hostRules.apply({
        forwardsMesh: mesh !== undefined,
        hasMesh: mesh?.sourceIp !== undefined,
        hasTunnel: encryption !== undefined,
        hasIpv6Tunnel: isIpv6(encryption?.host ?? ""),
      }),
    );
    const problem = await this.#options.encryption.apply(wanted).then(
      () => undefined,
      (error: unknown) => error,
    );
    const done = await Promise.all(
      plans.map(async (plan) => {
        const isDone = await this.#try(plan.name, async () => {
          if (plan.isEncrypted && problem !== undefined) {
            await removePlaintextTunnels(plan);
            this.#namespaces.get(plan.id)?.invalidate();
            throw problem;
          }
          await this.#apply(plan);
        });
        // The routing mesh depends only on the ingress network.
        const isMeshDone = plan.id !== mesh?.networkId || (await this.#applyMesh(mesh, plan));
        if (!isDone || !isMeshDone) return false;
        return await this.#try(plan.name, async () => await this.find(plan.id)?.moveFlows(mesh));
      }),
    );
    if (mesh === undefined) done.push(await this.#try("ingress", () => this.#mesh.remove()));
    done.push(await this.#try("unused namespaces", () => this.#removeUnused(plans)));
    this.#failures = this.#newFailures;
    this.#newFailures = new Map();
    this.#options.problems.noteKernelFailures(this.#failures);
    return hasSenders && hasHostRules && done.every((isDone) => isDone);
  }

  async #try(network: string, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      const reason = messageOf(error);
      this.#options.log.warn("cannot configure a network; retrying", { network, reason });
      this.#newFailures.set(network, reason);
      this.#failureCount += 1;
      return false;
    }
  }

  async #applyMesh(mesh: MeshPlan, plan: NetworkPlan): Promise<boolean> {
    // If the network could not be updated, the mesh is still on its previous interfaces.
    const applied = this.find(plan.id)?.plan ?? plan;
    const isDone = await this.#try("ingress", () => this.#mesh.apply(mesh, applied));
    if (isDone) this.#options.meshDone(mesh);
    return isDone;
  }

  async #apply(plan: NetworkPlan): Promise<void> {
    const networkId = plan.id;
    const newer = (): NetworkPlan | undefined =>
      this.#newer?.plans.find(({ id }) => id === networkId);
    const namespace = this.#namespaces.get(plan.id) ?? new NetworkNamespace(plan.namespace, newer);
    this.#namespaces.set(plan.id, namespace);
    await namespace.apply(plan, findSmallerMtu(plan, await this.#readLimits(plan)));
    // Containers begin to start now, and wait for the DNS server only when they join the network.
    this.#announceChange();
    await this.#options.names.serve(plan);
  }

  async #readLimits({ hostAddress: address, isEncrypted }: NetworkPlan): Promise<PathLimits> {
    if (isEncrypted) return this.#options.encryption.limits;
    if (this.#link?.address !== address) this.#link = { address, mtu: readLinkMtu(address) };
    try {
      return { link: await this.#link.mtu };
    } catch (error) {
      this.#link = undefined;
      throw error;
    }
  }

  /** Removes the networks that this node has left, including those from a previous swarmd process. */
  async #removeUnused(plans: readonly NetworkPlan[]): Promise<void> {
    await this.#options.names.keepOnly(new Set(plans.map(({ id }) => id)));
    for (const [id, namespace] of [...this.#namespaces]) {
      if (plans.some((plan) => plan.id === id)) continue;
      this.#namespaces.delete(id);
      await namespace.close();
    }
    await removeUnusedNamespaces(new Set(plans.map(({ namespace }) => namespace)));
    if (this.#guarded.size === plans.length) return;
    const present = await listOurs();
    for (const name of this.#guarded.keys())
      if (!present.includes(name)) this.#guarded.delete(name);
    await this.#senders.apply([...this.#guarded.values()]);
  }

  /**
   * Removes interfaces that leaked when the engine or swarmd was killed. An interface must be seen twice, because the
   * engine may be about to move one that a previous swarmd process created into a container.
   */
  async #removeLeakedInterfaces(): Promise<void> {
    const found = await listDetached();
    const { isNeeded } = this.#options;
    const left = found.filter((iface) => this.#seenDetached.has(iface) && !isNeeded(iface));
    this.#seenDetached = new Set(found);
    await changeLinks(
      left.map((iface) => `link del ${iface}`),
      { isForced: true },
    );
  }

  /** Whatever changed the host's rules may also have flushed swarmd's tables. */
  #recheckHost(): void {
    this.#hostRules.invalidate();
    this.#senders.invalidate();
    this.#mesh.invalidate();
    this.changed();
  }

  async #checkAtTimes(): Promise<void> {
    const { checked, clock } = this.#options;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const isUnchanged = (await this.#drift.run()) === "unchanged";
      if (isUnchanged) {
        this.#mesh.recheckPorts();
        await this.#runRound();
      }
      if (signal.aborted) return;
      const absent = [...this.#namespaces.values()].flatMap(
        ({ absentAddresses }) => absentAddresses,
      );
      checked(absent, isUnchanged);
      this.#hostRules.checkFirewall();
      await pause(clock, checkIntervalMs, signal);
    }
  }

  async #readChecksum(): Promise<string | undefined> {
    const { clock, problems, wanted } = this.#options;
    // The cause of a problem can go away without a change in the kernel.
    if (problems.all.size > 0 || this.#closing.signal.aborted) return undefined;
    const { encryption, ipsec, plans } = wanted();
    this.#checksum ??= new KernelChecksum({
      clock,
      namespaces: plans.map(({ namespace }) => namespace),
      hasTunnel: encryption !== undefined,
      hasIpsec: ipsec !== undefined,
      firewall: () => this.#hostRules.readFirewallChecksum(),
    });
    return await this.#checksum.read();
  }

  #closeChecksum(): void {
    this.#checksum?.close();
    this.#checksum = undefined;
  }

  async #repair(): Promise<boolean> {
    const failureCount = this.#failureCount;
    this.#isRepairing = true;
    for (const namespace of this.#namespaces.values()) namespace.invalidate();
    this.#mesh.invalidate();
    this.#hostRules.invalidate();
    this.#senders.invalidate();
    this.#options.encryption.invalidate();
    this.#link = undefined;
    await this.#try("unused interfaces", () => this.#removeLeakedInterfaces());
    await this.#runRound();
    this.#isRepairing = false;
    await this.#options.names.check();
    return this.#failureCount === failureCount && this.#seenDetached.size === 0;
  }
}
