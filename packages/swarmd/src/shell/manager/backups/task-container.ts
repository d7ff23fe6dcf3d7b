// Reads what only a node's engine knows about a task's container.

import { splitFrames } from "@swarmkit/proto/engine-frames";
import type { Task } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import { type ListedContainer, taskIdOfContainer } from "@swarmkit/spec/local-data-operations";
import { listContainers } from "@swarmkit/spec/pods";
import { type RunningProgram, toCommandLines } from "@swarmkit/spec/redis";
import type { TaskVolume } from "../../../core/backups/task-volumes.ts";
import { toTarget } from "../../../core/container/keep-volumes.ts";
import { maskOutput } from "../../../core/control/mask-output.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { readBody } from "../../base/net/read-body.ts";
import type { JobContext } from "./job-context.ts";

const listBytesMax = 64 * 1024 * 1024;
const answerMsMax: Millis = 10_000;
const logBytesMax = 1024 * 1024;
const quotedLinesMax = 5;
const quotedCharactersMax = 1000;

/** Returns the writable volumes that end with the task. */
export async function listTaskVolumes(
  context: JobContext,
  task: Task,
): Promise<readonly TaskVolume[]> {
  const body = await get(context, task, "/containers/json", context.signal);
  const containers: ListedContainer[] = JSON.parse(String(await readBody(body, listBytesMax)));
  const declared = task.spec.container?.mounts.map(({ source }) => source) ?? [];
  const all = listTaskMounts(task, containers).filter(({ isWritable, volume }) => {
    const isOwn = volume.includes(`.${task.id}.`) || anonymousVolumeName.test(volume);
    return isWritable && isOwn && !declared.includes(volume);
  });
  // `volumes_from` shows a volume in the later containers too.
  return all.filter((it) => it === all.find(({ volume }) => volume === it.volume));
}

/** Describes the task's running containers. `isData` selects among the paths of their writable mounts. */
export async function listPrograms(
  context: JobContext,
  task: Task,
  isData: (path: string) => boolean,
): Promise<readonly (RunningProgram & { readonly id: string })[]> {
  const read = async <T>(path: string): Promise<T> =>
    JSON.parse(
      String(await readBody(await get(context, task, path, context.signal), listBytesMax)),
    );
  type Listed = ListedContainer & { readonly Command?: string; readonly Image?: string };
  const own = (await read<Listed[]>("/containers/json")).filter(
    (it) => taskIdOfContainer(it) === task.id,
  );
  return await Promise.all(
    own.map(async ({ Command: command = "", Id: id, Image: image = "", Mounts }) => {
      const dataPaths = (Mounts ?? [])
        .flatMap((it) => (it.RW ? it.Destination : []))
        .filter(isData);
      const top = await read<{ Processes?: string[][] }>(`/containers/${id}/top`).catch(
        () => undefined,
      );
      return { id, image, command, dataPaths, processes: toCommandLines(top) };
    }),
  );
}

function listTaskMounts(
  task: Task,
  containers: readonly ListedContainer[],
): readonly (TaskVolume & { readonly isWritable: boolean })[] {
  const own = containers.filter((it) => taskIdOfContainer(it) === task.id);
  return listContainers(task.spec).flatMap((member) => {
    const name = member.kind === "MAIN" ? undefined : member.name;
    const container = own.find(({ Labels }) => Labels?.[otherMarkers.member] === name);
    return (container?.Mounts ?? []).map(({ Destination, Name = "", RW }) => ({
      volume: Name,
      target: toTarget(member, Destination),
      isWritable: RW,
    }));
  });
}

/** Returns the end of an error, with the task's secrets masked. It is empty if the log cannot be read. */
export async function quoteLog(context: JobContext, task: Task | undefined): Promise<string> {
  if (!task?.status.container?.containerId) return "";
  const text = await readLog(context, task).catch(() => "");
  const masked = maskOutput({ taskId: task.id, text }, context.store.view());
  const lines = (masked.ok ? masked.value.text : "").split("\n").map((line) => line.trim());
  const quoted = lines.filter(Boolean).slice(-quotedLinesMax).join(" | ");
  return quoted && ` (last log lines: ${quoted.slice(-quotedCharactersMax).toWellFormed()})`;
}

async function readLog(context: JobContext, task: Task): Promise<string> {
  const query = `stdout=1&stderr=1&tail=${4 * quotedLinesMax}`;
  const path = `/containers/${task.status.container?.containerId}/logs?${query}`;
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(answerMsMax)]);
  const body = await get(context, task, path, signal);
  if (task.spec.container?.tty) return String(await readBody(body, logBytesMax));
  const chunks: Uint8Array[] = [];
  for await (const { bytes } of splitFrames(body)) chunks.push(bytes);
  return String(Buffer.concat(chunks));
}

async function get(
  { callNode }: JobContext,
  { nodeId }: Task,
  path: string,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const { body, status } = await callNode(nodeId, { method: "GET", path, headers: {} }, signal);
  if (status < 400) return body;
  throw new Error(JSON.parse(String(await readBody(body, logBytesMax))).message);
}
