import type { Node } from "@swarmkit/proto/types";
import { judgeFitness, stopReasonOf } from "@swarmkit/spec/fitness";
import type { StoreEvent } from "../store/types.ts";

/** A line of the leader's log. */
export type NodeChange = Readonly<Record<"node" | "hostname" | "from" | "to" | "reason", string>>;

/** Returns undefined unless the event changes a node's state, or the reason for it. */
export function describeNodeChange(event: StoreEvent): NodeChange | undefined {
  if (event.table !== "node" || event.kind !== "update") return undefined;
  const { object: node, old } = event;
  const [from, to, reason] = [old.status.state, node.status.state, explainState(node)];
  if (from === to && reason === explainState(old)) return undefined;
  const hostname = node.description?.hostname ?? "";
  const usual = from === to ? "the condition has cleared" : "the node has registered";
  return { node: node.id, hostname, from, to, reason: reason || usual };
}

function explainState(node: Node): string {
  const { fault } = judgeFitness(node);
  const stop = stopReasonOf(node);
  return [node.status.message, fault && `host fault: ${fault.kind}`, stop && `announced a ${stop}`]
    .filter(Boolean)
    .join("; ");
}
