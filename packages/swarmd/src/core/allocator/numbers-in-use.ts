import type { Network, Node, Service, Task } from "@swarmkit/proto/types";
import { isTerminal, parseSubnet, type Subnet } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";
import { hasMoreAddresses } from "./addresses.ts";
import {
  addressSpace,
  type Claim,
  claimsOfNetwork,
  claimsOfNode,
  claimsOfService,
  claimsOfTask,
  networkOfSpace,
} from "./claims.ts";
import { HeldNumbers } from "./held-numbers.ts";
import {
  addressKey,
  networkKey,
  nodeKey,
  numberKey,
  serviceKey,
  spaceKey,
  subnetKey,
  taskKey,
} from "./keys.ts";
import { NodeReserve } from "./node-reserve.ts";

/**
 * The numbers and subnets in use. They are read from the objects: after each write and each commit they are what
 * the newest state says, so nothing is lost or given twice when leaders change.
 */
export class NumbersInUse {
  readonly held: HeldNumbers = new HeldNumbers();
  readonly subnets: Map<string, readonly Subnet[]> = new Map();
  readonly reserve: NodeReserve = new NodeReserve();
  /** Networks that the scheduler has found full, and whether one of them has had an address freed since. */
  readonly #foundFull = new Set<string>();
  #hasFreed = false;
  /** Networks that are gone from the store while tasks on them have not stopped yet. */
  readonly #lingering = new Set<string>();
  readonly #news: Set<string>;

  /** The keys of what becomes free are added to `news`. */
  constructor(news: Set<string>) {
    this.#news = news;
  }

  /** Takes over what an object holds in the store. */
  settle(owner: string, claims: readonly Claim[]): void {
    for (const claim of this.held.settle(owner, claims)) {
      this.#news.add(spaceKey(claim.space)).add(numberKey(claim));
      const networkId = networkOfSpace(claim.space) ?? "";
      if (this.#foundFull.delete(networkId)) this.#hasFreed = true;
      this.#forgetNetwork(networkId);
    }
  }

  settleTask(id: string, task: Task | undefined): void {
    this.settle(taskKey(id), task === undefined ? [] : claimsOfTask(task));
    for (const networkId of this.reserve.settleTask(id, task))
      this.#news.add(addressKey(networkId));
  }

  settleNode(id: string, node: Node | undefined): void {
    this.settle(nodeKey(id), node === undefined ? [] : claimsOfNode(node));
    for (const networkId of this.reserve.settleNode(id, node))
      this.#news.add(addressKey(networkId));
  }

  isFull(network: Network): boolean {
    if (hasMoreAddresses(this.held, network, 0)) return false;
    this.#foundFull.add(network.id);
    return true;
  }

  /** True once after an address has become free on a network that `isFull` found full. */
  takeFreed(): boolean {
    const hasFreed = this.#hasFreed;
    this.#hasFreed = false;
    return hasFreed;
  }

  /** An address on a network that is gone, which a service has while it waits for others, holds nothing. */
  settleService(service: Service, view: ReadView): void {
    const claims = claimsOfService(service).filter(({ space }) => {
      const networkId = networkOfSpace(space);
      return networkId === undefined || view.get("network", networkId) !== undefined;
    });
    this.settle(serviceKey(service.id), claims);
  }

  settleNetwork(network: Network): void {
    const { id, ipam } = network;
    const subnets = (ipam?.configs ?? []).flatMap(({ subnet }) => parseSubnet(subnet) ?? []);
    this.settle(networkKey(id), claimsOfNetwork(network));
    this.subnets.set(id, subnets);
  }

  /** For a new leader: of networks that are gone, their tasks have copies. */
  findLingering({ networks, status }: Task, view: ReadView): void {
    if (isTerminal(status.state)) return;
    for (const { network } of networks) {
      if (network === undefined || this.#lingering.has(network.id)) continue;
      if (view.get("network", network.id) !== undefined) continue;
      this.#lingering.add(network.id);
      this.settleNetwork(network);
    }
  }

  /** The network is gone from the store. */
  dropNetwork(id: string, view: ReadView): void {
    this.#lingering.add(id);
    for (const service of view.find("service", { by: "all" })) {
      const isThere = service.endpoint?.virtualIps.some(({ networkId }) => networkId === id);
      if (isThere) this.settleService(service, view);
    }
    this.#forgetNetwork(id);
  }

  /**
   * Subnet and VXLAN ids of a removed network are free when its last task has stopped: until then packets
   * of both networks would meet.
   */
  #forgetNetwork(id: string): void {
    const key = networkKey(id);
    if (!this.#lingering.has(id) || this.held.isUsedByOthers(addressSpace(id), key)) return;
    this.#lingering.delete(id);
    this.subnets.delete(id);
    this.#news.add(subnetKey).add(key);
    this.settle(key, []);
  }
}
