// Chooses the point in the repository's history to which a recovery returns.
import type { BackupEntry } from "@swarmkit/proto/types";
import {
  formatBackupTime,
  type KitVariables,
  statusRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { type Outcome, refuse, succeed } from "../../lib/outcome.ts";
import type { Millis } from "../../lib/time.ts";
import { listRecords } from "../../records/records.ts";
import type { ReadView } from "../../store/types.ts";
import type { Catalog } from "../catalog.ts";
import { findWritersState, listHistory } from "../lineage.ts";

export interface RecoveryPoint {
  readonly catalog: Catalog;
  /** The backup of the swarm. */
  readonly backup: BackupEntry;
  /** Later backups are not part of the recovered swarm's history. */
  readonly until: Millis;
}

/** `SWARM_RESTORE_AT` is the ID of a backup of the swarm, or a time. `time` is its value then, and otherwise NaN. */
export function chooseRecoveryPoint(
  catalog: Catalog,
  kit: KitVariables,
  time: Millis,
): Outcome<RecoveryPoint> {
  const { SWARM_ID: swarmId, SWARM_RESTORE_AT: wanted = "" } = kit;
  const states = catalog.complete.filter(({ service }) => service === swarmKey);
  const [oldest] = states;
  if (oldest === undefined)
    return refuse("not-found", `the repository has no backup of swarm ${swarmId}`);
  const named = states.find(({ id }) => id === wanted);
  if (named !== undefined) return succeed({ catalog, backup: named, until: named.timeMs });
  if (wanted !== "" && Number.isNaN(time))
    return refuse(
      "invalid-argument",
      `${wanted} is neither a backup of the swarm nor a time such as 2026-01-02T15:04Z`,
    );
  const until = Math.min(wanted ? time : Infinity, catalog.complete.at(-1)?.timeMs ?? 0);
  const backup = findWritersState(catalog, until);
  if (backup !== undefined) return succeed({ catalog, backup, until });
  return refuse(
    "not-found",
    `the oldest backup of the swarm is ${describe(oldest)}, after ${wanted}`,
  );
}

/** Names the backups that the recovered swarm does not use, because the user may have expected them. */
export function describeUnused(
  view: ReadView,
  { backup, catalog, until }: RecoveryPoint,
): readonly string[] {
  const names = new Set(listHistory(view, catalog).map(({ service }) => service));
  const orphans = [...names].filter(
    (name) => name !== swarmKey && view.find("service", { by: "name", name }).length === 0,
  );
  const notes = orphans.map(
    (name) =>
      `${name} has backups but no service; 'swarmctl backup restore ${name}' brings it back`,
  );
  const later = new Set(
    catalog.complete.filter(({ timeMs }) => timeMs > until).map(({ service }) => service),
  );
  if (later.size > 0)
    notes.push(`later backups of ${nameSome([...later])} are kept; see 'swarmctl backup ls --all'`);
  const other = catalog.complete.findLast(
    (it) => it.service === swarmKey && it.lineage !== backup.lineage && it.timeMs <= until,
  );
  if (other !== undefined)
    notes.push(
      `this state is from the copy of the swarm that last took the repository over; if that was a drill, start again with --at and another copy's backup, such as ${describe(other)}`,
    );
  return notes;
}

/** Says why the recovery may lack the latest data. Empty if nothing suggests that. */
export function describeFallback(view: ReadView, catalog: Catalog): string {
  const history = listHistory(view, catalog);
  const causes = [...listRecords(view, statusRecords)].flatMap(([name, status]) => {
    const used = history.findLast(({ service }) => service === name);
    if (status.serviceId === "" || used === undefined || used.timeMs >= status.savedAt) return [];
    return `backup ${status.backupId} of ${name} is missing or unreadable, so the older ${describe(used)} was used`;
  });
  const { unreadableIds = [] } = catalog;
  if (unreadableIds.length > 0)
    causes.push(`restic cannot read snapshot ${nameSome(unreadableIds)}, which may be newer`);
  return causes.join("; ");
}

function describe({ id, timeMs }: BackupEntry): string {
  return `${id} of ${formatBackupTime(timeMs)}`;
}
