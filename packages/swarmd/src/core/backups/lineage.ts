// A recovered swarm has the ID and the repository of its original, which may still be running. So each recovery starts a
// lineage of backups, and only the lineage with the highest generation writes. Its backups show that to the others.

import type { BackupEntry } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import {
  currentKey,
  describeTakeOver,
  firstLineage,
  type LineageRecord,
  lineageRecords,
  recoveryRecords,
  repositoryRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import type { Refusal } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { isDrill } from "../records/drill.ts";
import { changeRecord, findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import type { Catalog } from "./catalog.ts";
import { findRepository } from "./repository.ts";

type Writer = Pick<BackupEntry, "generation" | "lineage">;

export function findLineage(view: ReadView): LineageRecord {
  return findRecord(view, lineageRecords, currentKey) ?? firstLineage;
}

/** Returns this swarm's backups, after those that its ancestors had saved when it was recovered from them. */
export function listHistory(view: ReadView, catalog: Catalog): readonly BackupEntry[] {
  const { ancestors, id } = findLineage(view);
  const rivals = new Set(listUnmarkedRivals(view, catalog));
  const backups = omitUnmarkedDrills(catalog).filter((it) => !rivals.has(it));
  return [...ancestors, id].flatMap((line) => {
    const [lineage, until = Infinity] = line.split(":");
    return backups.filter((it) => it.lineage === lineage && it.timeMs <= Number(until));
  });
}

export function checkNoDrill(view: ReadView): Refusal | undefined {
  if (!isDrill(view)) return undefined;
  const remedy = "use the production swarm, or recover on empty hosts without --drill";
  return obstacle(`this swarm is a drill, so it never changes a repository; ${remedy}`);
}

/** Without a catalog, this relies on what the latest backup has found. */
export function checkWriter(view: ReadView, catalog?: Catalog): Refusal | undefined {
  const supersededAt = catalog
    ? findSupersededAt(view, catalog)
    : findRepository(view).supersededAt;
  if (isDrill(view) || supersededAt === 0) return checkNoDrill(view);
  const { why, remedy } = describeTakeOver(supersededAt);
  return obstacle(`${why}; ${remedy}`);
}

export function recordWriter(tx: WriteTransaction, catalog: Catalog): void {
  changeRecord(tx, repositoryRecords, currentKey, { supersededAt: findSupersededAt(tx, catalog) });
}

/** The take-over takes effect with the next backup. */
export function takeOverRepository(tx: WriteTransaction, catalog: Catalog, newId: string): void {
  const [rival] = listUnmarkedRivals(tx, catalog);
  if (rival !== undefined) forkLineage(tx, { id: newId }, rival.timeMs - 1);
  const highest = catalog.complete.reduce((most, it) => Math.max(most, it.generation), 0);
  putRecord(tx, lineageRecords, currentKey, { ...findLineage(tx), generation: highest + 1 });
  recordWriter(tx, catalog);
}

/** Starts a lineage whose history has the present one's backups up to a time. */
export function forkLineage(
  tx: WriteTransaction,
  fork: Partial<LineageRecord>,
  until: Millis,
): void {
  const parent = findLineage(tx);
  const ancestors = [...parent.ancestors, `${parent.id}:${until}`];
  putRecord(tx, lineageRecords, currentKey, { ...parent, ...fork, ancestors });
}

/** Returns the last backup of the swarm up to a time, by the most recent writer that has one. */
export function findWritersState(catalog: Catalog, until: Millis): BackupEntry | undefined {
  const complete = omitUnmarkedDrills(catalog);
  const usable = complete.filter(({ service, timeMs }) => service === swarmKey && timeMs <= until);
  const lineages = new Set(usable.map(({ lineage }) => lineage));
  const [writer] = complete.filter(({ lineage }) => lineages.has(lineage)).sort(byPrecedence);
  return usable.findLast(({ lineage }) => lineage === writer?.lineage);
}

function findSupersededAt(view: ReadView, catalog: Catalog): Millis {
  const { generation, id } = findLineage(view);
  const [writer] = [{ generation, lineage: id, timeMs: 0 }, ...catalog.complete].sort(byPrecedence);
  const [rival] = writer?.lineage === id ? listUnmarkedRivals(view, catalog) : [writer];
  return rival?.timeMs ?? 0;
}

/** Two recoveries at once get the same generation. */
function byPrecedence(left: Writer, right: Writer): number {
  return right.generation - left.generation || compareText(right.lineage, left.lineage);
}

/** A swarm that 0.4.0 has recovered shares its original's lineage, and may be a drill. Only its epoch is later. */
function listUnmarkedRivals(view: ReadView, { complete }: Catalog): readonly BackupEntry[] {
  if (findLineage(view).id !== "" || findRecord(view, recoveryRecords, currentKey) === undefined)
    return [];
  const { epoch } = findRepository(view);
  return complete.filter((it) => it.lineage === "" && it.epoch < epoch && it.timeMs > epoch);
}

/** Omits the backups of a swarm that 0.4.0 has recovered from an upgraded one, which has kept writing. */
export function omitUnmarkedDrills({ complete }: Catalog): readonly BackupEntry[] {
  const last = complete.findLast(({ lineage, rule }) => lineage === "" && rule !== "");
  const isOfDrill = ({ epoch, rule }: BackupEntry): boolean =>
    last !== undefined && rule === "" && last.epoch < epoch && epoch < last.timeMs;
  return complete.filter((it) => !isOfDrill(it));
}
