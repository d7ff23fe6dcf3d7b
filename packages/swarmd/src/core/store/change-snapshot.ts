import type { StoreSnapshot } from "@swarmkit/proto/types";
import { Draft, type Stamp } from "./draft.ts";
import { createRoot } from "./root.ts";
import { fromSnapshot, toSnapshot } from "./snapshot.ts";
import type { WriteTransaction } from "./types.ts";

/** Runs a transaction on a snapshot. */
export function changeSnapshot(
  snapshot: StoreSnapshot,
  stamp: Stamp,
  change: (tx: WriteTransaction) => void,
): StoreSnapshot {
  const draft = new Draft(fromSnapshot(snapshot, createRoot()).root, stamp);
  draft.run(change);
  return toSnapshot(draft.root);
}
