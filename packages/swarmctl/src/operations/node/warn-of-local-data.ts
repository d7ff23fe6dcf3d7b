// Warns about the local data that a drain leaves on a node.
import type { Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { localVolumesOf, slotRecords } from "@swarmkit/spec/stateful";
import { listRecords } from "../../client/records.ts";
import { warnOfDrain } from "../../format/drain.ts";
import { nodeName } from "../../format/names.ts";
import { warnOfUncopied } from "../../format/uncopied-mounts.ts";
import type { CommandContext } from "../../framework/context.ts";
import { checkImageVolumes } from "../task/check-image-volumes.ts";

export async function warnOfLocalData(
  context: CommandContext,
  node: Node,
  movesVolumes: boolean,
): Promise<void> {
  const { tasks } = await context.client.call("ListTasks", { filters: { nodeIds: [node.id] } });
  if (movesVolumes) await checkImageVolumes(context, tasks);
  const wanted = tasks.filter((task) => isWanted(task) && task.spec.container?.mounts.length);
  const warnings = await (movesVolumes ? findUnmoved : findSeparated)(context, node, wanted);
  for (const warning of warnings) context.tell(`Warning: ${warning}\n`);
}

async function findSeparated(
  { client }: CommandContext,
  node: Node,
  tasks: readonly Task[],
): Promise<readonly string[]> {
  if (tasks.length === 0) return [];
  const idPrefixes = [...new Set(tasks.map(({ serviceId }) => serviceId))];
  const { services } = await client.call("ListServices", { filters: { idPrefixes } });
  return tasks.flatMap((task) => {
    const service = services.find(({ id }) => id === task.serviceId);
    return (service && warnOfDrain(task, service, node)) ?? [];
  });
}

async function findUnmoved(
  { client }: CommandContext,
  node: Node,
  tasks: readonly Task[],
): Promise<readonly string[]> {
  const replicas = tasks.filter(({ slot }) => slot > 0);
  const moved = replicas.flatMap(({ spec }) => localVolumesOf(spec));
  const slots = (await listRecords(client, slotRecords)).filter(
    ({ record }) => record.nodeId === node.id,
  );
  const { services } = await client.call("ListServices", {});
  const idle = slots.filter(({ record: { serviceId, slot } }) => {
    const count = services.find(({ id }) => id === serviceId)?.spec.replicated?.replicas;
    return (
      count !== undefined &&
      slot > count &&
      !replicas.some((task) => task.serviceId === serviceId && task.slot === slot)
    );
  });
  return [
    ...replicas.flatMap((task) => warnOfUncopied(task, moved) ?? []),
    ...idle.map(
      ({ key }) => `${key} has been scaled down, so its volumes stay on ${nodeName(node)}`,
    ),
  ];
}
