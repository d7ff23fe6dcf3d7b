// The bind mounts that backups save.
import type { Node, Service } from "@swarmkit/proto/types";
import { backupMethodPolicy, savesDump } from "@swarmkit/spec/backups";
import {
  findDirectory,
  findDirectoryNode,
  isProjectPath,
  listDirectoryMounts,
} from "@swarmkit/spec/data-model";
import {
  hostPathOf,
  isDataPath,
  isWithin,
  listWrittenPaths,
  toRequestName,
} from "@swarmkit/spec/directories";
import { localVolumesOf, slotOfService } from "@swarmkit/spec/local-data";
import { hasFeature, isPolicySet } from "@swarmkit/spec/policies";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { ReadView } from "../store/types.ts";

/** With its suffix, the name of a staging volume must fit into a file name. */
const nameCharactersMax = 230;

export function listSavedPaths(view: ReadView, service: Service, slot: number): readonly string[] {
  return listDataPaths(view, service, slot).filter((it) => !findInner(view, service, slot, it));
}

/** Explains why one of the service's directories is left out of backups and restores, if another service is the cause. */
export function describeEnclosing(
  view: ReadView,
  service: Service,
  isWanted: (path: string) => boolean = () => true,
): string | undefined {
  for (const path of listDataPaths(view, service, 1).filter(isWanted)) {
    const inner = findInner(view, service, 1, path);
    if (inner !== undefined)
      return `${path} cannot be saved or restored while another service writes to ${inner} inside it; move that directory elsewhere`;
  }
  return undefined;
}

/**
 * An absolute path counts only if the service has no other data. Otherwise it is often a media library or a network
 * share, which a restore must not replace. A dump is loaded into the volumes, if there are any.
 */
function listDataPaths(view: ReadView, service: Service, slot: number): readonly string[] {
  const { spec } = service;
  const user = slotOfService(service, slot);
  const hasVolumes = localVolumesOf(spec.task).length > 0;
  const isDump = savesDump(spec);
  if (isDump ? hasVolumes : !isPolicySet(backupMethodPolicy, spec)) return [];
  const node = findDirectoryNode(view, user);
  if (node !== undefined && !hasFeature(node, "host-paths")) return [];
  const tracked = listDirectoryMounts(view, user).map(hostPathOf);
  const all = listWrittenPaths(spec.task).filter((path) => tracked.includes(path));
  const own = all.filter((path) => isProjectPath(view, user, path));
  // The lists in a restore's record are separated by commas.
  return [...new Set(hasVolumes || own.length > 0 ? own : all)]
    .filter((path) => !path.includes(",") && toRequestName(path).length <= nameCharactersMax)
    .filter((path) => !(isDump && findDirectory(view, user, path)?.isFile));
}

function findInner(
  view: ReadView,
  service: Service,
  slot: number,
  path: string,
): string | undefined {
  const own = listWrittenPaths(service.spec.task);
  return listOthersPaths(view, service, findDirectoryNode(view, slotOfService(service, slot))).find(
    (it) => isWithin(it, path) && !isWithin(path, it) && !own.includes(it),
  );
}

/** Returns what other services may write to on the node. Restoring a parent directory would overwrite it. */
function listOthersPaths(
  view: ReadView,
  { id }: Service,
  node: Node | undefined,
): readonly string[] {
  return view
    .find("service", { by: "all" })
    .filter((it) => it.id !== id && ownerIdOf(it.spec) !== id)
    .filter((it) => !node || (findDirectoryNode(view, slotOfService(it, 1)) ?? node).id === node.id)
    .flatMap(({ spec }) => spec.task.container?.mounts ?? [])
    .flatMap((mount) => (mount.readonly ? [] : hostPathOf(mount)))
    .filter(isDataPath);
}
