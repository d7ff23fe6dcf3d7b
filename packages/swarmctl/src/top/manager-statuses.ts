// The Raft status of managers. It is included in node lists, but not in node events.
import type { ManagerStatus, Node } from "@swarmkit/proto/types";

/** By node ID. */
export type ManagerStatuses = ReadonlyMap<string, ManagerStatus>;

export function statusesOf(nodes: readonly Node[]): ManagerStatuses {
  return new Map(
    nodes.flatMap(({ id, managerStatus }) =>
      managerStatus === undefined ? [] : [[id, managerStatus] as const],
    ),
  );
}

export function withStatuses(nodes: readonly Node[], statuses: ManagerStatuses): readonly Node[] {
  return nodes.map((node) => ({ ...node, managerStatus: statuses.get(node.id) }));
}

export function sameStatuses(left: ManagerStatuses, right: ManagerStatuses): boolean {
  return (
    left.size === right.size &&
    [...left].every(([id, status]) => {
      const other = right.get(id);
      return other?.leader === status.leader && other.reachability === status.reachability;
    })
  );
}
