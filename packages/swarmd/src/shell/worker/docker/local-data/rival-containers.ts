// The managers know only the swarm's own writers. A container of Compose or `docker run` can have the same data open.
import { posix } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { isSupportPath, roleOf } from "@swarmkit/spec/data-model";
import { pathsOverlap } from "@swarmkit/spec/directories";
import {
  type ContainerProgram,
  composeLabels,
  containerName,
  containersRunSameServer,
  isActive,
  type ListedContainer,
  listWrittenData,
  projectOf,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import { stackLabel } from "@swarmkit/spec/stack";
import type { ContainerInspectInfo, MountSettings } from "dockerode";
import { readKeepLabel, toRoleAnnotations } from "../../../../core/container/keep-volumes.ts";
import { fieldOf } from "../../../base/json-fields.ts";
import type { Logger } from "../../../base/log.ts";
import { ExecutorError } from "../../executor/port.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";

type RivalEngine = Pick<Engine, "findContainer" | "findImage" | "listContainers" | "listMounting">;

/**
 * Throws a retryable error while an unmanaged container runs the same program on the same data. Lock files do not help
 * there, because each container has its own process IDs. Other sharing, such as a backup or a shell, is usually intended.
 */
export async function checkNoRival(
  engine: RivalEngine,
  task: Task,
  own: ContainerInspectInfo,
  signal: AbortSignal,
): Promise<void> {
  const data = listWrittenData(own);
  if (data.size === 0) return;
  const guarded = listGuardedPaths(task, own);
  // The engine cannot filter by overlapping paths.
  const candidates = await (guarded.length > 0
    ? engine.listContainers([], signal)
    : engine.listMounting([...data.keys()], signal));
  for (const other of candidates.filter((it) => isActive(it) && !taskIdOfContainer(it))) {
    const same = [...listWrittenData(other)].find(([path, source]) => data.get(path) === source);
    if (same === undefined && findOverlap(own, guarded, other) === undefined) continue;
    const info = await engine.findContainer(other.Id, signal);
    if (!info?.State.Running) continue;
    const path =
      (commandOf(info) === commandOf(own) ? same?.[0] : undefined) ??
      (await findRivalPath(engine, own, guarded, info));
    if (path === undefined) continue;
    const why = `it runs the same program on ${data.get(path)}, and two writers can corrupt the data`;
    throw new ExecutorError(
      "unavailable",
      `waiting for container ${containerName(other)} to stop, because ${why}; to let this task take over, stop that container, and keep it from restarting`,
    );
  }
}

/** Returns the paths in the container at which a protected task must be the only writer of its kind. */
function listGuardedPaths(task: Task, own: ContainerInspectInfo): readonly string[] {
  if (readKeepLabel(task) === undefined) return [];
  const annotations = toRoleAnnotations(task);
  return [...listWrittenData(own).keys()].filter(
    (target) => !isSupportPath(target) && roleOf({ annotations }, { target }) !== "shared",
  );
}

async function findRivalPath(
  engine: RivalEngine,
  own: ContainerInspectInfo,
  guarded: readonly string[],
  other: ContainerInspectInfo,
): Promise<string | undefined> {
  const path = findOverlap(own, guarded, other);
  if (path === undefined) return undefined;
  const toProgram = async (it: ContainerInspectInfo): Promise<ContainerProgram> => ({
    id: it.Id,
    image: it.Config.Image,
    command: [it.Path, ...it.Args],
    defaultCommand: (await engine.findImage(it.Image))?.Config.Cmd ?? [],
  });
  return containersRunSameServer(await toProgram(own), await toProgram(other)) ? path : undefined;
}

/** Only an inspected container has subpaths, so a listed one overlaps with all of its volumes. */
type Mounting = Pick<ListedContainer, "Mounts"> & { readonly HostConfig?: object };

/** Returns the path among `guarded` whose files `other` can write to. */
function findOverlap(
  own: Mounting,
  guarded: readonly string[],
  other: Mounting,
): string | undefined {
  const theirs = [...listWrittenData(other).keys()]
    .filter((path) => !isSupportPath(path))
    .flatMap((path) => listSources(other, path));
  return guarded.find((path) =>
    listSources(own, path).some((one) => theirs.some((it) => pathsOverlap(one, it))),
  );
}

/** A volume has a name, and usually a directory, which a bind mount can reach too. */
function listSources({ HostConfig, Mounts }: Mounting, path: string): readonly string[] {
  const { Name, Source } = Mounts?.find((it) => it.Destination === path) ?? {};
  const settings = fieldOf(HostConfig, "Mounts") as readonly MountSettings[] | null | undefined;
  const subpath = settings?.find((it) => it.Target === path)?.VolumeOptions?.Subpath ?? "";
  return [Name, Source].flatMap((it) => (it ? posix.join(it, subpath, ".") : []));
}

/**
 * Covers the containers whose names are not reserved (reserved-names.ts), such as a service that was renamed but not deployed. This only limits the
 * damage: the program may run briefly. Only the stack's own project is affected.
 */
export async function stopComposeTwin(
  engine: Engine,
  id: string,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const twin = await engine.findContainer(id, signal);
  const project = twin && projectOf(twin.Config);
  if (twin === undefined || project === undefined) return;
  const sources = [...listWrittenData(twin).values()];
  if (sources.length === 0) return;
  const service = `${project}_${twin.Config.Labels[composeLabels.service]}`;
  for (const task of await engine.listContainers(
    [taskLabels.mark, `${stackLabel}=${project}`],
    signal,
  )) {
    const data = [...listWrittenData(task).values()].find((source) => sources.includes(source));
    if (data === undefined || !isActive(task)) continue;
    if (task.Labels[taskLabels.serviceName] !== service) {
      const info = await engine.findContainer(task.Id, signal);
      if (info === undefined || commandOf(info) !== commandOf(twin)) continue;
    }
    // A container that has run may have files of its own.
    if (twin.State.Status === "created")
      await engine.removeContainer(id, signal, { keepsVolumes: true });
    else await engine.killContainer(id, signal);
    log.warn("stopped a Compose container, because a task of its stack is using the same data", {
      container: twin.Name.slice(1),
      task: containerName(task),
      data,
    });
    return;
  }
}

function commandOf({ Args, Path }: ContainerInspectInfo): string {
  return JSON.stringify([Path, ...Args]);
}
