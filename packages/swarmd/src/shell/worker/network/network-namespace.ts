// One overlay network on this host: a Linux namespace with a bridge for tasks, VXLAN tunnels to the other nodes, and
// the virtual IPs of services. It outlives swarmd and is adopted after a restart.

import { isIpv6 } from "@swarmkit/spec/addresses";
import { isEqual } from "../../../core/lib/equal.ts";
import { macOf } from "../../../core/network/addresses.ts";
import { type BalancedNetwork, balancerScript } from "../../../core/network/balancer-rules.ts";
import { isolationScript } from "../../../core/network/isolation-rules.ts";
import {
  bridgeInterface,
  changeKernelNetwork,
  type KernelNetwork,
  type ShownForward,
  type ShownNeighbor,
  toKernelNetwork,
  toKnownNeighbors,
} from "../../../core/network/kernel-network.ts";
import type { MeshPlan } from "../../../core/network/mesh.ts";
import { clampScript } from "../../../core/network/mtu-rules.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import type { Challenge } from "../../../core/network/sender-rules.ts";
import { networkTranslations } from "../../../core/network/stale-flows.ts";
import { unroutedScript } from "../../../core/network/unrouted-rules.ts";
import { withdrawFromBalancers } from "../../../core/network/withdraw-backends.ts";
import { BackendRules } from "./backend-rules.ts";
import { HeldNamespace } from "./held-namespace.ts";
import { changeBridge, changeLinks, forgetConnections, readKernel } from "./kernel-tools.ts";
import {
  isPort,
  listLinks,
  readHostThreadId,
  type ShownAddresses,
  type ShownLink,
} from "./namespaces.ts";
import { attachPorts, setUpInterfaces } from "./network-interfaces.ts";
import { FlowCleaner } from "./stale-flows.ts";

/** The veth pair of a task's endpoint. */
export interface Port {
  /** The name of the interface that the engine moves into the container. */
  readonly iface: string;
  /** The name of its peer in the network's namespace. */
  readonly peer: string;
  readonly mac: string;
}

const emptyNetwork: KernelNetwork = { neighbors: new Map(), serviceAddresses: new Set() };

export class NetworkNamespace {
  readonly backends: BackendRules<BalancedNetwork> = new BackendRules(balancerScript);
  readonly #newer: () => NetworkPlan | undefined;
  readonly #held: HeldNamespace;
  readonly #udp: FlowCleaner;
  readonly #tcp: FlowCleaner;
  readonly #closing = new AbortController();
  /** The last applied plan. */
  #plan: NetworkPlan | undefined;
  #pathMtu: number | undefined;
  /** The part of the applied state that depends on endpoints. */
  #last = emptyNetwork;
  /** Whether the kernel may differ from the last applied plan. */
  #isInvalidated = true;
  #absentAddresses: readonly string[] = [];

  /** `name` is the namespace name from the plan. `newer` returns a plan that awaits its round. */
  constructor(name: string, newer: () => NetworkPlan | undefined) {
    this.#newer = newer;
    this.#held = new HeldNamespace(name);
    this.#udp = new FlowCleaner("udp", { namespace: name });
    this.#tcp = new FlowCleaner("tcp", { namespace: name });
  }

  /** Undefined until the network is ready for tasks. */
  get plan(): NetworkPlan | undefined {
    return this.#plan;
  }

  /** Aborted when the node leaves the network. Sockets and processes in the namespace must end then. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /** Returns the kernel's route to an address on another node. */
  routeTo(address: string): Challenge | undefined {
    const network = this.#plan;
    const peer = this.#last.neighbors.get(address);
    const tunnel = network?.tunnels.find(({ iface }) => iface === peer?.iface);
    return network && peer && tunnel && { network, peer, tunnel };
  }

  /** Makes the next `apply` read the kernel's actual state. */
  invalidate(): void {
    this.#isInvalidated = true;
    this.#udp.invalidate();
    this.#tcp.invalidate();
  }

