// Finds the risks to local data that only a node's engine knows: an image's own volumes, and unmanaged containers.

import type { Finding, Node, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { isWithin } from "@swarmkit/spec/directories";
import { isKeptMount, keptOriginOf, pathKeyOf } from "@swarmkit/spec/kept-mounts";
import { isLocalVolume, isTemplated, localVolumesOf } from "@swarmkit/spec/local-data";
import {
  containerName,
  describePath,
  findMountedVolume,
  type ListedContainer,
  listWrittenNames,
  taskIdOfContainer,
  toWarning,
  volumeNamesOf,
} from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { splitMark } from "@swarmkit/spec/pods";
import { placeName } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { nameSome } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { describeTask, toRunning } from "../task/find-running.ts";
import {
  findImageVolumes,
  type ImageVolume,
  isEmptyVolume,
  keepsVolumes,
  listRunningContainers,
  type Selection,
  selectImageVolumes,
} from "./image-volumes.ts";

/**
 * Checks the image volumes of the replicas that are about to leave one node, and the unmanaged containers on their
 * volumes. Unless `skipsCopy`, throws CliError if an image volume lies inside a named volume and has data.
 */
export async function checkMovingContainers(
  context: CommandContext,
  tasks: readonly Task[],
  { skipsCopy = false }: { readonly skipsCopy?: boolean } = {},
): Promise<readonly Finding[]> {
  const replicas = tasks.filter((task) => isWanted(task) && task.slot > 0 && task.nodeId !== "");
  const names = replicas.flatMap(volumeNamesOf);
  if (replicas[0] === undefined || (names.length === 0 && !replicas.some(toRunning))) return [];
  const listed = await listRunningContainers(context, replicas[0].nodeId).catch(
    (error: unknown) => {
      if (context.signal.aborted) throw error;
    },
  );
  if (listed === undefined) {
    const who = nameSome(
      replicas
        .filter((it) => localVolumesOf(it.spec).length > 0 && (skipsCopy || !keepsVolumes(it)))
        .map(describeTask),
    );
    const reason = skipsCopy
      ? `cannot tell whether a container keeps using the volumes that ${who} leaves behind, because the node cannot be asked`
      : `cannot list the anonymous volumes of ${who}; unless its data is protected, a move does not copy the volumes that an image declares`;
    return who === "" ? [] : [toWarning("node-not-asked", who, reason)];
  }
  const volumes = selectImageVolumes(replicas, listed);
  for (const volume of skipsCopy ? [] : volumes) {
    if (volume.outerVolume === undefined) continue;
    if (await isEmptyVolume(context, volume).catch(() => false)) continue;
    const what = `cannot move ${describeTask(volume.task)}`;
    throw new CliError("failed", { what, why: explain(volume), remedy: advise(volume) });
  }
  const left = volumes.map(({ task, path, sidecar }) => {
    const reason = `${describeTask(task)} moves without the data in the anonymous volume at ${describePath(sidecar, path)}`;
    return toWarning("data-not-moved", describeTask(task), reason);
  });
  return [...left, ...listed.flatMap((it) => checkUnmanaged(it, names, skipsCopy) ?? [])];
}

export function checkUnmanaged(
  container: ListedContainer,
  volumes: readonly string[],
  skipsCopy: boolean,
): Finding | undefined {
  const used = findMountedVolume(container, volumes, "any");
  if (used === undefined || taskIdOfContainer(container)) return undefined;
  const name = containerName(container);
  const written = skipsCopy ? undefined : findMountedVolume(container, volumes, "write");
  if (written === undefined) {
    const reason = `container ${name} does not move, and keeps using the old copy of volume ${used}`;
    return toWarning("unmanaged-container", used, reason, "create it again after the move");
  }
  const reason = `volume ${written} cannot move while container ${name} can write to it, so its move will be refused`;
  return toWarning("unmanaged-container", written, reason, "stop the container first");
}

/** Finds the image volumes inside the named local volumes of running services. Never fails. */
export async function findNestedVolumes(
  context: CommandContext,
  specs: readonly ServiceSpec[],
): Promise<readonly Finding[]> {
  const names = specs
    .filter(({ task }) => localVolumesOf(task).length > 0)
    .map(({ annotations }) => annotations.name);
  const sample = await sampleImageVolumes(context, names).catch(() => undefined);
  const nested = (sample?.volumes ?? []).filter(({ outerVolume }) => outerVolume !== undefined);
  // The tasks of a service have the same image and mounts.
  const lost = nested
    .filter(({ task }) => task === nested.find((it) => it.task.serviceId === task.serviceId)?.task)
    .map((volume) => toFinding(describeTask(volume.task), volume));
  const keeping = new Map(sample?.keeping.map((task) => [task.serviceId, task]));
  return [...lost, ...[...keeping.values()].flatMap(findKeptInside)];
}

/** Such files are safe, but they follow the service's name, and the user expects them to follow the volume. */
function findKeptInside({ serviceAnnotations: { name }, spec }: Task): readonly Finding[] {
  const mounts = spec.container?.mounts ?? [];
  const named = mounts.filter((it) => isLocalVolume(it) && !isKeptMount(it) && !it.readonly);
  return mounts.flatMap((inner) => {
    const outer = named.find(({ target }) => isWithin(inner.target, pathKeyOf(target)));
    if (outer === undefined || keptOriginOf(inner) !== "image") return [];
    const path = describePath(...splitMark(inner.target));
    const reason = `the files of ${name} in ${path} are not in volume ${outer.source}, but in an anonymous volume that the image declares, which only a service of this name gets`;
    const remedy = "mount a new named volume at exactly that path, which gets the files";
    return toWarning("nested-volume", name, reason, remedy);
  });
}

export interface Sample {
  readonly volumes: readonly ImageVolume[];
  /** The tasks whose node did not answer. */
  readonly unasked: readonly Task[];
  /** The tasks whose specs show their images' volumes, because they keep them. */
  readonly keeping: readonly Task[];
}

/** Examines the named services' running tasks. */
export async function sampleImageVolumes(
  context: CommandContext,
  names: readonly string[],
  selection?: Selection,
): Promise<Sample> {
  const running = names.length === 0 ? [] : await listRunningTasks(context, names);
  const tasks = running.filter((task) => selection?.isThorough || !keepsVolumes(task));
  const samples = [...Map.groupBy(tasks, ({ nodeId }) => nodeId)].map(
    async ([nodeId, own]): Promise<Omit<Sample, "keeping">> => {
      try {
        const listed = await listRunningContainers(context, nodeId);
        return { volumes: selectImageVolumes(own, listed, selection), unasked: [] };
      } catch (error) {
        if (context.signal.aborted) throw error;
        return { volumes: [], unasked: own };
      }
    },
  );
  const all = await Promise.all(samples);
  return {
    volumes: all.flatMap((it) => it.volumes),
    unasked: all.flatMap((it) => it.unasked),
    keeping: running.filter(keepsVolumes),
  };
}

export function toUnaskedWarning(service: string): Finding {
  const reason = `cannot tell whether service ${service} has anonymous volumes, whose data is lost with a task, because a node did not answer`;
  return toWarning("node-not-asked", service, reason, "try again when its nodes answer");
}

/** Finds what makes a volume's archive incomplete or inconsistent: image volumes inside it, and its writers. */
export async function checkExport(
  context: CommandContext,
  name: string,
  { id }: Node,
): Promise<readonly Finding[]> {
  const { tasks } = await context.client.call("ListTasks", { filters: { nodeIds: [id] } });
  const users = tasks.filter(({ spec }) =>
    localVolumesOf(spec).some((it) => it === name || isTemplated(it)),
  );
  // The export itself reports a node that cannot be asked.
  const omitted = (await findImageVolumes(context, users).catch(() => []))
    .filter(({ outerVolume }) => outerVolume === name)
    .map((volume) => toFinding("the archive is incomplete", volume));
  const writers = users
    .filter(({ status }) => status.state === "STARTING" || status.state === "RUNNING")
    .filter((task) => listWrittenNames(task).includes(name))
    .map((task) => placeName(task, task.slot === 0));
  if (writers.length === 0) return omitted;
  const reason = `volume ${name} is in use by ${nameSome(writers)}, so the archive may be inconsistent, and lacks any data that is only in memory`;
  const remedy = "stop the service first, or use the application's own backup tool";
  return [...omitted, toWarning("volume-in-use", name, reason, remedy)];
}

async function listRunningTasks(
  { client }: CommandContext,
  names: readonly string[],
): Promise<readonly Task[]> {
  const { services } = await client.call("ListServices", { filters: { names } });
  const serviceIds = services.map(({ id }) => id);
  if (serviceIds.length === 0) return [];
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds } });
  return tasks.filter((task) => isWanted(task) && toRunning(task) !== undefined);
}

