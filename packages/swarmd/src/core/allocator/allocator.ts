// Allocates subnets and VXLAN IDs to networks, ports and virtual IPs to services, and network attachments to tasks and
// nodes. An allocated task moves from NEW to PENDING. If a resource is unavailable, the task waits and its status gives
// the reason (docs/inside/networks.md).
//
// Reads those four tables and the cluster's address pools. Writes Network.driverState, Network.ipam, Service.endpoint,
// Node.attachments, and Task.networks, Task.endpoint, Task.status and the labels of a task's identity (NEW and PENDING only).
import type { Network, Service, Task } from "@swarmkit/proto/types";
import { isIngress, isTerminal, isWanted, type Subnet } from "@swarmkit/spec";
import { inForce } from "@swarmkit/spec/in-force";
import { addressPoolsOf, hostSubnetsOf, toDefaultPools } from "@swarmkit/spec/overlay";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { assert } from "../lib/assert.ts";
import { isEqual } from "../lib/equal.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { overlayNetworkIds } from "../model/networks/overlay-networks.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { type Component, listInherited, type Term } from "../store/component.ts";
import type { NodeAddresses } from "../store/node-addresses.ts";
import type { SteadyServices } from "../store/steady-services.ts";
import { isMereProgress } from "../store/task-progress.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import { allocateNetwork } from "./allocate-network.ts";
import { allocateNode, listUsedNetworks } from "./allocate-node.ts";
import { allocateService, isAllocated, type ServiceFacts } from "./allocate-service.ts";
import { allocateTask } from "./allocate-task.ts";
import { waitFor } from "./allocation.ts";
import { findLostTasks, reservationsOfNetwork, revokeFixedAddresses } from "./fixed-addresses.ts";
import {
  addressKey,
  ingressKey,
  isForAll,
  networkKey,
  nodeKey,
  serviceKey,
  subnetKey,
  taskKey,
} from "./keys.ts";
import { changesHostAddresses, findChangedNodes } from "./node-changes.ts";
import { NumbersInUse } from "./numbers-in-use.ts";
import { WaitingList } from "./waiting-list.ts";

/** SwarmKit's status message for a task that is waiting for the scheduler. */
const pendingMessage = "pending task scheduling";

export interface AllocatorOptions {
  /**
   * Returns the subnets of the leader's host. A new swarm allocates its ingress network before any node has reported
   * its subnets.
   */
  readonly readHostSubnets?: (() => readonly Subnet[]) | undefined;
}

export class Allocator implements Component {
  readonly name = "allocator";
  readonly #waiting = new WaitingList();
  /**
   * The reason why each blocked network or service is unallocated, by wait key. It is copied to the status of their
   * tasks.
   */
  readonly #problems = new Map<string, string>();
  /** Wait keys that have been signaled since the waiters were last retried. */
  readonly #signaledKeys = new Set<string>();
  readonly #inUse = new NumbersInUse(this.#signaledKeys);
  /** The version of each service that was fully allocated, keyed by service ID. */
  readonly #served = new Map<string, Service>();
  #ingressId: string | undefined;
  /** Set during the start of a plan, which checks every node but must not read every task. */
  #listNetworksOn: ((nodeId: string) => readonly Network[]) | undefined;
  readonly #options: AllocatorOptions;

  /** The scheduler's view of node addresses. */
  readonly nodeAddresses: NodeAddresses = {
    isAttached: (nodeId, networkId) => this.#inUse.reserve.isAttached(nodeId, networkId),
    isFull: (network) => this.#inUse.isFull(network),
    takeFreed: () => this.#inUse.takeFreed(),
    attach: ({ networks, nodeId }, store) => {
      const isAttached = (id: string): boolean => this.#inUse.reserve.isAttached(nodeId, id);
      if (!overlayNetworkIds(networks).every(isAttached)) this.#allocateNode(nodeId, store);
    },
  };

  constructor(options: AllocatorOptions = {}) {
    this.#options = options;
  }

