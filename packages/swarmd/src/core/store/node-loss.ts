import type { StoreEvent } from "./types.ts";

/** Only removal or the transition to DOWN counts. Other updates to a DOWN node are ignored, since it may be reconnecting. */
export function isNodeLoss(event: StoreEvent): boolean {
  if (event.table !== "node") return false;
  if (event.kind === "remove") return true;
  const wasDown = event.kind === "update" && event.old.status.state === "DOWN";
  return event.object.status.state === "DOWN" && !wasDown;
}
