// An index of the swarm's overlay networks and their endpoints, built from one manager's copy of the store. Nodes look
// up endpoints by network, and the store has no such index.

import type {
  CarriedEndpoint,
  CarriedNetwork,
  CarriedService,
  Network,
  Task,
} from "@swarmkit/proto/types";
import { gatewayName } from "@swarmkit/spec/gateway";
import { inForce } from "@swarmkit/spec/in-force";
import { encryptsNetworks, withEncryption } from "@swarmkit/spec/overlay";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import { isEqual } from "../lib/equal.ts";
import {
  factsOf,
  type NodeFacts,
  placesOfNode,
  placesOfTask,
  toCarriedNetwork,
  toCarriedService,
} from "../model/networks/overlay-records.ts";
import { findGatewayNetwork, isIsolatedNetwork } from "../routes/gateway.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { findTargetPorts, isExposed } from "./target-ports.ts";

/** A change that may have to be sent to a follower. */
export interface IndexChange {
  readonly kind: "network" | "endpoint" | "service";
  readonly id: string;
  readonly networkId: string;
  /** The task or node that owns the endpoint. Empty for networks and services. */
  readonly ownerId: string;
}

/** The endpoints and services of one network. */
interface Members {
  readonly endpoints: Map<string, CarriedEndpoint>;
  readonly serviceIds: Set<string>;
}

const unknownNode: NodeFacts = {
  address: "",
  privateAddress: "",
  routing: "closed",
  endedTaskIds: [],
  isShuttingDown: false,
  byGossip: false,
  description: { hostname: "" },
};

export class EndpointIndex {
  readonly #networks = new Map<string, CarriedNetwork>();
  readonly #members = new Map<string, Members>();
  readonly #services = new Map<string, CarriedService>();
  /** Endpoints by task ID or node ID. */
  readonly #byOwner = new Map<string, readonly CarriedEndpoint[]>();
  readonly #nodes = new Map<string, NodeFacts>();
  /** Docker Engine nodes, which learn about networks only through gossip. */
  readonly #engines = new Set<string>();
  /** The nodes whose tasks get connections only if their service has no others. */
  readonly #avoided = new Set<string>();
  /** The services for which that may have changed. */
  readonly #unsettledIds = new Set<string>();
  #changes: IndexChange[] = [];
  #encryptsAll = false;
  #areMostAvoided = false;

