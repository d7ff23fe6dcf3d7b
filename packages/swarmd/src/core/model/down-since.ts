import type { Node } from "@swarmkit/proto/types";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";

/**
 * Returns when a DOWN node was marked as such. Only a user changes the object of a node that is down, and such a
 * change restarts the period, which errs on the side of waiting.
 */
export function downSince(node: Node): Millis {
  return toMs(node.meta.updatedAt);
}
