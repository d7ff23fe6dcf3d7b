import type { Task } from "@swarmkit/proto/types";
import { awaitChange } from "../await-change.ts";
import type { Engines } from "../engines.ts";
import type { ListedContainer } from "../listed-container.ts";

/**
 * Removes a run, and resolves when its containers are gone. `then` runs once the service can create no more containers.
 */
export async function removeRun(
  engines: Engines,
  serviceId: string,
  then: () => Promise<void> = async () => undefined,
): Promise<void> {
  const { swarm } = engines;
  const list = async (): Promise<readonly Task[]> =>
    (await swarm.call("ListTasks", { filters: { serviceIds: [serviceId] } })).tasks;
  const containers = await Promise.all((await list()).map((task) => findContainer(engines, task)));
  await swarm.call("RemoveService", { serviceId });
  await then();
  await awaitChange(swarm, { serviceId }, async () =>
    (await list()).length === 0 ? true : undefined,
  );
  // The tasks are no longer in the store, but the nodes may still be removing their containers.
  await Promise.all(containers.map((container) => awaitRemoval(engines, container)));
}

interface TaskContainer {
  readonly nodeId: string;
  /** Empty if the task has no container. */
  readonly id: string;
}

/** Until a task is healthy, only the engine knows the ID of its container. */
async function findContainer(
  engines: Engines,
  { id: taskId, nodeId, status }: Task,
): Promise<TaskContainer> {
  const known = status.container?.containerId ?? "";
  if (known !== "" || nodeId === "") return { nodeId, id: known };
  const filters = JSON.stringify({ label: [`com.docker.swarm.task.id=${taskId}`] });
  const query = new URLSearchParams({ all: "true", filters });
  try {
    const node = await engines.node(nodeId);
    const [found] = await engines.ask<readonly ListedContainer[]>(
      node,
      `/containers/json?${query}`,
    );
    return { nodeId, id: found?.Id ?? "" };
  } catch {
    // The node is unreachable. It removes the container when it reconnects.
    return { nodeId, id: "" };
  }
}

async function awaitRemoval(engines: Engines, { id, nodeId }: TaskContainer): Promise<void> {
  if (id === "") return;
  try {
    await engines.awaitRemoval(await engines.node(nodeId), id);
  } catch {
    // The container is already gone, or its node is unreachable.
  }
}