  /** Reconciles the kernel with the plan. `pathMtu` is set if some path is too small for its MTU. */
  async apply(plan: NetworkPlan, pathMtu?: number): Promise<void> {
    if (plan === this.#plan && pathMtu === this.#pathMtu && !this.#isInvalidated) return;
    const known =
      this.#isInvalidated || !hasSameInterfaces(this.#plan, plan) ? undefined : this.#plan;
    // Reset this first, so that an invalidation during the update applies to the next call.
    this.#isInvalidated = false;
    try {
      const before = known === undefined ? await this.#setUp(plan) : this.#last;
      await this.#change(before, known, plan, pathMtu);
      this.#plan = plan;
      this.#pathMtu = pathMtu;
    } catch (error) {
      this.#isInvalidated = true;
      throw error;
    }
  }

  /** Moves UDP flows and unanswered TCP handshakes to current tasks. Call it after the network's rules and the mesh's are in place. */
  async moveFlows(mesh: MeshPlan | undefined): Promise<void> {
    const plan = this.#plan;
    if (plan === undefined) return;
    await this.#udp.follow(networkTranslations(plan, mesh, "udp"));
    await this.#tcp.follow(networkTranslations(plan, mesh, "tcp"));
  }

  /**
   * The addresses of local tasks that had no interface at the last check, because they had not started or had lost it.
   */
  get absentAddresses(): readonly string[] {
    return this.#absentAddresses;
  }

  /** Like `absentAddresses`, but reads the current state. */
  async findAbsent(): Promise<readonly string[]> {
    const plan = this.#plan;
    return plan === undefined ? [] : absentOf(plan, await listLinks(plan.namespace));
  }

  /** Releases the namespace, so that it can be destroyed. */
  async close(): Promise<void> {
    this.#plan = undefined;
    this.#closing.abort();
    await this.#held.close();
  }

  async addPort({ iface, peer, mac }: Port): Promise<void> {
    const plan = this.#plan;
    if (plan === undefined) throw new Error("the network is not set up yet");
    const { mtu, namespace } = plan;
    const add = `link add ${peer} type veth peer name ${iface} mtu ${mtu} netns ${await readHostThreadId()}`;
    await attachPorts([{ iface: peer, mac }], { mtu, namespace }, [add]);
  }

  /** Returns the state that the namespace already has. */
  async #setUp(plan: NetworkPlan): Promise<KernelNetwork> {
    const links = await this.#held.open();
    await setUpInterfaces(plan, links ?? []);
    this.#absentAddresses = absentOf(plan, links ?? []);
    if (links !== undefined) return await readBack(plan);
    this.#udp.assumeEmpty();
    this.#tcp.assumeEmpty();
    return emptyNetwork;
  }

  async #change(
    before: KernelNetwork,
    known: NetworkPlan | undefined,
    plan: NetworkPlan,
    pathMtu: number | undefined,
  ): Promise<void> {
    const { namespace } = plan;
    const after = toKernelNetwork(plan);
    const { bridge, goneAddresses, ip } = changeKernelNetwork(before, after);
    // Add the forwarding entries before the rules that send traffic to them.
    await changeLinks(ip, { namespace, isForced: true });
    await changeBridge(bridge, { namespace, isForced: true });
    const scripts = [isolationScript, unroutedScript];
    const rules = scripts.map((toScript) => toScript(known, plan));
    if (known === undefined || pathMtu !== this.#pathMtu) rules.push(clampScript(pathMtu));
    const read = (): BalancedNetwork => withdrawFromBalancers(plan, this.#newer());
    await this.backends.apply({ namespace, read }, known ? "update" : "recreate", rules.join(""));
    for (const address of goneAddresses) await forgetConnections(address, { namespace });
    this.#last = after;
  }
}

function absentOf({ localAddresses }: NetworkPlan, links: readonly ShownLink[]): readonly string[] {
  const macs = new Set(links.filter(isPort).map(({ ifalias }) => ifalias));
  return localAddresses.filter((address) => !isIpv6(address) && !macs.has(macOf(address)));
}

function hasSameInterfaces(last: NetworkPlan | undefined, next: NetworkPlan): boolean {
  const { address, mtu, tunnels } = next;
  return last?.address === address && last.mtu === mtu && isEqual(last.tunnels, tunnels);
}

/** Reads a namespace's actual state, which may come from a previous swarmd process or have been changed externally. */
async function readBack({
  address,
  namespace,
  version6Address,
}: Pick<NetworkPlan, "address" | "namespace" | "version6Address">): Promise<KernelNetwork> {
  // Global addresses only, because Linux gives every interface an IPv6 link-local address.
  const showAddresses = ["addr", "show", "dev", bridgeInterface, "scope", "global"];
  const [neighbors, forwards, [link]] = await Promise.all([
    readKernel<ShownNeighbor>("ip", ["neigh", "show", "nud", "permanent"], { namespace }),
    readKernel<ShownForward>("bridge", ["fdb", "show"], { namespace }),
    readKernel<ShownAddresses>("ip", showAddresses, { namespace }),
  ]);
  const addresses = (link?.addr_info ?? []).flatMap(({ local, prefixlen }) =>
    local === undefined ? [] : [`${local}/${prefixlen}`],
  );
  return {
    neighbors: toKnownNeighbors(neighbors, forwards),
    serviceAddresses: new Set(
      addresses.filter((other) => other !== address && other !== version6Address),
    ),
  };
}
