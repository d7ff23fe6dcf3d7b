import type { StoreSnapshot } from "@swarmkit/proto/types";
import { joinTokenRecords } from "../records/join-tokens.ts";
import { changeRecord, listRecords } from "../records/records.ts";
import { Draft, type Stamp } from "../store/draft.ts";
import { createRoot } from "../store/root.ts";
import { fromSnapshot, toSnapshot } from "../store/snapshot.ts";

/** Any token in a backup may have been used or revoked since. Returns undefined if there are none. */
export function revokeRestoredTokens(
  snapshot: StoreSnapshot,
  stamp: Stamp,
): StoreSnapshot | undefined {
  if (!snapshot.resources.some(({ kind }) => kind === joinTokenRecords.kind)) return undefined;
  const draft = new Draft(fromSnapshot(snapshot, createRoot()).root, stamp);
  draft.run((tx) => {
    for (const id of listRecords(tx, joinTokenRecords).keys())
      changeRecord(tx, joinTokenRecords, id, { revokedBy: "recovery" });
  });
  return toSnapshot(draft.root);
}
