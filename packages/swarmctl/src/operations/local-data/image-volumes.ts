// Finds the anonymous volumes that an image's `VOLUME` instructions give a task that does not keep them. The spec
// does not show them, a move does not copy them, and they are deleted with the task.

import { posix } from "node:path";
import type { Mount, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { anonymousVolumeName, localVolumesOf, readOnlyVolumesOf } from "@swarmkit/spec/local-data";
import type { ListedContainer } from "@swarmkit/spec/local-data-operations";
import { listContainers, listMounts, toContainerName } from "@swarmkit/spec/pods";
import { askEngine } from "../ask-engine.ts";
import type { CommandContext } from "../command/context.ts";
import { type RunningContainer, toRunning } from "../task/find-running.ts";

/** These requests only inform other commands, which must not wait long for a lost node. */
const answerMsMax = 10_000;
const blockBytes = 512;
/** Larger than the archive of an empty directory with its extended attributes. */
const emptyArchiveBytesMax = 16 * 1024;

export interface ImageVolume extends RunningContainer {
  /** Empty for the main container. */
  readonly sidecar: string;
  readonly path: string;
  /** The named local volume whose mount contains the path, and which therefore seems to hold the data. */
  readonly outerVolume: string | undefined;
}

export interface Selection {
  /** Whether to include the anonymous volumes that the spec mounts, and those that a task has yet to keep. */
  readonly isThorough?: boolean;
}

/** The tasks must be on one node. Makes at most one request, and throws if the engine cannot be asked. */
export async function findImageVolumes(
  context: CommandContext,
  tasks: readonly Task[],
): Promise<readonly ImageVolume[]> {
  const nodeId = tasks.find(toRunning)?.nodeId;
  return nodeId ? selectImageVolumes(tasks, await listRunningContainers(context, nodeId)) : [];
}

/** `listed` are the running containers of the tasks' node. */
export function selectImageVolumes(
  tasks: readonly Task[],
  listed: readonly ListedContainer[],
  { isThorough = false }: Selection = {},
): readonly ImageVolume[] {
  return tasks
    .filter((task) => isThorough || !keepsVolumes(task))
    .flatMap((task) => toRunning(task) ?? [])
    .flatMap((main) => findInTask(main, listed, isThorough && !keepsVolumes(main.task)));
}

/** The only volumes of its image that such a task does not keep are scratch space. */
export function keepsVolumes({ annotations }: Task): boolean {
  return readLabel(annotations.labels, taskMarkers.keepsVolumes) !== undefined;
}

function findInTask(
  main: RunningContainer,
  listed: readonly ListedContainer[],
  withDeclared: boolean,
): ImageVolume[] {
  const { task } = main;
  const members = listContainers(task.spec);
  // `volumes_from` shows a volume in several containers.
  const seen = new Set<string | undefined>();
  return members.flatMap((member) => {
    const sidecar = member.kind === "MAIN" ? "" : member.name;
    const container = listed.find(({ Id, Names }) =>
      sidecar
        ? Names.includes(`/${toContainerName(taskName(task), member)}`)
        : Id === main.containerId,
    );
    if (container === undefined || member.kind === "PRE_START") return [];
    const anonymous = (container.Mounts ?? []).filter(
      ({ Name = "" }) => isAnonymous(task, Name) && !seen.has(Name),
    );
    for (const { Name } of anonymous) seen.add(Name);
    const mounts = listMounts(members, member.name);
    const place = { ...main, containerId: container.Id, sidecar };
    // An anonymous volume in the spec is the user's own choice.
    return anonymous
      .map(({ Destination }) => normalize(Destination))
      .filter(
        (path) =>
          !mounts.some(
            ({ source, target }) => normalize(target) === path && (source !== "" || !withDeclared),
          ),
      )
      .sort()
      .map((path) => ({
        ...place,
        path,
        outerVolume: findOuterVolume(task, container, mounts, path),
      }));
  });
}

export async function listRunningContainers(
  context: CommandContext,
  nodeId: string,
): Promise<readonly ListedContainer[]> {
  const call = { nodeId, method: "GET", path: "/containers/json" } as const;
  return (await askEngine(context, call, AbortSignal.timeout(answerMsMax))) as ListedContainer[];
}

/** swarmd names these volumes after their task. Under Docker's agent, the engine gives them random names. */
function isAnonymous({ id }: Task, name: string): boolean {
  return (
    (name.startsWith("swarmkit.") && name.split(".")[2] === id) || anonymousVolumeName.test(name)
  );
}

function findOuterVolume(
  { spec }: Task,
  { Mounts }: ListedContainer,
  mounts: readonly Mount[],
  path: string,
): string | undefined {
  const [nearest] = mounts
    .filter(({ target }) => path.startsWith(`${normalize(target)}/`))
    .sort((left, right) => normalize(right.target).length - normalize(left.target).length);
  const named = [...localVolumesOf(spec), ...readOnlyVolumesOf(spec)];
  if (nearest === undefined || !named.includes(nearest.source)) return undefined;
  // The source in the spec can be a template.
  const mounted = Mounts?.find((it) => normalize(it.Destination) === normalize(nearest.target));
  return mounted?.Name ?? nearest.source;
}

function normalize(path: string): string {
  return posix.resolve("/", path);
}

/** Reads only the start of the volume's archive. Throws if the engine cannot be asked. */
export async function isEmptyVolume(
  { client }: CommandContext,
  { nodeId, containerId, path }: ImageVolume,
): Promise<boolean> {
  const { status, body } = await client.callEngine(
    {
      nodeId,
      method: "GET",
      path: `/containers/${containerId}/archive?path=${encodeURIComponent(path)}`,
    },
    AbortSignal.timeout(answerMsMax),
  );
  let archive = Buffer.alloc(0);
  for await (const chunk of body) {
    archive = Buffer.concat([archive, chunk]);
    if (archive.length > emptyArchiveBytesMax) return false;
  }
  return status === 200 && countEntries(archive) === 1;
}

function countEntries(archive: Buffer): number {
  let count = 0;
  for (let at = 0; archive[at];) {
    const size = Number.parseInt(archive.toString("latin1", at + 124, at + 136), 8);
    // A PAX header belongs to the entry that follows it.
    if (archive.toString("latin1", at + 156, at + 157) !== "x") count += 1;
    at += blockBytes * (1 + Math.ceil(size / blockBytes));
  }
  return count;
}
