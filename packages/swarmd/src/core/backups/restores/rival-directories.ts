// Finds the directories that have survived at a writer's path, and that the recovered swarm knows nothing about.

import type { Node, Service } from "@swarmkit/proto/types";
import {
  currentKey,
  newRestore,
  recoveryRecords,
  restoreRecords,
  toCopyKey,
} from "@swarmkit/spec/backups";
import {
  findRole,
  listDirectories,
  listMountings,
  protectsData,
  toData,
  toPathPrefix,
  withoutRivals,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  isOnShare,
  listLaterRivals,
  pathsOverlap,
} from "@swarmkit/spec/directories";
import { formatShellLine, nameSome } from "@swarmkit/spec/parse";
import type { IdSource } from "../../lib/ids.ts";
import { canAnswer, classify, type SurveyAnswers } from "../../local-data/path-surveyor.ts";
import { hostOf } from "../../model/engine-support.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "../../records/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import type { RestoreRequest } from "./restore-types.ts";

/** A path, and the nodes on which its files would be neither an old copy nor a writer's data. */
export interface RivalSearch {
  readonly name: string;
  readonly nodes: readonly Node[];
}

export function listRivalSearches({
  view,
  service,
  restore,
}: RestoreRequest): readonly RivalSearch[] {
  if (!restore.isRecovery || restore.batchId !== "") return [];
  return restore.heldVolumes.flatMap((name) => planSearch(view, service, name) ?? []);
}

function planSearch(view: ReadView, { spec }: Service, name: string): RivalSearch | undefined {
  if (toData(name).kind !== "path" || !protectsData(view, spec)) return undefined;
  const own = listOwn(view, spec.annotations.name, name).map(([, it]) => it);
  if (own.length === 0 || own.some(isOnShare)) return undefined;
  // A choice for an enclosing path must not answer the question about this one.
  const rivals = own.flatMap((it) => it.rivalHostnames ?? []);
  const known = listDirectories(view)
    .filter(({ isWritable, path }) => isWritable && pathsOverlap(path, name))
    .flatMap((it) => [it.hostname, ...it.formerHostnames])
    .filter((host) => !rivals.includes(host) || own.some((it) => it.hostname === host));
  const all = view.find("node", { by: "all" });
  return { name, nodes: all.filter((it) => canAnswer(it) && !known.includes(hostOf(it))) };
}

/** A directory that no restore holds, because no backup has it. Its `nodes` include the `hostCount` recorded ones. */
export interface UnheldPath extends RivalSearch {
  readonly service: Service;
  readonly hostCount: number;
}

/** Returns nothing once the recovery has begun to place tasks. */
export function listUnheldPaths(view: ReadView): readonly UnheldPath[] {
  if (findRecord(view, recoveryRecords, currentKey)?.phase !== "joining") return [];
  const held = [...listRecords(view, restoreRecords).values()].flatMap((it) => it.heldVolumes);
  const all = view.find("node", { by: "all" }).filter(canAnswer);
  const services = view.find("service", { by: "all" }).filter(({ spec }) => spec.replicated);
  return services.flatMap((service) => {
    const paths = listMountings(view, service)
      .filter((it) => it.isWritable && findRole(view, it.user, it) !== "scratch")
      .map(({ name }) => name);
    return [...new Set(paths)].flatMap((name) => {
      const search = held.includes(name) ? undefined : planSearch(view, service, name);
      if (!search?.nodes.length) return [];
      const own = listOwn(view, service.spec.annotations.name, name);
      const hosts = new Set(own.map(([, it]) => it.hostname));
      const nodes = [...search.nodes, ...all.filter((it) => hosts.has(hostOf(it)))];
      return { name, nodes, service, hostCount: hosts.size };
    });
  });
}

/** Such files are kept without being asked for, so a restore holds them if there is a choice to make. */
export function holdContested(
  tx: WriteTransaction,
  { hostCount, name, service }: UnheldPath,
  answers: SurveyAnswers,
  ids: IdSource,
): void {
  const found = [...answers].filter(([, it]) => classify(it) === "local");
  if (found.length <= hostCount) return;
  const key = service.spec.annotations.name;
  const added = { id: ids(), serviceId: service.id, isRecovery: true, isIncomplete: true };
  const old = findRecord(tx, restoreRecords, key) ?? { ...newRestore, ...added };
  putRecord(tx, restoreRecords, key, {
    ...old,
    heldVolumes: [...new Set([...old.heldVolumes, name])],
    survivors: [...new Set([...old.survivors, ...found.map(([id]) => toCopyKey(name, id))])],
  });
}

/** Returns an error if the user has kept more directories than the service has had, and must choose. */
export function recordRivals(
  tx: WriteTransaction,
  { service, restore }: RestoreRequest,
  { name, nodes }: RivalSearch,
  answers: SurveyAnswers,
): string | undefined {
  const isKept = ({ id }: Node): boolean => restore.survivors.includes(toCopyKey(name, id));
  const rivals = nodes.filter((node) => {
    const answer = answers.get(node.id);
    return answer === undefined ? isKept(node) : classify(answer) === "local";
  });
  const own = listOwn(tx, service.spec.annotations.name, name);
  for (const [key, it] of own.filter(([, it]) => rivals.length > 0 || it.rivalHostnames?.length)) {
    const rivalHostnames = [...new Set([...rivals.map(hostOf), ...listAbsentRivals(tx, it)])];
    changeRecord(tx, directoryRecords, key, { rivalHostnames });
  }
  const hosts = new Set(own.map(([, it]) => it.hostname));
  const kept = tx
    .find("node", { by: "all" })
    .filter((it) => isKept(it) && (hosts.has(hostOf(it)) || rivals.some(({ id }) => id === it.id)))
    .map(hostOf);
  if (kept.length <= hosts.size) return undefined;
  const choose = formatShellLine(["swarmctl", "volume", "choose", name, "--node", "NODE"]);
  return `${name} has files on ${nameSome(kept.sort())}, and may have moved since the swarm's backup; compare them, and run '${choose}'`;
}

/** Returns the hosts that are known to have a later directory, but cannot be asked for it. */
function listAbsentRivals(view: ReadView, record: DirectoryRecord): readonly string[] {
  const present = view.find("node", { by: "all" }).filter(canAnswer).map(hostOf);
  return listLaterRivals(record).filter((it) => !present.includes(it));
}

/** Once the service may start, the directories that it has not got are old copies. Keeping a survivor gives up no absent host's. */
export function giveUpRivals(tx: WriteTransaction, service: string): void {
  const { survivors = [] } = findRecord(tx, restoreRecords, service) ?? {};
  const isOpen = (it: DirectoryRecord): boolean =>
    survivors.includes(toCopyKey(it.path, it.nodeId)) && listAbsentRivals(tx, it).length > 0;
  for (const [key, it] of listRecords(tx, directoryRecords))
    if (it.service === service && it.rivalHostnames?.length && !isOpen(it))
      putRecord(tx, directoryRecords, key, withoutRivals(tx, it));
}

function listOwn(
  view: ReadView,
  service: string,
  path: string,
): readonly (readonly [string, DirectoryRecord])[] {
  return [...listRecords(view, directoryRecords, toPathPrefix(path))].filter(
    ([, it]) => it.path === path && it.service === service && it.isWritable,
  );
}
