// Keeps the kernel to what the endpoint map wants: one change at a time, and what changes meanwhile comes with the next.
import { isVersion6 } from "@swarmkit/spec/addresses";
import type { Millis } from "../../../core/lib/time.ts";
import type { MeshPlan } from "../../../core/network/mesh.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { SwarmDns } from "./dns/swarm-dns.ts";
import type { EncryptionPlans, HostEncryption } from "./host-encryption.ts";
import { HostRules } from "./host-rules.ts";
import { changeLinks } from "./kernel-tools.ts";
import { MeshKernel, removeMesh } from "./mesh-kernel.ts";
import { listUnderWay, listUnused, removeNamespace } from "./namespaces.ts";
import { NetworkNamespace } from "./network-namespace.ts";
import type { ProblemReports } from "./problem-reports.ts";
import type { PublishedPorts } from "./published-ports.ts";

/** Between two looks at whether somebody has changed what is ours: firewalls are loaded anew, and people tidy up. */
const checkIntervalMs: Millis = 30_000;
const retryDelayMs: Millis = 1000;

/** What there shall be. */
export interface WantedNetworks extends EncryptionPlans {
  readonly plans: readonly NetworkPlan[];
  readonly mesh: MeshPlan | undefined;
  /** Tasks to which nothing new leads then. */
  readonly drainingTaskIds: readonly string[];
}

export interface KernelNetworksOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly names: Pick<SwarmDns, "keepOnly" | "serve">;
  readonly encryption: HostEncryption;
  readonly ports: PublishedPorts;
  readonly problems: ProblemReports;
  /** Asked each time. */
  readonly wanted: () => WantedNetworks;
  /** Called after each regular check, with the addresses of this node's tasks that have no device in their network. */
  readonly checked: (absentAddresses: readonly string[]) => void;
  /** The mesh is as the plan says. */
  readonly meshDone: (mesh: MeshPlan) => void;
  /** Called when the kernel has all of it. */
  readonly done: (wanted: WantedNetworks) => void;
}

export class KernelNetworks {
  readonly #options: KernelNetworksOptions;
  readonly #namespaces = new Map<string, NetworkNamespace>();
  readonly #mesh: MeshKernel;
  readonly #hostRules: HostRules;
  readonly #closing = new AbortController();
  /** Why networks are not as they should be, by their names: of the last round, and of the one under way. */
  #failures: ReadonlyMap<string, string> = new Map();
  #newFailures = new Map<string, string>();
  #seenUnderWay: ReadonlySet<string> = new Set();
  #failureCount = 0;
  #isStarted = false;
  #isStale = false;
  #isAtWork = false;
  /** How many changes there have been, and how many of them have been tried. */
  #asked = 0;
  #tried = 0;
  /** Settles after each round. */
  #round = Promise.withResolvers<void>();

  constructor(options: KernelNetworksOptions) {
    this.#options = options;
    this.#mesh = new MeshKernel(options.ports);
    this.#hostRules = new HostRules(options);
  }

  stop(): void {
    this.#closing.abort();
    this.#round.resolve();
    // There is no other round: who asks for one now has to give up by himself.
    this.#round = Promise.withResolvers();
  }

  /** Takes all of it out of this host; nobody needs it any more. */
  async removeAll(): Promise<void> {
    await removeMesh();
    await this.#hostRules.apply({ forwardsMesh: false, hasMesh: false, hasTunnel: false });
    await this.#options.encryption.apply({ encryption: undefined, ipsec: undefined });
    for (const namespace of await listUnused(new Set())) await removeNamespace(namespace);
  }

