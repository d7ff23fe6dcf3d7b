import type { Node } from "@swarmkit/proto/types";
import { fromTimestamp, type Millis } from "../lib/time.ts";

/**
 * Returns when a DOWN node was marked as such. Only a user changes the object of a node that is down, and such a
 * change restarts the period, which errs on the side of waiting.
 */
export function downSince(node: Node): Millis {
  return changedAt(node);
}

export function changedAt({ meta }: Node): Millis {
  return meta.updatedAt === undefined ? 0 : fromTimestamp(meta.updatedAt);
}