function explain({ path, outerVolume, sidecar }: ImageVolume): string {
  return (
    `the data in ${describePath(sidecar, path)} is not in volume ${outerVolume}, but in an anonymous volume that the image declares, ` +
    "which is lost when the task is moved, updated or restarted"
  );
}

function advise({ task, nodeId, path, sidecar }: ImageVolume): string {
  const flag = sidecar && ` --container ${sidecar}`;
  const save = `swarmctl task cp${flag} ${formatShellLine([`${describeTask(task)}:${path}/.`])} - | swarmctl volume import NAME --node ${nodeId}`;
  const mount = `swarmctl service update ${task.serviceAnnotations.name}${flag} --mount-add ${formatShellLine([`type=volume,source=NAME,target=${path}`])}`;
  return (
    `to keep it, run 'swarmctl service update ${task.serviceAnnotations.name} --protect-data', and then restart the service with --force; ` +
    `on a node of an earlier release, pause the application's writes and save each replica's data to a new volume, as with '${save}', ` +
    `then mount that volume at exactly this path with '${mount}' or in the Compose file`
  );
}

function toFinding(what: string, volume: ImageVolume): Finding {
  const reason = `${what}: ${explain(volume)}`;
  return toWarning("nested-volume", describeTask(volume.task), reason, advise(volume));
}
