// The one judgment of a node's health. Scheduling, routing, replica counts, node groups and problems all read it.
import type { Node } from "@swarmkit/proto/types";
import { type HostFault, hostFaultsOf, isEngineUnobserved, isNetworkFault } from "./host-faults.ts";
import { slowRestartMessage, stopReasonOf } from "./stops.ts";

/** The status messages with which the leader records an outage. Other implementations only display them. */
export const outageMessages = {
  /** On an UNKNOWN node. */
  awaited: "lost contact together with most nodes; its tasks are kept for now",
  /** On a DOWN node. */
  expired: "heartbeat failure together with most nodes",
  /** On a READY node. */
  settling: "back after an outage; new tasks wait briefly for the other nodes",
} as const;

/** A node of `last-resort` is used only if no better one will do. */
export type Admission = "open" | "last-resort" | "closed";

export interface Fitness {
  /** `reconnecting` and `settling` pass within seconds. In an `outage`, the fault may be the leader's. */
  readonly contact: "connected" | "settling" | "reconnecting" | "outage" | "down";
  /** The most fundamental fault of the host. A node that is down has none, because its report is outdated. */
  readonly fault: HostFault | undefined;
  /** Whether a fault keeps the host from starting tasks. Its running tasks may be healthy. */
  readonly isDisabled: boolean;
  /** For new tasks. Availability is the user's decision, and is not included. */
  readonly placement: Admission;
  /** For new connections to the node's running tasks. */
  readonly routing: Admission;
  /** Whether the tasks that the node has reported as running count as replicas. */
  readonly isCounted: boolean;
}

/** The scheduler asks about every node for every group of tasks, and node objects are immutable. */
const verdicts = new WeakMap<Node, Fitness>();

const lost: Fitness = {
  contact: "down",
  fault: undefined,
  isDisabled: false,
  placement: "closed",
  routing: "closed",
  isCounted: false,
};

/** `node` is undefined if it has been removed. */
export function judgeFitness(node: Node | undefined): Fitness {
  if (node === undefined || node.status.state === "DOWN") return lost;
  const known = verdicts.get(node);
  if (known !== undefined) return known;
  const engine = node.description?.engine;
  const faults = hostFaultsOf(engine);
  const contact = contactOf(node);
  const disabling = faults.find(isDisabling);
  const isClosed = disabling !== undefined || contact !== "connected";
  const stop = stopReasonOf(node);
  // Without swarmd, tasks cannot resolve names. A restart of the usual length only delays their lookups.
  const isAway = stop === "shutdown" || node.status.message === slowRestartMessage;
  const fitness: Fitness = {
    contact,
    fault: disabling ?? faults[0],
    isDisabled: disabling !== undefined,
    placement: isClosed ? "closed" : faults.length > 0 || stop ? "last-resort" : "open",
    routing: isAway || faults.some(isNetworkFault) ? "last-resort" : "open",
    isCounted: contact !== "outage" && !isEngineUnobserved(engine),
  };
  verdicts.set(node, fitness);
  return fitness;
}

/** Whether both the node's health and its availability allow new tasks. */
export function takesTasks(node: Node): boolean {
  return node.spec.availability === "ACTIVE" && judgeFitness(node).placement !== "closed";
}

/** Tasks still start with a network fault. One firewall change can affect every node, and must not close them all. */
export function isDisabling(fault: HostFault): boolean {
  return fault.kind !== "unstable" && !isNetworkFault(fault);
}

function contactOf({ status: { message, state } }: Node): Fitness["contact"] {
  if (state === "READY") return message === outageMessages.settling ? "settling" : "connected";
  return message === outageMessages.awaited ? "outage" : "reconnecting";
}

/** Whether the node is removed or DOWN, so that no more status reports are expected from it. */
export function isNodeLost(node: Node | undefined): boolean {
  return judgeFitness(node).contact === "down";
}

/**
 * Whether the node's tasks must be moved, because it is removed, DOWN or drained. UNKNOWN and DISCONNECTED nodes may
 * return soon, so they keep their tasks.
 */
export function isNodeInvalid(node: Node | undefined): boolean {
  return node === undefined || isNodeLost(node) || node.spec.availability === "DRAIN";
}
