import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { listVolumeMounts } from "@swarmkit/spec/local-data";
import type { CommandContext } from "../../cli/command/context.ts";
import { toPrintable } from "../../format/printable.ts";
import { listRunningContainers } from "./image-volumes.ts";

/** Warns about the standalone containers that stay behind when these tasks leave one node with their volumes. */
export async function warnOfContainers(
  context: CommandContext,
  tasks: readonly Task[],
): Promise<void> {
  const replicas = tasks.filter((task) => isWanted(task) && task.slot > 0 && task.nodeId !== "");
  const volumes = new Set(replicas.flatMap(listVolumeMounts).map(({ name }) => name));
  if (replicas[0] === undefined || volumes.size === 0) return;
  // The check of the image's volumes has reported an engine that cannot be asked.
  const containers = await listRunningContainers(context, replicas[0].nodeId).catch(() => []);
  for (const { Labels, Mounts, Names } of containers) {
    const volume = Mounts?.find(({ Name = "" }) => volumes.has(Name))?.Name;
    if (volume === undefined || Labels?.["com.docker.swarm.task.id"]) continue;
    const what = `container ${Names[0]?.slice(1)} does not move, and keeps using the old copy of volume ${volume}`;
    context.tell(`Warning: ${toPrintable(what)}; create it again after the move\n`);
  }
}
