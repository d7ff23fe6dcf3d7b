// The leader compares paths as they are written, so only the node can see a second writer behind a symbolic link or a bind mount.

import type { Task } from "@swarmkit/proto/types";
import { roleOf } from "@swarmkit/spec/data-model";
import { hostPathOf, isDataPath, isWithin, pathsOverlap } from "@swarmkit/spec/directories";
import { containerName, isActive } from "@swarmkit/spec/local-data-operations";
import { wireTexts } from "@swarmkit/spec/text";
import { readKeepLabel, toRoleAnnotations } from "../../../core/container/keep-volumes.ts";
import { ExecutorError } from "../executor/port.ts";
import type { EngineVolume, VolumeEngine } from "../executor/volume-engine.ts";
import { readClaims } from "./directory-guard.ts";
import type { Disk } from "./disk.ts";
import { followExisting } from "./host-paths.ts";

const serviceLabel = "com.docker.swarm.service.name";

interface Host {
  readonly disk: Disk;
  readonly engine: VolumeEngine;
}

/** Judges only the paths that are new to a protected replica. Throws an `ExecutorError`. */
export async function admitLinkedPaths(host: Host, task: Task, signal: AbortSignal): Promise<void> {
  const { disk, engine } = host;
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
  const hasVolumes = others.some(({ Mounts }) => Mounts?.some(({ Name }) => Name));
  const volumes = hasVolumes ? await engine.inspectVolumes(signal) : [];
  const byName = new Map(volumes.map((it) => [it.Name, it.Options]));
  for (const path of paths) {
    const real = await followExisting(disk, path);
    const own = { path, real, origin: disk.locate(real) };
    for (const other of others)
      for (const { Name, RW, Source = "" } of other.Mounts ?? []) {
        if (!RW || !isDataPath(Source)) continue;
        const what = Name
          ? await describeVolumeJoin(disk, own, { Name, Source }, byName.get(Name))
          : await describeJoin(disk, own, Source);
        if (what === undefined) continue;
        throw new ExecutorError(
          "rejected",
          `${what}, to which ${containerName(other)} writes, and two writers can corrupt the data; mount it read-only or, if the programs are made for that, mark the mount as shared`,
        );
      }
  }
}

type OwnPath = Readonly<Record<"path" | "real" | "origin", string>>;

/** Returns undefined if the two are apart, or if the leader has compared them. */
async function describeJoin(
  disk: Disk,
  { origin, path, real }: OwnPath,
  source: string,
): Promise<string | undefined> {
  if (pathsOverlap(path, source)) return undefined;
  const link = wireTexts.linkedWriter.format(path, source);
  const its = await followExisting(disk, source);
  if (pathsOverlap(real, its)) return link;
  // The leader judges the writers of a file server's directories, to which the user can consent.
  const isBound = !origin.startsWith("//") && pathsOverlap(origin, disk.locate(its));
  return isBound ? `a bind mount or ${link}` : undefined;
}

/** The engine may mount the device of a volume with `o: bind` in its own mount namespace. Backup tools mount the directories around other volumes. */
async function describeVolumeJoin(
  disk: Disk,
  own: OwnPath,
  { Name, Source }: Readonly<Record<"Name" | "Source", string>>,
  options: EngineVolume["Options"] | undefined,
): Promise<string | undefined> {
  if (isWithin(own.real, Source))
    return `a bind mount or ${wireTexts.linkedWriter.format(own.path, `volume ${Name}`)}`;
  const { device = "", o = "" } = options ?? {};
  const isBind = o.split(",").includes("bind") && isDataPath(device);
  return isBind ? await describeJoin(disk, own, device) : undefined;
}
