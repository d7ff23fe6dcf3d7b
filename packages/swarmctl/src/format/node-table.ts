import type { Node } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { pressuresOf } from "@swarmkit/spec/local-data";
import { isPending, membershipOf } from "@swarmkit/spec/problems";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { nodeName } from "./names.ts";
import type { Table } from "./table.ts";

const columns = [
  "ID",
  "Name",
  "Membership",
  "Status",
  "Availability",
  "Manager Status",
  "Executor",
];

/** Marks the node of the connected manager. */
const selfMark = "*";

/** Sorts nodes by name. */
export function sortNodes(nodes: readonly Node[]): readonly Node[] {
  return [...nodes].sort(
    (left, right) => compareText(nodeName(left), nodeName(right)) || compareText(left.id, right.id),
  );
}

export function toNodeTable(nodes: readonly Node[], ownNodeId: string | undefined): Table {
  const others: readonly (readonly [string, (node: Node) => string])[] = [
    // The node's swarmd version.
    ["Version", swarmdVersionOf],
    ["Self", ({ id }) => (id === ownNodeId ? selfMark : "")],
    ["Unfit", (node) => judgeFitness(node).fault?.kind ?? ""],
    ["Pressure", (node) => pressuresOf(node).join(",")],
    // A ready node has a status message only when it needs an operator's attention.
    [
      "Error",
      (node) =>
        node.status.state === "READY" || judgeFitness(node).contact === "outage"
          ? node.status.message
          : "",
    ],
  ];
  const more = others.filter(([, toCell]) => nodes.some((node) => toCell(node) !== ""));
  const rows = nodes.map((node) => [
    node.id,
    node.spec.annotations.name || (node.description?.hostname ?? "") || askingAddress(node),
    membershipOf(node),
    node.status.state,
    node.spec.availability,
    managerStatus(node),
    executorOf(node),
    ...more.map(([, toCell]) => toCell(node)),
  ]);
  const shown = [...columns, ...more.map(([column]) => column)];
  return { columns: shown, rows, spares: ["Self", "Version"] };
}

/** A pending node has no name yet, only the address that its request came from. */
function askingAddress(node: Node): string {
  return isPending(node) && node.status.addr !== "" ? `(${node.status.addr})` : "";
}

/** Returns a manager's Raft status. Empty for a worker. */
export function managerStatus({ managerStatus: status, spec }: Node): string {
  if (status === undefined) return spec.desiredRole === "MANAGER" ? "UNKNOWN" : "";
  return status.leader ? "LEADER" : status.reachability;
}

/** Returns the node's executor. Nodes without an engine report its name instead of an engine version. */
function executorOf({ description }: Node): string {
  const version = description?.engine?.engineVersion ?? "";
  return /^\d/.test(version) ? `docker ${version}` : version;
}
