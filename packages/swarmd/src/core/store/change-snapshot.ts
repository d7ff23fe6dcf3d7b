import type { StoreSnapshot } from "@swarmkit/proto/types";
import { Draft, type Stamp } from "./draft.ts";
import { createRoot } from "./root.ts";
import { fromSnapshot, toSnapshot } from "./snapshot.ts";
import type { WriteTransaction } from "./types.ts";

/** Runs a transaction on a snapshot. Returns undefined, without loading it, unless it has a record of one of the kinds. */
export function changeSnapshot(
  snapshot: StoreSnapshot,
  stamp: Stamp,
  kinds: readonly string[],
  change: (tx: WriteTransaction) => void,
): StoreSnapshot | undefined {
  if (!snapshot.resources.some(({ kind }) => kinds.includes(kind))) return undefined;
  const draft = new Draft(fromSnapshot(snapshot, createRoot()).root, stamp);
  draft.run(change);
  return toSnapshot(draft.root);
}
