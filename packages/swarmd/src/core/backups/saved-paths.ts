// The bind mounts that backups save. Plans treat each as a volume whose name is its path.
import type { Service } from "@swarmkit/proto/types";
import { backupCommandPolicy, backupMethodPolicy } from "@swarmkit/spec/backups";
import {
  directoryRecords,
  homeRecords,
  listWrittenPaths,
  toRequestName,
} from "@swarmkit/spec/directories";
import { localVolumesOf, slotOfService } from "@swarmkit/spec/local-data";
import { hasFeature, isPolicySet } from "@swarmkit/spec/policies";
import { stackOf } from "@swarmkit/spec/stack";
import { findDirectory, findDirectoryNode, toPathPrefix } from "../local-data/directories.ts";
import { changeRecord, findRecord, listRecords } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** With its suffix, the name of a staging volume must fit into a file name. */
const nameCharactersMax = 230;

export function isPath({ name }: { readonly name: string }): boolean {
  return name.startsWith("/");
}

/**
 * An absolute path counts only if the service has no other data. Otherwise it is often a media library or a network
 * share, which a restore must not replace. A dump is loaded into the volumes, if there are any.
 */
export function listSavedPaths(view: ReadView, service: Service, slot: number): readonly string[] {
  const { spec } = service;
  const user = slotOfService(service, slot);
  const hasVolumes = localVolumesOf(spec.task).length > 0;
  const isDump = isPolicySet(backupCommandPolicy, spec);
  if (isDump ? hasVolumes : !isPolicySet(backupMethodPolicy, spec)) return [];
  const node = findDirectoryNode(view, user);
  if (node !== undefined && !hasFeature(node, "host-paths")) return [];
  const all = listWrittenPaths(spec.task);
  const home = findRecord(view, homeRecords, stackOf(service) ?? "");
  const own = all.filter((path) => home?.paths.includes(path));
  // The lists in a restore's record are separated by commas.
  return [...new Set(hasVolumes || own.length > 0 ? own : all)]
    .filter((path) => !path.includes(",") && toRequestName(path).length <= nameCharactersMax)
    .filter((path) => !(isDump && findDirectory(view, user, path)?.isFile));
}

/** No volume can stand in for a file, so loaders and drills must know which paths are files. */
export function recordPathType(tx: WriteTransaction, path: string, isFile: boolean): void {
  for (const key of listRecords(tx, directoryRecords, toPathPrefix(path)).keys())
    changeRecord(tx, directoryRecords, key, { isFile });
}
