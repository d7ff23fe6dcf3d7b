import type { StoreSnapshot } from "@swarmkit/proto/types";
import { joinTokenRecords } from "../records/join-tokens.ts";
import { changeRecord, listRecords } from "../records/records.ts";
import { changeSnapshot } from "../store/change-snapshot.ts";
import type { Stamp } from "../store/draft.ts";

/** Any token in a backup may have been used or revoked since. Returns undefined if there are none. */
export function revokeRestoredTokens(
  snapshot: StoreSnapshot,
  stamp: Stamp,
): StoreSnapshot | undefined {
  return changeSnapshot(snapshot, stamp, [joinTokenRecords.kind], (tx) => {
    for (const id of listRecords(tx, joinTokenRecords).keys())
      changeRecord(tx, joinTokenRecords, id, { revokedBy: "recovery" });
  });
}
