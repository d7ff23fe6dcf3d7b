// One overlay network on this host: a namespace of Linux's with a bridge for its tasks, tunnels to the other nodes, and the
// addresses of its services. What is there stays when swarmd ends, and is found again.

import { isVersion6 } from "@swarmkit/spec/addresses";
import { isEqual } from "../../../core/lib/equal.ts";
import { type BalancedNetwork, balancerScript } from "../../../core/network/balancer-rules.ts";
import {
  changeKernelNetwork,
  type KernelNetwork,
  toKernelNetwork,
} from "../../../core/network/kernel-network.ts";
import type { MeshPlan } from "../../../core/network/mesh.ts";
import { macOf, type NetworkPlan } from "../../../core/network/network-plan.ts";
import { networkTranslations } from "../../../core/network/udp-flows.ts";
import { HeldNamespace } from "./held-namespace.ts";
import { changeBridge, changeLinks, changeRules, forgetConnections } from "./kernel-tools.ts";
import { isPort, listLinks, type ShownLink } from "./namespaces.ts";
import { attachPorts, setUpDevices } from "./network-devices.ts";
import { readBack } from "./read-back.ts";
import { UdpFlows } from "./udp-flows.ts";

/** A task's place, as the engine asks for it. */
export interface Port {
  /** Of the device that the engine puts into the container. */
  readonly device: string;
  /** Of its other end, in the network's namespace. */
  readonly peer: string;
  readonly mac: string;
}

export class NetworkNamespace {
  readonly #held: HeldNamespace;
  readonly #flows: UdpFlows;
  /** The last that the kernel was brought to. */
  #plan: NetworkPlan | undefined;
  /** What of it changes with endpoints. */
  #last: KernelNetwork | undefined;
  /** Whether the kernel may have something else by now. */
  #isInDoubt = true;
  #absentAddresses: readonly string[] = [];

  /** By its name, as the plan has it. */
  constructor(name: string) {
    this.#held = new HeldNamespace(name);
    this.#flows = new UdpFlows({ namespace: name });
  }

  /** Undefined until tasks can join. */
  get plan(): NetworkPlan | undefined {
    return this.#plan;
  }

  /** The next call looks at what there is. */
  doubt(): void {
    this.#isInDoubt = true;
    this.#flows.doubt();
  }

  /** Brings the kernel to what the plan says. */
  async apply(plan: NetworkPlan): Promise<void> {
    if (plan === this.#plan && !this.#isInDoubt) return;
    const known = this.#isInDoubt || !hasSameDevices(this.#plan, plan) ? undefined : this.#plan;
    // Doubts that come up meanwhile are for the next call.
    this.#isInDoubt = false;
    try {
      if (known === undefined) await this.#setUp(plan);
      const last = known === undefined ? undefined : this.#last;
      const before = last ?? (await readBack(plan));
      await this.#change(before, known, plan);
      this.#plan = plan;
    } catch (error) {
      this.#isInDoubt = true;
      throw error;
    }
  }

  /** Moves UDP flows to current tasks. Call it after the network's rules and the mesh's are in place. */
  async moveUdpFlows(mesh: MeshPlan | undefined): Promise<void> {
    if (this.#plan !== undefined) await this.#flows.follow(networkTranslations(this.#plan, mesh));
  }

  /** Of the plan's tasks that had no device here at the last look: they have not started, or lost it. */
  get absentAddresses(): readonly string[] {
    return this.#absentAddresses;
  }

  /** The same by a look at what is here now. */
  async findAbsent(): Promise<readonly string[]> {
    const plan = this.#plan;
    return plan === undefined ? [] : absentOf(plan, await listLinks(plan.namespace));
  }

  /** Lets go of the namespace, which may end now. */
  async close(): Promise<void> {
    this.#plan = undefined;
    await this.#held.close();
  }

  async addPort({ device, peer, mac }: Port): Promise<void> {
    const plan = this.#plan;
    if (plan === undefined) throw new Error("the network is not there yet");
    const { mtu, namespace } = plan;
    await changeLinks([
      `link add ${device} mtu ${mtu} type veth peer name ${peer} netns ${namespace}`,
    ]);
    await attachPorts([{ device: peer, mac }], { mtu, namespace });
  }

  async #setUp(plan: NetworkPlan): Promise<void> {
    const links = await this.#held.open();
    await setUpDevices(plan, links);
    this.#absentAddresses = absentOf(plan, links);
  }

  async #change(
    before: KernelNetwork,
    balanced: BalancedNetwork | undefined,
    plan: NetworkPlan,
  ): Promise<void> {
    const { namespace } = plan;
    const after = toKernelNetwork(plan);
    const { bridge, goneAddresses, ip } = changeKernelNetwork(before, after);
    // New ways are there before anything leads to them.
    await changeLinks(ip, { namespace, isForced: true });
    await changeBridge(bridge, { namespace, isForced: true });
    await changeRules(balancerScript(balanced, plan), { namespace });
    for (const address of goneAddresses) await forgetConnections(address, { namespace });
    this.#last = after;
  }
}

function absentOf({ localAddresses }: NetworkPlan, links: readonly ShownLink[]): readonly string[] {
  const macs = new Set(links.filter(isPort).map(({ ifalias }) => ifalias));
  return localAddresses.filter((address) => !isVersion6(address) && !macs.has(macOf(address)));
}

function hasSameDevices(last: NetworkPlan | undefined, next: NetworkPlan): boolean {
  const { address, mtu, tunnels } = next;
  return last?.address === address && last.mtu === mtu && isEqual(last.tunnels, tunnels);
}