  /** Something else may be wanted now. Nothing is touched before the first call. */
  changed(): void {
    this.#isStale = true;
    this.#asked += 1;
    if (!this.#isStarted) {
      this.#isStarted = true;
      void this.#checkAtTimes();
      void this.#hostRules.watch(() => this.#recheckHost(), this.#closing.signal);
    }
    if (!this.#isAtWork) void this.#work();
  }

  /** A network that tasks can join; undefined for one that is not there yet. */
  find(networkId: string): NetworkNamespace | undefined {
    const namespace = this.#namespaces.get(networkId);
    return namespace?.plan === undefined ? undefined : namespace;
  }

  /** Looks whether a task of this node has no device in its network now. */
  async isAbsent(address: string): Promise<boolean> {
    const namespaces = [...this.#namespaces.values()];
    const home = namespaces.find(({ plan }) => plan?.localAddresses.includes(address));
    return (await home?.findAbsent())?.includes(address) ?? false;
  }

  /** How often a network could not be made as it should be. */
  get failureCount(): number {
    return this.#failureCount;
  }

  /** Why networks are not as they should be, by their names. */
  get failures(): ReadonlyMap<string, string> {
    return this.#failures;
  }

  /** Resolves when the next round is done. */
  nextRound(): Promise<void> {
    return this.#round.promise;
  }

  /** Resolves when all that is wanted now has been tried. */
  async catchUp(): Promise<void> {
    this.changed();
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
      const isDone = await this.#bringAbout(wanted);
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
    const hasHostRules = await this.#try("of the host", () =>
      this.#hostRules.apply({
        forwardsMesh: mesh !== undefined,
        hasMesh: mesh?.callers !== undefined,
        hasTunnel: encryption !== undefined,
        hasVersion6Tunnel: isVersion6(encryption?.host ?? ""),
      }),
    );
    const problem = await this.#options.encryption.apply(wanted).then(
      () => undefined,
      (error: unknown) => error,
    );
    const done = await Promise.all(
      plans.map(async (plan) => {
        const isDone = await this.#try(plan.name, async () => {
          if (plan.isEncrypted && problem !== undefined) throw problem;
          await this.#apply(plan);
        });
        // The mesh leads there, and nowhere else.
        const isMeshDone = plan.id !== mesh?.networkId || (await this.#applyMesh(mesh, plan));
        if (!isDone || !isMeshDone) return false;
        return await this.#try(plan.name, async () => await this.find(plan.id)?.moveUdpFlows(mesh));
      }),
    );
    if (mesh === undefined) done.push(await this.#try("ingress", () => this.#mesh.remove()));
    done.push(await this.#try("of former tasks", () => this.#removeUnused(plans)));
    this.#failures = this.#newFailures;
    this.#newFailures = new Map();
    this.#options.problems.noteKernelFailures(this.#failures);
    return hasHostRules && done.every((isDone) => isDone);
  }

  async #try(network: string, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#options.log.warn("a network is not as it should be; trying again", { network, reason });
      this.#newFailures.set(network, reason);
      this.#failureCount += 1;
      return false;
    }
  }

  async #applyMesh(mesh: MeshPlan, { namespace }: NetworkPlan): Promise<boolean> {
    const isDone = await this.#try("ingress", () => this.#mesh.apply(mesh, namespace));
    if (isDone) this.#options.meshDone(mesh);
    return isDone;
  }

  async #apply(plan: NetworkPlan): Promise<void> {
    const namespace = this.#namespaces.get(plan.id) ?? new NetworkNamespace(plan.namespace);
    this.#namespaces.set(plan.id, namespace);
    await namespace.apply(plan);
    await this.#options.names.serve(plan);
  }

  /** Networks that this node has left, and those that an earlier swarmd had. */
  async #removeUnused(plans: readonly NetworkPlan[]): Promise<void> {
    this.#options.names.keepOnly(new Set(plans.map(({ id }) => id)));
    for (const [id, namespace] of [...this.#namespaces]) {
      if (plans.some((plan) => plan.id === id)) continue;
      this.#namespaces.delete(id);
      await namespace.close();
    }
    const kept = new Set(plans.map(({ namespace }) => namespace));
    for (const namespace of await listUnused(kept)) await removeNamespace(namespace);
  }

  /** Devices that an engine has left when it or swarmd was killed. One that it is just taking is gone at the next look. */
  async #removeLeftDevices(): Promise<void> {
    const found = await listUnderWay();
    const left = found.filter((device) => this.#seenUnderWay.has(device));
    this.#seenUnderWay = new Set(found);
    await changeLinks(
      left.map((device) => `link del ${device}`),
      { isForced: true },
    );
  }

  /** Whatever has changed the host's rules may have flushed the mesh's table too. */
  #recheckHost(): void {
    this.#hostRules.doubt();
    this.#mesh.doubt();
    this.changed();
  }

  async #checkAtTimes(): Promise<void> {
    const { checked, clock } = this.#options;
    const { signal } = this.#closing;
    while (!signal.aborted) {
      for (const namespace of this.#namespaces.values()) namespace.doubt();
      this.#mesh.doubt();
      this.#hostRules.doubt();
      this.#options.encryption.doubt();
      await this.#try("of former containers", () => this.#removeLeftDevices());
      // A round that is under way may have looked long ago.
      await this.catchUp();
      checked([...this.#namespaces.values()].flatMap(({ absentAddresses }) => absentAddresses));
      await pause(clock, checkIntervalMs, signal);
    }
  }
}
