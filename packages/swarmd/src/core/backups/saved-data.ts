// Selects the data of a replica that archives save and that restores replace.

import type { Mount, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { backupMethodPolicy, savesDump } from "@swarmkit/spec/backups";
import {
  type Binding,
  bindingsOf,
  findDirectoryNode,
  isScratchPath,
  listData,
  type MountedData,
} from "@swarmkit/spec/data-model";
import { isWithin, listWrittenPaths, toRequestName } from "@swarmkit/spec/directories";
import { findVersionFor } from "@swarmkit/spec/in-force";
import {
  isLocalVolume,
  isWritableBind,
  listVolumeMounts,
  localVolumesOf,
  slotOfService,
} from "@swarmkit/spec/local-data";
import { listMembers } from "@swarmkit/spec/pods";
import { hasFeature, isPolicySet } from "@swarmkit/spec/policies";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { ReadView } from "../store/types.ts";

/** With its suffix, the name of a staging volume must fit into a file name. */
const nameCharactersMax = 230;

export function listSavedData(view: ReadView, service: Service, slot: number): readonly Binding[] {
  return listCandidates(view, service, slot).filter((it) => !findInner(view, service, it));
}

export function listSavedPaths(view: ReadView, service: Service, slot: number): readonly string[] {
  return listSavedData(view, service, slot).flatMap(({ kind, name }) =>
    kind === "path" ? name : [],
  );
}

export function listUnsaved(view: ReadView, service: Service): readonly string[] {
  const saved = listSavedPaths(view, service, 1);
  return listOtherMounts(service).filter((source) => !saved.includes(source));
}

/** Explains why one of the service's directories is left out of backups and restores, if another service is the cause. */
export function describeEnclosing(
  view: ReadView,
  service: Service,
  isWanted: (path: string) => boolean = () => true,
): string | undefined {
  for (const binding of listCandidates(view, service, 1).filter(({ name }) => isWanted(name))) {
    const inner = findInner(view, service, binding);
    if (inner !== undefined)
      return `${binding.name} cannot be saved or restored while another service writes to ${inner} inside it; move that directory elsewhere`;
  }
  return undefined;
}

/**
 * An absolute path counts only if the service has no other data. Otherwise it is often a media library or a network
 * share, which a restore must not replace. A dump is loaded into the volumes, if there are any.
 */
function listCandidates(view: ReadView, service: Service, slot: number): readonly Binding[] {
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const { spec } = version;
  const written = bindingsOf(view, slotOfService(version, slot)).filter((it) => it.isWritable);
  const others = listOtherMounts(version);
  const volumes = written.filter(
    ({ kind, source }) => kind === "volume" && !others.includes(source),
  );
  const hasVolumes = localVolumesOf(spec.task).length > 0;
  const isDump = savesDump(spec);
  if (isDump ? hasVolumes : !isPolicySet(backupMethodPolicy, spec)) return volumes;
  const binds = listWrittenPaths(spec.task);
  const paths = written.filter(
    ({ isProject, name }) => binds.includes(name) && (isProject || !isScratchPath(name)),
  );
  const own = paths.filter((it) => it.isProject);
  const saved = (hasVolumes || own.length > 0 ? own : paths)
    .filter(({ node }) => node === undefined || hasFeature(node, "host-paths"))
    // The lists in a restore's record are separated by commas.
    .filter(({ name }) => !name.includes(",") && toRequestName(name).length <= nameCharactersMax)
    .filter(({ directory }) => !(isDump && directory?.isFile));
  return [...volumes, ...saved];
}

/** Returns a path inside the directory to which another service may write on its node. A restore would overwrite it. */
function findInner(
  view: ReadView,
  { id, spec }: Service,
  { kind, name, node }: Binding,
): string | undefined {
  if (kind !== "path") return undefined;
  const own = listWrittenPaths(spec.task);
  const isInner = (it: MountedData): boolean =>
    it.kind === "path" &&
    isWithin(it.name, name) &&
    !isWithin(name, it.name) &&
    !own.includes(it.name);
  for (const other of view.find("service", { by: "all" })) {
    if (other.id === id || ownerIdOf(other.spec) === id) continue;
    const user = slotOfService(other, 1);
    const inner = listData(user).find(isInner);
    if (inner === undefined) continue;
    const last = findDirectoryNode(view, user);
    if (!node || (last ? last.id === node.id : meetsConstraints(user.spec, node)))
      return inner.name;
  }
  return undefined;
}

/** Returns the sources of the writable mounts that are not plain volumes. */
export function listOtherMounts(service: Pick<Service, "id" | "spec">): readonly string[] {
  const tracked = listVolumeMounts(slotOfService(service, 1)).map(({ source }) => source);
  const sources = (service.spec.task.container?.mounts ?? [])
    .filter((mount) => (mount.type === "BIND" ? isWritableBind(mount) : !mount.readonly))
    .filter(
      (mount) => mount.source !== "" && !(isPlainVolume(mount) && tracked.includes(mount.source)),
    )
    .map(({ source }) => source);
  return [...new Set(sources)];
}

/** The engine mounts a volume with driver options only while a container uses it. */
export function isPlainVolume(mount: Mount): boolean {
  const { options = {} } = mount.volumeOptions?.driverConfig ?? {};
  return isLocalVolume(mount) && Object.keys(options).length === 0;
}

/** A dump is taken from the main container, and is loaded without the sidecars. */
export function isWrittenByMain({ spec }: Service, source: string): boolean {
  const [main] = listMembers(spec.task);
  return (main.spec.container?.mounts ?? []).some((it) => it.source === source && !it.readonly);
}