  /** Rebuilds the index from the current state of the store. */
  start(view: ReadView): void {
    for (const known of [this.#networks, this.#members, this.#services]) known.clear();
    this.#byOwner.clear();
    this.#nodes.clear();
    this.#engines.clear();
    this.#avoided.clear();
    this.#putNetworks(view);
    for (const object of view.find("node", { by: "all" })) {
      this.#take({ table: "node", kind: "create", object }, view);
    }
    for (const object of view.find("service", { by: "all" })) {
      this.#take({ table: "service", kind: "create", object }, view);
    }
    for (const object of view.find("task", { by: "all" })) {
      this.#take({ table: "task", kind: "create", object }, view);
    }
    this.#keepLastBackends(view);
    this.#changes = [];
  }

  /** Applies a commit. `view` is the state after that commit, or a later state. */
  handle(commit: Commit, view: ReadView): readonly IndexChange[] {
    this.#changes = [];
    for (const event of commit.events) this.#take(event, view);
    this.#keepLastBackends(view);
    return this.#changes;
  }

  get hasEngines(): boolean {
    return this.#engines.size > 0;
  }

  /** Returns the networks in which a node has an endpoint of its own. */
  networksOf(nodeId: string): readonly string[] {
    return (this.#byOwner.get(nodeId) ?? []).map(({ networkId }) => networkId);
  }

  network(id: string): CarriedNetwork | undefined {
    return this.#networks.get(id);
  }

  endpoint(networkId: string, id: string): CarriedEndpoint | undefined {
    return this.#members.get(networkId)?.endpoints.get(id);
  }

  service(id: string): CarriedService | undefined {
    return this.#services.get(id);
  }

  endpointIds(networkId: string): Iterable<string> {
    return this.#members.get(networkId)?.endpoints.keys() ?? [];
  }

  serviceIds(networkId: string): Iterable<string> {
    return this.#members.get(networkId)?.serviceIds ?? [];
  }

  #take(event: StoreEvent, view: ReadView): void {
    const isGone = event.kind === "remove";
    switch (event.table) {
      case "cluster": {
        if (encryptsNetworks(event.object.spec) !== this.#encryptsAll) this.#putNetworks(view);
        return;
      }
      case "network": {
        if (isGone) this.#setNetwork(event.object.id, undefined);
        else this.#putNetwork(event.object, view);
        return;
      }
      case "service": {
        const { id, spec } = event.object;
        const network = spec.annotations.name === gatewayName && findGatewayNetwork(view);
        if (network) this.#putNetwork(network, view);
        // A hold's record belongs to the service as the view has it.
        const service = isGone ? undefined : view.get("service", id);
        this.#setService(id, service && toCarriedService(inForce(view, service)));
        if (event.kind !== "update" || service === undefined || !isExposed(view, service)) return;
        for (const task of view.find("task", { by: "service", serviceId: id }))
          if (this.#byOwner.has(task.id)) this.#setTask(task, view);
        return;
      }
      case "task": {
        if (this.#avoided.size > 0) this.#unsettledIds.add(event.object.serviceId);
        if (isGone) this.#setEndpoints(event.object.id, []);
        else this.#setTask(event.object, view);
        return;
      }
      case "node": {
        const { id } = event.object;
        if (!isGone && usesGossip(event.object)) this.#engines.add(id);
        else this.#engines.delete(id);
        this.#setEndpoints(id, isGone ? [] : placesOfNode(event.object));
        this.#setFacts(id, isGone ? undefined : factsOf(event.object), view);
      }
    }
  }

  #putNetworks(view: ReadView): void {
    this.#encryptsAll = encryptsNetworks(findCluster(view)?.spec);
    for (const network of view.find("network", { by: "all" })) this.#putNetwork(network, view);
  }

  #putNetwork(network: Network, view: ReadView): void {
    const record = toCarriedNetwork(network, isIsolatedNetwork(view, network));
    this.#setNetwork(
      network.id,
      record && this.#encryptsAll ? { ...record, options: withEncryption(record.options) } : record,
    );
  }

  #setNetwork(id: string, record: CarriedNetwork | undefined): void {
    if (isEqual(this.#networks.get(id), record)) return;
    if (record === undefined) this.#networks.delete(id);
    else this.#networks.set(id, record);
    this.#changes.push({ kind: "network", id, networkId: id, ownerId: "" });
  }

  #setService(id: string, record: CarriedService | undefined): void {
    const before = this.#services.get(id);
    if (isEqual(before, record)) return;
    for (const { networkId } of before?.places ?? []) {
      this.#members.get(networkId)?.serviceIds.delete(id);
      this.#dropIfEmpty(networkId);
    }
    if (record === undefined) this.#services.delete(id);
    else this.#services.set(id, record);
    for (const { networkId } of record?.places ?? []) this.#membersOf(networkId).serviceIds.add(id);
    const networkIds = [...(before?.places ?? []), ...(record?.places ?? [])].map(
      (attachment) => attachment.networkId,
    );
    for (const networkId of new Set(networkIds)) {
      this.#changes.push({ kind: "service", id, networkId, ownerId: "" });
    }
  }

  #setTask(task: Task, view: ReadView): void {
    if (this.#avoided.size > 0) this.#unsettledIds.add(task.serviceId);
    const node = this.#factsFor(task);
    if (node.routing !== "last-resort") this.#routeTask(task, node, view);
    // A standalone container has no alternative.
    else if (task.serviceId === "") this.#routeTask(task, { ...node, routing: "open" }, view);
  }

  #factsFor({ nodeId }: Task): NodeFacts {
    return this.#nodes.get(nodeId) ?? unknownNode;
  }

  /** Sets the endpoints of the tasks on avoided nodes, which depend on the other tasks of their services. */
  #keepLastBackends(view: ReadView): void {
    const isAvoided = ({ nodeId }: Task): boolean => this.#avoided.has(nodeId);
    // One firewall change can affect most nodes, and the first one to be repaired cannot take all the load.
    const areMostAvoided = this.#avoided.size > this.#nodes.size / 2;
    if (areMostAvoided !== this.#areMostAvoided) {
      this.#areMostAvoided = areMostAvoided;
      for (const { id } of view.find("service", { by: "all" })) this.#unsettledIds.add(id);
    }
    this.#unsettledIds.delete("");
    for (const serviceId of this.#unsettledIds) {
      const tasks = view.find("task", { by: "service", serviceId });
      const hasOthers = tasks.some(
        (it) => !isAvoided(it) && this.#byOwner.get(it.id)?.[0]?.state === "ACTIVE",
      );
      const routing = hasOthers && !areMostAvoided ? "last-resort" : "open";
      for (const task of tasks.filter(isAvoided)) {
        const node = this.#factsFor(task);
        // Nodes confirm only that they have dropped a draining task, and a shutdown waits for that.
        const isWithdrawn = hasOthers && node.isShuttingDown;
        this.#routeTask(task, { ...node, routing: isWithdrawn ? "closed" : routing }, view);
      }
    }
    this.#unsettledIds.clear();
  }

  #routeTask(task: Task, node: NodeFacts, view: ReadView): void {
    this.#setEndpoints(
      task.id,
      placesOfTask(task, node, () => findTargetPorts(view, task)),
    );
  }

  /** Replaces the endpoints of a task or node. */
  #setEndpoints(ownerId: string, records: readonly CarriedEndpoint[]): void {
    const before = this.#byOwner.get(ownerId) ?? [];
    if (isEqual(before, records)) return;
    for (const { id, networkId } of before) {
      if (records.some((record) => record.id === id)) continue;
      this.#members.get(networkId)?.endpoints.delete(id);
      this.#dropIfEmpty(networkId);
      this.#changes.push({ kind: "endpoint", id, networkId, ownerId });
    }
    for (const record of records) {
      const { id, networkId } = record;
      const { endpoints } = this.#membersOf(networkId);
      if (isEqual(endpoints.get(id), record)) continue;
      endpoints.set(id, record);
      this.#changes.push({ kind: "endpoint", id, networkId, ownerId });
    }
    if (records.length === 0) this.#byOwner.delete(ownerId);
    else this.#byOwner.set(ownerId, records);
  }

  #setFacts(id: string, facts: NodeFacts | undefined, view: ReadView): void {
    if (isEqual(this.#nodes.get(id), facts)) return;
    if (facts === undefined) this.#nodes.delete(id);
    else this.#nodes.set(id, facts);
    if (facts?.routing === "last-resort") this.#avoided.add(id);
    else this.#avoided.delete(id);
    for (const task of view.find("task", { by: "node", nodeId: id })) this.#setTask(task, view);
  }

  #membersOf(networkId: string): Members {
    const known = this.#members.get(networkId);
    if (known !== undefined) return known;
    const members: Members = { endpoints: new Map(), serviceIds: new Set() };
    this.#members.set(networkId, members);
    return members;
  }

  #dropIfEmpty(networkId: string): void {
    const members = this.#members.get(networkId);
    if (members?.endpoints.size === 0 && members.serviceIds.size === 0) {
      this.#members.delete(networkId);
    }
  }
}
