// Spreads the members of a cluster over hosts. The scheduler and the rebalancer compare nodes by the same cost.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { drainedFrom, listMembers } from "@swarmkit/spec/clusters";
import { takesTasks } from "@swarmkit/spec/fitness";
import { listZones } from "../../model/spread-labels.ts";
import type { ReadView } from "../../store/types.ts";
import type { Filter } from "../filter.ts";
import type { NodeInfo } from "../node-info.ts";
import { type Cost, compareCosts, PlaceCounts } from "./rule-filter.ts";

export class MemberSpread {
  readonly #hosts = new PlaceCounts(({ id }) => id);
  /** The service's members in each of its zones, then the cluster's members there, and last those on the host. */
  readonly #counts: readonly PlaceCounts[];

  /** Does not count the service's `placedSlots`, whose nodes are about to be chosen. */
  constructor(view: ReadView, service: Service, placedSlots: ReadonlySet<number> = new Set()) {
    const countZones = () => listZones(service).map((zoneOf) => new PlaceCounts(zoneOf));
    const [own, all] = [countZones(), [...countZones(), this.#hosts]];
    this.#counts = [...own, ...all];
    for (const member of listMembers(view, service)) {
      const [node, isOwn] = [view.get("node", member.nodeId), member.service.id === service.id];
      if (node === undefined || (isOwn && placedSlots.has(member.slot))) continue;
      for (const counts of isOwn ? this.#counts : all) counts.add(node);
    }
  }

  costOf(node: Node, leaving?: readonly Node[]): Cost {
    return this.#counts.map((counts) => counts.at(node, leaving));
  }

  /** Whether a member that moves would share its host with more members than before. */
  isCrowdedBy(source: Node, target: Node): boolean {
    return this.#hosts.at(target) >= this.#hosts.at(source);
  }

  add(node: Node): void {
    for (const counts of this.#counts) counts.add(node);
  }

  /** Returns a filter that passes the cheapest of the nodes, until they get a member. `nodes` must not be empty. */
  preferAmong(nodes: readonly NodeInfo[]): Filter {
    const least = nodes
      .map(({ node }) => this.costOf(node))
      .reduce((best, cost) => (compareCosts(cost, best) < 0 ? cost : best));
    return {
      reason: "cluster-member",
      isStatic: false,
      passes: ({ node }) => compareCosts(this.costOf(node), least) <= 0,
    };
  }
}

/** Keeps a member that a drain has displaced off the other members' hosts, until its node returns or is removed. */
export function drainFilters(task: Task, view: ReadView): readonly Filter[] {
  const originId = drainedFrom(task);
  const origin = originId === undefined ? undefined : view.get("node", originId);
  if (origin === undefined || takesTasks(origin)) return [];
  const occupied = new Set(
    listMembers(view, view.get("service", task.serviceId))
      .filter(({ service, slot }) => service.id !== task.serviceId || slot !== task.slot)
      .map(({ nodeId }) => nodeId),
  );
  return [{ reason: "cluster-member", isStatic: true, passes: ({ id }) => !occupied.has(id) }];
}
