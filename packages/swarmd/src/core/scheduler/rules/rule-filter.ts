// A filter whose result depends on where other tasks are. It counts them once, when it is created.
import type { Node } from "@swarmkit/proto/types";
import type { NodeAttribute } from "@swarmkit/spec/placement";
import type { Filter } from "../filter.ts";
import type { NodeInfo } from "../node-info.ts";

export interface RuleFilter extends Filter {
  readonly isSoft: boolean;
  /** Nodes that agree in this attribute get the same result. */
  readonly attribute: NodeAttribute;
  /** `leaving` has the node of each task of the same service that does not count, because the new task replaces it. */
  passes(node: NodeInfo, leaving?: readonly Node[]): boolean;
  /** Called when a task of the service has been assigned to the node. */
  add(node: Node): void;
}

/** Counts tasks by the value of a node attribute. Nodes without the attribute belong to no place. */
export class PlaceCounts {
  readonly #attribute: NodeAttribute;
  readonly #counts = new Map<string, number>();
  #total = 0;

  constructor(attribute: NodeAttribute) {
    this.#attribute = attribute;
  }

  get total(): number {
    return this.#total;
  }

  add(node: Node, count = 1): void {
    const place = count === 0 ? "" : this.#attribute(node);
    if (place === "") return;
    this.#counts.set(place, (this.#counts.get(place) ?? 0) + count);
    this.#total += count;
  }

  /** Returns the number of tasks in the node's place, not counting one for each entry of `leaving`. */
  at(node: Node, leaving: readonly Node[] = []): number {
    const place = this.#attribute(node);
    let count = this.#counts.get(place) ?? 0;
    for (const left of leaving) count -= Number(place !== "" && this.#attribute(left) === place);
    return count;
  }
}

export function countActive(
  nodes: Iterable<NodeInfo>,
  attribute: NodeAttribute,
  serviceIds: ReadonlySet<string>,
): PlaceCounts {
  const counts = new PlaceCounts(attribute);
  if (serviceIds.size > 0)
    for (const info of nodes) counts.add(info.node, info.activeCountAmong(serviceIds));
  return counts;
}

/** Compared element by element; lower is better. */
export type Cost = readonly number[];

export function compareCosts(left: Cost, right: Cost): number {
  const position = left.findIndex((value, at) => value !== right[at]);
  return position < 0 ? 0 : (left[position] ?? 0) - (right[position] ?? 0);
}
