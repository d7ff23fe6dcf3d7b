import type { Network, Node, Service, Task } from "@swarmkit/proto/types";
import { isTerminal, parseSubnet, type Subnet } from "@swarmkit/spec";
import { isLanNetwork } from "@swarmkit/spec/addresses";
import type { DeferredTasks, SteadyServices } from "../store/steady-services.ts";
import type { ReadView } from "../store/types.ts";
import { hasMoreAddresses } from "./addresses.ts";
import { AllocationPool } from "./allocation-pool.ts";
import {
  addressSpace,
  type Claim,
  claimsOfNetwork,
  claimsOfNode,
  claimsOfService,
  claimsOfTask,
  networkOfSpace,
  toClaims,
} from "./claims.ts";
import { reservationsOfService } from "./fixed-addresses.ts";
import {
  addressKey,
  hostsKey,
  networkKey,
  nodeKey,
  numberKey,
  reservationKey,
  serviceKey,
  spaceKey,
  subnetKey,
  taskKey,
} from "./keys.ts";
import { hostAddressesOf } from "./node-changes.ts";
import { NodeReserve } from "./node-reserve.ts";

/**
 * The numbers and subnets in use. They are derived from the stored objects after every write and commit, so nothing is
 * leaked or allocated twice when the leader changes.
 */
export class NumbersInUse {
  readonly held: AllocationPool = new AllocationPool((space) =>
    this.#deferred?.readNetwork(networkOfSpace(space) ?? ""),
  );
  readonly subnets: Map<string, readonly Subnet[]> = new Map();
  readonly reserve: NodeReserve = new NodeReserve();
  /** The owners that reserve fixed addresses. */
  readonly reservations: Set<string> = new Set();
  /** Networks that the scheduler found full, and whether any of them has had an address released since. */
  readonly #foundFull = new Set<string>();
  #hasFreed = false;
  /** Networks that were removed from the store but still have tasks that have not stopped. */
  readonly #lingering = new Set<string>();
  readonly #signaledKeys: Set<string>;
  #deferred: DeferredTasks | undefined;

  /** The wait keys of released resources are added to `signaledKeys`. */
  constructor(signaledKeys: Set<string>) {
    this.#signaledKeys = signaledKeys;
  }

  /** Leaves the addresses of steady tasks unread until their network is searched, or one of the tasks changes. */
  defer(steady: SteadyServices): void {
    this.#deferred = steady.defer((task) => this.held.add(taskKey(task.id), claimsOfTask(task)));
  }

  /** Records the claims that an object holds in the store. */
  settle(owner: string, claims: readonly Claim[]): void {
    const before = this.held.claimsOf(owner);
    for (const claim of this.held.settle(owner, claims)) {
      this.#signaledKeys.add(spaceKey(claim.space));
      const networkId = networkOfSpace(claim.space) ?? "";
      if (this.#foundFull.delete(networkId)) this.#hasFreed = true;
    }
    if (before.length === 0) return;
    // A reserved address never becomes free, but the next task can have it once the previous one releases it.
    const kept = new Set(claims.map(numberKey));
    for (const claim of before.filter((it) => !kept.has(numberKey(it)))) {
      this.#signaledKeys.add(numberKey(claim));
      this.#forgetNetwork(networkOfSpace(claim.space) ?? "");
    }
  }

  /** Records the fixed addresses that a service or a network reserves. */
  settleReservations(id: string, claims: readonly Claim[]): void {
    const owner = reservationKey(id);
    if (claims.length === 0) this.reservations.delete(owner);
    else this.reservations.add(owner);
    this.settle(owner, claims);
  }

  settleTask(id: string, task: Task | undefined): void {
    this.#deferred?.readTask(id);
    this.settle(taskKey(id), task === undefined ? [] : claimsOfTask(task));
    for (const networkId of this.reserve.settleTask(id, task))
      this.#signaledKeys.add(addressKey(networkId));
  }

  settleNode(id: string, node: Node | undefined): void {
    this.settle(nodeKey(id), node === undefined ? [] : claimsOfNode(node));
    for (const networkId of this.reserve.settleNode(id, node))
      this.#signaledKeys.add(addressKey(networkId));
  }

  isFull(network: Network): boolean {
    if (hasMoreAddresses(this.held, network, 0)) return false;
    this.#foundFull.add(network.id);
    return true;
  }

  /** Returns true, once, after an address is released on a network that `isFull` reported as full. */
  takeFreed(): boolean {
    const hasFreed = this.#hasFreed;
    this.#hasFreed = false;
    return hasFreed;
  }

  /** Ignores virtual IPs on removed networks, which a service can retain while its allocation is blocked. */
  settleService(service: Service, view: ReadView): void {
    const claims = claimsOfService(service).filter(({ space }) => {
      const networkId = networkOfSpace(space);
      return networkId === undefined || view.get("network", networkId) !== undefined;
    });
    this.settle(serviceKey(service.id), claims);
    this.settleReservations(service.id, reservationsOfService(service, view));
  }

  settleNetwork(network: Network): void {
    const { id, ipam } = network;
    const subnets = (ipam?.configs ?? []).flatMap(({ subnet }) => parseSubnet(subnet) ?? []);
    this.settle(networkKey(id), claimsOfNetwork(network));
    this.subnets.set(id, subnets);
  }

  /** A task with the address of a host on the same LAN would cut that host off. */
  settleHosts(network: Network, view: ReadView): void {
    if (!isLanNetwork(network)) return;
    const addresses = view.find("node", { by: "all" }).flatMap(hostAddressesOf);
    this.settle(hostsKey(network.id), toClaims(network.id, addresses));
  }

  /** Lets a new leader recover removed networks from the copies embedded in their tasks. */
  findLingering({ networks, status }: Task, view: ReadView): void {
    if (isTerminal(status.state)) return;
    for (const { network } of networks) {
      if (network === undefined || this.#lingering.has(network.id)) continue;
      if (view.get("network", network.id) !== undefined) continue;
      this.#lingering.add(network.id);
      this.settleNetwork(network);
    }
  }

  /** Handles the removal of a network from the store. */
  dropNetwork(id: string, view: ReadView): void {
    this.#lingering.add(id);
    this.settleReservations(id, []);
    this.settle(hostsKey(id), []);
    for (const service of view.find("service", { by: "all" })) {
      const isThere = service.endpoint?.virtualIps.some(({ networkId }) => networkId === id);
      if (isThere || this.reservations.has(reservationKey(service.id)))
        this.settleService(service, view);
    }
    this.#forgetNetwork(id);
  }

  /**
   * Releases a removed network's subnets and VXLAN IDs once its last task has stopped. Reusing them earlier would mix
   * the traffic of the old and new networks.
   */
  #forgetNetwork(id: string): void {
    const key = networkKey(id);
    if (!this.#lingering.has(id) || this.held.isUsedByOthers(addressSpace(id), key)) return;
    this.#lingering.delete(id);
    this.subnets.delete(id);
    this.#signaledKeys.add(subnetKey).add(key);
    this.settle(key, []);
  }
}
