import { pauseGroups } from "../node-groups/transitions.ts";
import { joinTokenRecords } from "../records/join-tokens.ts";
import { groupRecords } from "../records/node-groups.ts";
import { changeRecord, listRecords } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";

export const distrustedKinds: readonly string[] = [joinTokenRecords.kind, groupRecords.kind];

/**
 * A backup, or the log of the manager that survived a quorum loss, may be outdated. Any of its join tokens may have
 * been used or revoked since, and any of its machines may have received data.
 */
export function distrustMachines(tx: WriteTransaction): void {
  for (const id of listRecords(tx, joinTokenRecords).keys())
    changeRecord(tx, joinTokenRecords, id, { revokedBy: "recovery" });
  pauseGroups(tx);
}
