// Creates and removes the overlay network endpoints of containers at the engine's request.
import { isIpv6, toIpv4 } from "@swarmkit/spec/addresses";
import type { Millis } from "../../../core/lib/time.ts";
import { bare, macOf } from "../../../core/network/addresses.ts";
import {
  containsAddress,
  type NetworkPlan,
  otherSubnetsOf,
} from "../../../core/network/network-plan.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import type { AttachedContainers, Attachment } from "./attached-containers.ts";
import type { SwarmDns } from "./dns/swarm-dns.ts";
import type { JoinedPort, NetworkPorts } from "./engine-plugin.ts";
import type { KernelNetworks } from "./kernel-networks.ts";
import { changeLinks } from "./kernel-tools.ts";
import { hasInterface } from "./namespaces.ts";
import type { Port } from "./network-namespace.ts";

/** How long to wait for an endpoint record. A task can arrive before the manager has sent it. */
const endpointTimeoutMs: Millis = 5000;

export interface ContainerPortsOptions {
  readonly clock: Clock;
  readonly networks: Pick<KernelNetworks, "find" | "nextRound">;
  readonly plans: () => readonly NetworkPlan[];
  readonly attached: Pick<AttachedContainers, "ask" | "giveUp" | "joined">;
  readonly dns: Pick<SwarmDns, "addressOf" | "join" | "leave">;
  /** Whether the address is assigned to a task on this node. */
  readonly isMet: (address: string) => boolean;
  /** Whether the address belongs to a task that cannot change the rules in its namespace. */
  readonly isConfined: (address: string) => boolean;
  /** Called when the container with this address has left. Any work that it starts is not awaited. */
  readonly left: (address: string) => void;
}

interface ContainerPort extends Port {
  readonly address: string;
  readonly networkId: string;
}

export class ContainerPorts implements NetworkPorts {
  readonly #options: ContainerPortsOptions;
  /** Endpoints by ID, from the engine's create request until its delete request. */
  readonly #ports = new Map<string, ContainerPort>();

  constructor(options: ContainerPortsOptions) {
    this.#options = options;
  }

  async create(endpointId: string, address: string): Promise<{ readonly mac: string }> {
    const plan = await this.#findPlan(address, endpointId);
    const own = toOwn(plan, address);
    const mac = macOf(own);
    const interfaces = { iface: interfaceOf(endpointId), peer: `v${endpointId.slice(0, 8)}` };
    this.#ports.set(endpointId, { ...interfaces, mac, address: own, networkId: plan.id });
    return { mac };
  }

  /**
   * Finds the network by address, since networks never overlap. For a standalone container, the engine chose the
   * address without knowing about other nodes, so it is first requested from a manager.
   */
  async #findPlan(address: string, endpointId: string): Promise<NetworkPlan> {
    const { attached, isMet, plans } = this.#options;
    const planNow = (): NetworkPlan | undefined =>
      plans().find((candidate) => holds(candidate, address));
    if (isMet(bare(address)) || !planNow()?.isAttachable) {
      const found = await this.#waitForEndpoint(address);
      if (found !== undefined) return found;
    }
    const plan = planNow();
    if (!plan?.isAttachable) throw refuse(plan, address);
    const requested: Attachment = { networkId: plan.id, address: toOwn(plan, address), endpointId };
    const attachmentId = await attached.ask(requested);
    const given = await this.#waitForEndpoint(address);
    if (given !== undefined) return given;
    await attached.giveUp(attachmentId);
    const why = `address ${bare(address)} on network ${plan.name} is already allocated elsewhere in the swarm`;
    throw new Error(`${why}: try again, or choose another with --ip`);
  }

  /** Returns undefined if no manager reports a local task with this address in time. */
  async #waitForEndpoint(address: string): Promise<NetworkPlan | undefined> {
    const { clock, networks, plans } = this.#options;
    const endAt = clock.now() + endpointTimeoutMs;
    for (;;) {
      const plan = plans().find((candidate) => holds(candidate, address));
      if (plan?.localAddresses.includes(bare(address))) return plan;
      const waitMs = endAt - clock.now();
      if (waitMs <= 0) return undefined;
      await waitAtMost(clock, waitMs, networks.nextRound());
    }
  }

  async join(endpointId: string, sandbox: string): Promise<JoinedPort> {
    const port = this.#ports.get(endpointId);
    const namespace = port && this.#options.networks.find(port.networkId);
    if (port === undefined || namespace?.plan === undefined) {
      throw new Error(
        "swarmd restarted while the container was starting: start the container again",
      );
    }
    const { address, iface, networkId } = port;
    const { hasVersion4, isInternal, name } = namespace.plan;
    const serverAddress = bare(namespace.plan.address);
    await removeInterface(iface);
    await namespace.addPort(port);
    const endpoint = { endpointId, networkId, address, serverAddress, hasVersion4 };
    const isTrusted = this.#options.isConfined(address);
    await this.#options.dns.join(sandbox, endpoint, { iface, isTrusted });
    this.#options.attached.joined(endpointId, name);
    // Queries to 127.0.0.11 are IPv4 in any network.
    const routes = hasVersion4 ? otherSubnetsOf(namespace.plan, address) : [`${serverAddress}/32`];
    return { iface, isInternal, routes };
  }

  /**
   * Whether a container may still need this interface. A killed engine never deletes its endpoints, so an endpoint
   * counts only while it is the newest one for an address that is still on this node.
   */
  isNeeded(iface: string): boolean {
    const ports = [...this.#ports.values()];
    const port = ports.find((other) => other.iface === iface);
    if (port === undefined) return false;
    if (ports.findLast(({ address }) => address === port.address) !== port) return false;
    const plan = this.#options.plans().find(({ id }) => id === port.networkId);
    return plan?.localAddresses.includes(port.address) ?? false;
  }

  async leave(endpointId: string): Promise<void> {
    const address = this.#ports.get(endpointId)?.address ?? this.#options.dns.addressOf(endpointId);
    if (address !== undefined) this.#options.left(address);
    await this.#options.dns.leave(endpointId);
    await removeInterface(interfaceOf(endpointId));
  }

  async remove(endpointId: string): Promise<void> {
    await this.#options.dns.leave(endpointId);
    this.#ports.delete(endpointId);
    await removeInterface(interfaceOf(endpointId));
  }
}

function refuse(plan: NetworkPlan | undefined, address: string): Error {
  if (plan === undefined)
    return new Error(`no overlay network on this node contains the address ${address}`);
  const why = `network ${plan.name} is not attachable, and ${bare(address)} does not belong to a task on this node`;
  return new Error(
    `${why}: run the container as a service ('swarmctl service create --network ${plan.name}')`,
  );
}

function interfaceOf(endpointId: string): string {
  return `sk${endpointId.slice(0, 8)}`;
}

async function removeInterface(iface: string): Promise<void> {
  if (hasInterface(iface)) await changeLinks([`link del ${iface}`], { isForced: true });
}

/** Returns the IPv4 address that managers track. On an IPv6-only network, the engine knows only the IPv6 address. */
function toOwn({ version6Address = "" }: NetworkPlan, address: string): string {
  return isIpv6(address) ? (toIpv4(bare(address), version6Address) ?? "") : bare(address);
}

function holds({ subnets, version6Address = "" }: NetworkPlan, address: string): boolean {
  if (isIpv6(address)) return toIpv4(bare(address), version6Address) !== undefined;
  return subnets.some((subnet) => containsAddress(subnet, address));
}
