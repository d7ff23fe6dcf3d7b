// The leader compares paths as they are written, so only the node can see a second writer behind a symbolic link or a bind mount.

import type { Task } from "@swarmkit/proto/types";
import { roleOf } from "@swarmkit/spec/data-model";
import { hostPathOf, isDataPath, isWithin } from "@swarmkit/spec/directories";
import { containerName, isActive, listWrittenData } from "@swarmkit/spec/local-data-operations";
import { wireTexts } from "@swarmkit/spec/text";
import { readKeepLabel, toRoleAnnotations } from "../../../core/container/keep-volumes.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import { readClaims } from "./directory-guard.ts";
import type { Disk } from "./disk.ts";
import { followExisting } from "./host-paths.ts";

const serviceLabel = "com.docker.swarm.service.name";

/** Judges only the paths that are new to a protected replica. Throws an `ExecutorError`. */
export async function admitLinkedPaths(
  { disk, engine }: { readonly disk: Disk; readonly engine: VolumeEngine },
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  if (readKeepLabel(task) === undefined || task.jobIteration !== undefined) return;
  const labeled = { annotations: toRoleAnnotations(task) };
  const paths = (task.spec.container?.mounts ?? [])
    .filter((it) => !it.readonly && roleOf(labeled, it) === undefined)
    .map(hostPathOf)
    .filter((it) => isDataPath(it) && !(it in readClaims(task)));
  if (paths.length === 0 || !(await disk.seesHostPaths(engine))) return;
  const others = (await engine.listContainers([serviceLabel], signal)).filter(
    (it) => isActive(it) && it.Labels?.[serviceLabel] !== task.serviceAnnotations.name,
  );
  for (const path of paths) {
    const real = await followExisting(disk, path);
    const origin = disk.locate(real);
    for (const other of others)
      for (const source of [...listWrittenData(other).values()].filter(isDataPath)) {
        if (overlap(path, source)) continue;
        const its = await followExisting(disk, source);
        const isLinked = overlap(real, its);
        // The leader judges the writers of a file server's directories, to which the user can consent.
        if (!isLinked && (origin.startsWith("//") || !overlap(origin, disk.locate(its)))) continue;
        const what = `${isLinked ? "" : "a bind mount or "}${wireTexts.linkedWriter.format(path, source)}`;
        throw new ExecutorError(
          "rejected",
          `${what}, to which ${containerName(other)} writes, and two writers can corrupt the data; mount it read-only or, if the programs are made for that, mark the mount as shared`,
        );
      }
  }
}

function overlap(one: string, other: string): boolean {
  return isWithin(one, other) || isWithin(other, one);
}
