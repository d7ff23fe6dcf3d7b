// Finds the services that mount the same host path as a replica, or a path inside or around it.

import type { Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { isGlobal } from "../../service-mode.ts";
import { cacheByIdentity, type SwarmState } from "../../swarm-state.ts";
import {
  type DirectoryRecord,
  isDataPath,
  isOnShare,
  isWithin,
  listParents,
  pathsOverlap,
} from "../directories.ts";
import { findRole } from "../roles.ts";
import { slotOfService } from "../volume-mounts.ts";
import { listMounted, type MountedData } from "./data.ts";
import { listDirectories } from "./directory-locator.ts";

export interface PathPeer {
  readonly service: Service;
  readonly mount: MountedData;
}

/** An owner stands for its runs. */
const listPathUsers = cacheByIdentity((services: readonly Service[]) =>
  services
    .filter(({ spec }) => ownerIdOf(spec) === undefined)
    .flatMap((service) =>
      listMounted(slotOfService(service, 1))
        .filter(({ kind, name }) => kind === "path" && isDataPath(name))
        .map((mount) => ({ service, mount })),
    ),
);

/** Omits global services, which have each node's own files. */
export function listPathPeers(
  state: SwarmState,
  data: Pick<MountedData, "isWritable" | "name">,
): readonly PathPeer[] {
  return listPathSharers(state, data).filter(({ service }) => !isGlobal(service.spec));
}

/** Includes the replica's own service if that writes. Two readers do not depend on each other. */
export function listPathSharers(
  state: SwarmState,
  { isWritable, name }: Pick<MountedData, "isWritable" | "name">,
): readonly PathPeer[] {
  return listPathUsers(state.find("service", { by: "all" })).filter(
    ({ mount, service }) =>
      (isWritable || mount.isWritable) &&
      pathsOverlap(name, mount.name) &&
      findRole(state, slotOfService(service, 1), mount) !== "scratch",
  );
}

export interface SoleWriter {
  readonly serviceId: string;
  readonly directory: DirectoryRecord;
}

/** Returns the global writers at or around the path whose constraints leave them one node. A replica joins them there. */
export function listSoleWriters(state: SwarmState, path: string): readonly SoleWriter[] {
  const written = [path, ...listParents(path)]
    .flatMap((it) => listDirectories(state, it))
    .filter((it) => it.isWritable && !isOnShare(it));
  return written.flatMap((directory) => {
    const [service] = state.find("service", { by: "name", name: directory.service });
    if (!service?.spec.global || !service.spec.task.placement?.constraints.length) return [];
    const user = slotOfService(service, 0);
    const mount = listMounted(user).find((it) => it.name === directory.path && it.isWritable);
    if (mount === undefined || findRole(state, user, mount) === "scratch") return [];
    const [node, other] = state
      .find("node", { by: "all" })
      .filter((it) => meetsConstraints(user.spec, it));
    return node?.id === directory.nodeId && !other ? { serviceId: service.id, directory } : [];
  });
}

/** Returns where the path's writers, and those inside or around it, have their directories. */
export function listWritten(state: SwarmState, data: MountedData): readonly DirectoryRecord[] {
  return listPathPeers(state, data).flatMap(({ mount, service }) =>
    listDirectories(state, mount.name).filter(
      (it) => it.isWritable && it.service === service.spec.annotations.name,
    ),
  );
}

/** Returns the record of the writer that has taken the files away from the host on which a reader has had them. */
export function findMovedWriter(
  state: SwarmState,
  read: MountedData,
  { hostname }: DirectoryRecord,
): DirectoryRecord | undefined {
  const written = listWritten(state, read);
  if (written.some((it) => it.hostname === hostname)) return undefined;
  return written
    .filter((it) => isWithin(read.name, it.path) && !it.isDiverged && !isOnShare(it))
    .find((it) => it.formerHostnames.includes(hostname));
}