  start(store: Batch, now: Millis, term?: Term): void {
    const networks = store.find("network", { by: "all" });
    const services = store.find("service", { by: "all" });
    const nodes = store.find("node", { by: "all" });
    const tasks = listInherited(store, term);
    if (term?.steady !== undefined) this.#defer(term.steady, tasks, store);
    // Load all existing allocations before making new ones.
    for (const network of networks) this.#learnNetwork(network, store);
    for (const service of services) this.#inUse.settleService(service, store);
    for (const node of nodes) this.#inUse.settleNode(node.id, node);
    for (const task of tasks) {
      revokeFixedAddresses(task, store);
      this.#inUse.settleTask(task.id, task);
      this.#inUse.findLingering(task, store);
    }
    // The ingress network gets the first subnet, as in SwarmKit.
    for (const network of networks.filter(isIngress)) this.#allocateNetwork(network.id, store);
    for (const { id } of networks) this.#allocateNetwork(id, store);
    for (const { id } of services) this.#allocateService(id, store);
    for (const { id, status } of tasks) {
      if (status.state === "NEW") this.#allocateTask(id, store, now);
    }
    for (const { id } of nodes) this.#allocateNode(id, store);
    this.#serveWaiting(store, now);
    this.#listNetworksOn = undefined;
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const task of findLostTasks(commit, store)) revokeFixedAddresses(task, store);
    if (commit.events.some(changesHostAddresses)) {
      for (const network of store.find("network", { by: "all" }).filter(isAllocated))
        this.#inUse.settleHosts(network, store);
    }
    // Reserve fixed addresses before any other object of this commit can take them.
    for (const { table, object } of commit.events) {
      const service = table === "service" ? store.get("service", object.id) : undefined;
      if (service !== undefined) this.#inUse.settleService(service, store);
    }
    // Allocate in dependency order: networks, then services, then tasks.
    for (const { table, object } of commit.events) {
      if (table === "network") this.#allocateNetwork(object.id, store);
      // The address pools may have grown.
      if (table === "cluster") this.#signaledKeys.add(subnetKey);
    }
    for (const { table, object } of commit.events) {
      if (table === "service") this.#allocateService(object.id, store);
    }
    for (const event of commit.events) {
      if (event.table === "task" && affectsAllocation(event))
        this.#allocateTask(event.object.id, store, now);
    }
    for (const id of findChangedNodes(commit)) this.#allocateNode(id, store);
    for (const event of commit.events) {
      if (event.table === "task") this.#serveSuccessor(event.object, store, now);
    }
    this.#serveWaiting(store, now);
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }

  /**
   * Creates a NEW task. If it can be allocated immediately, it is created as PENDING, which saves a write and a Raft
   * round trip. Otherwise it is handled like any other task once it is committed.
   */
  addTask(task: Task, store: Batch, now: Millis): void {
    const service = store.get("service", task.serviceId);
    const isServed = service !== undefined && this.#served.get(service.id) === service;
    const state = isServed ? allocateTask(task, service, this.#facts(store)) : undefined;
    const first = state?.ok === true ? { ...toPending(task, now), ...state.value } : task;
    store.update((transaction) => {
      assert(transaction.create("task", first).ok, `task ${task.id} already exists`);
    });
    // Without networks, a task holds nothing. A failed attempt may have left tentative picks.
    if (state?.ok === true && first.networks.length === 0) return;
    this.#inUse.settleTask(task.id, store.get("task", task.id) ?? task);
  }

  /**
   * Returns a sorted list of all allocations and waiters. Two allocators that have seen the same store state return the
   * same list, regardless of their history.
   */
  describe(): readonly string[] {
    const { held, subnets } = this.#inUse;
    return [
      ...held.all().map(({ space, number }) => `${space}: ${number}`),
      ...[...subnets.keys()].map((networkId) => `subnets of ${networkId}`),
      ...[...this.#waiting.waiters()].map((waiter) => `${waiter} waits`),
    ].sort();
  }

  #defer(steady: SteadyServices, others: readonly Task[], store: Batch): void {
    this.#inUse.defer(steady);
    const byNode = Map.groupBy(others, ({ nodeId }) => nodeId);
    this.#listNetworksOn = (nodeId) => {
      const tasks = (byNode.get(nodeId) ?? []).flatMap(({ id }) => store.get("task", id) ?? []);
      const ids = [...(steady.loadOn(nodeId)?.networks.keys() ?? [])];
      return [...ids.flatMap((id) => store.get("network", id) ?? []), ...listUsedNetworks(tasks)];
    };
  }

  #learnNetwork(network: Network, store: Batch): void {
    const { id } = network;
    if (!isAllocated(network)) return;
    this.#inUse.settleNetwork(network);
    this.#inUse.settleHosts(network, store);
    this.#inUse.settleReservations(id, reservationsOfNetwork(network));
    this.#solve(networkKey(id));
    if (isIngress(network) && this.#ingressId !== id) this.#setIngress(id);
  }

  #setIngress(id: string | undefined): void {
    this.#ingressId = id;
    this.#signaledKeys.add(ingressKey);
  }

  #allocateNetwork(id: string, store: Batch): void {
    const network = store.get("network", id);
    if (network === undefined) {
      if (this.#ingressId === id) this.#setIngress(undefined);
      this.#solve(networkKey(id));
      this.#inUse.dropNetwork(id, store);
      return;
    }
    if (!isAllocated(network)) {
      const facts = {
        held: this.#inUse.held,
        subnets: this.#inUse.subnets,
        view: store,
        defaults: toDefaultPools(addressPoolsOf(findCluster(store))),
        hostSubnets: [
          ...(this.#options.readHostSubnets?.() ?? []),
          ...store
            .find("node", { by: "all" })
            .filter((node) => !isPendingNode(node))
            .flatMap(hostSubnetsOf),
        ],
      };
      const state = allocateNetwork(network, facts);
      if (!state.ok) {
        this.#inUse.settle(networkKey(id), []);
        this.#hold(networkKey(id), state);
        return;
      }
      store.update((transaction) => {
        const current = transaction.get("network", id);
        if (current !== undefined) transaction.update("network", { ...current, ...state.value });
      });
    }
    this.#learnNetwork(store.get("network", id) ?? network, store);
  }

  #allocateService(id: string, store: Batch): void {
    const key = serviceKey(id);
    const service = store.get("service", id);
    this.#served.delete(id);
    if (service === undefined) {
      this.#inUse.settle(key, []);
      this.#inUse.settleReservations(id, []);
      this.#solve(key);
      return;
    }
    this.#inUse.settleService(service, store);
    const endpoint = allocateService(inForce(store, service), this.#facts(store));
    if (!endpoint.ok) {
      this.#inUse.settleService(service, store);
      this.#hold(key, endpoint);
      return;
    }
    if (endpoint.value !== undefined && !isEqual(endpoint.value, service.endpoint)) {
      store.update((transaction) => {
        const current = transaction.get("service", id);
        if (current === undefined) return;
        transaction.update("service", { ...current, endpoint: endpoint.value });
      });
    }
    const served = store.get("service", id) ?? service;
    this.#inUse.settleService(served, store);
    this.#served.set(id, served);
    this.#solve(key);
  }

  /** Gives priority to the task that replaces `ended`. Otherwise a rolling update on a full network would stall. */
  #serveSuccessor(ended: Task, store: Batch, now: Millis): void {
    const { networks, nodeId, serviceId, slot, status } = ended;
    if (
      !isTerminal(status.state) ||
      !networks.some(({ network }) => this.#waiting.hasWaiters(addressKey(network?.id ?? "")))
    )
      return;
    const successor = store
      .find("task", { by: "slot", serviceId, slot })
      .find(
        (task) =>
          task.status.state === "NEW" && isWanted(task) && (slot > 0 || task.nodeId === nodeId),
      );
    if (successor !== undefined)
      this.#allocateTask(successor.id, store, now, { isSuccessor: true });
  }

  /** Allocates a NEW task. A task past NEW is already allocated, but releases its addresses once it stops. */
  #allocateTask(id: string, store: Batch, now: Millis, { isSuccessor = false } = {}): void {
    const key = taskKey(id);
    const task = store.get("task", id);
    if (task?.status.state !== "NEW") {
      this.#inUse.settleTask(id, task);
      revokeFixedAddresses(task, store);
      this.#waiting.set(key, []);
      return;
    }
    const service = store.get("service", task.serviceId);
    const problem = this.#problems.get(serviceKey(task.serviceId));
    const facts = { ...this.#facts(store), ...(isSuccessor && { reserveOf: () => 0 }) };
    const state = problem === undefined ? allocateTask(task, service, facts) : waitFor(problem);
    if (state.ok || state.why !== task.status.err) {
      store.update((transaction) => {
        const current = transaction.get("task", id);
        if (current?.status.state !== "NEW") return;
        const next = state.ok
          ? { ...toPending(current, now), ...state.value }
          : toWaiting(current, state.why, now);
        transaction.update("task", next);
      });
    }
    this.#inUse.settleTask(id, store.get("task", id) ?? task);
    // Also wait on the service, since an update may remove the need for the missing resource.
    this.#waiting.set(key, state.ok ? [] : [...state.waitsFor, serviceKey(task.serviceId)]);
  }

  #allocateNode(id: string, store: Batch): void {
    const key = nodeKey(id);
    const node = store.get("node", id);
    if (node === undefined) {
      this.#inUse.settleNode(id, undefined);
      this.#waiting.set(key, []);
      return;
    }
    const { ingress } = this.#facts(store);
    const networks =
      this.#listNetworksOn?.(id) ??
      listUsedNetworks(store.find("task", { by: "node", nodeId: id }));
    const { attachments, waitsFor } = allocateNode(node, {
      held: this.#inUse.held,
      networks,
      ingress,
      view: store,
    });
    if (!isEqual(attachments, node.attachments)) {
      store.update((transaction) => {
        const current = transaction.get("node", id);
        if (current !== undefined) transaction.update("node", { ...current, attachments });
      });
    }
    this.#inUse.settleNode(id, store.get("node", id) ?? node);
    // Every node takes part in the routing mesh, so it must be reallocated when the ingress network changes.
    this.#waiting.set(key, [...waitsFor, ingressKey]);
  }

  #facts(view: Batch): ServiceFacts {
    const ingress =
      this.#ingressId === undefined ? undefined : view.get("network", this.#ingressId);
    const reserveOf = (id: string): number => this.#inUse.reserve.sizeOf(id, view.count("node"));
    const { held, reservations } = this.#inUse;
    return { held, reservations, view, ingress, reserveOf, problems: this.#problems };
  }

  /** Marks a network or service as blocked, which also blocks the objects that depend on it. */
  #hold(key: string, { why, waitsFor }: ReturnType<typeof waitFor> & { readonly ok: false }): void {
    this.#waiting.set(key, waitsFor);
    if (this.#problems.get(key) === why) return;
    this.#problems.set(key, why);
    this.#signaledKeys.add(key);
  }

  /** Marks a network or service as no longer blocked, because it was allocated or removed. */
  #solve(key: string): void {
    this.#waiting.set(key, []);
    this.#problems.delete(key);
    this.#signaledKeys.add(key);
  }

  /** Retries the waiters of every signaled key. Resources that they release signal further keys. */
  #serveWaiting(store: Batch, now: Millis): void {
    for (const key of this.#signaledKeys) {
      this.#signaledKeys.delete(key);
      const waiters = this.#waiting.waitersOf(key);
      if (waiters.length === 0) continue;
      // Nodes go first, because their tasks already hold addresses and cannot start without the node's.
      const { nodes = [], others = [] } = Object.groupBy(waiters, (waiter) =>
        waiter.startsWith(nodeKey("")) ? "nodes" : "others",
      );
      for (const waiter of [...nodes, ...others]) {
        this.#tryAgain(waiter, store, now);
        // If one waiter still cannot get the resource, neither can the rest.
        if (!isForAll(key) && this.#waiting.isWaiting(waiter, key)) break;
      }
    }
  }

  #tryAgain(waiter: string, store: Batch, now: Millis): void {
    const [table, id = ""] = waiter.split(" ");
    if (table === "network") this.#allocateNetwork(id, store);
    if (table === "service") this.#allocateService(id, store);
    if (table === "task") this.#allocateTask(id, store, now);
    if (table === "node") this.#allocateNode(id, store);
  }
}

/**
 * Whether a task event affects allocation. A task that is past NEW and has no networks neither needs nor holds
 * anything.
 */
function affectsAllocation(event: StoreEvent & { readonly table: "task" }): boolean {
  const isOfInterest = ({ networks, status }: Task): boolean =>
    status.state === "NEW" || networks.length > 0;
  if (event.kind !== "update") return isOfInterest(event.object);
  return (isOfInterest(event.old) || isOfInterest(event.object)) && !isMereProgress(event);
}

function toPending(task: Task, now: Millis): Task {
  const timestamp = toTimestamp(now);
  const status = {
    ...task.status,
    state: "PENDING",
    message: pendingMessage,
    err: "",
    timestamp,
  } as const;
  return { ...task, status };
}

function toWaiting(task: Task, err: string, now: Millis): Task {
  return { ...task, status: { ...task.status, err, timestamp: toTimestamp(now) } };
}
