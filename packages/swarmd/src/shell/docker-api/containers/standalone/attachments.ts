// The tasks that give standalone containers their addresses and DNS names on swarm networks.
import type { Network, Node, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import {
  attachedContainerId,
  attachedNames,
  attachedNetworkId,
  isContainerAttachment,
} from "@swarmkit/spec/container-attachment";
import { supportsOverlays } from "@swarmkit/spec/problems";
import type { Millis } from "../../../../core/lib/time.ts";
import { hostOf } from "../../../../core/model/engine-support.ts";
import { ApiProblem, toProblem } from "../../http/api-problem.ts";
import { unlessMissing } from "../../swarm/find-object.ts";
import type { SwarmClient } from "../../swarm/swarm-client.ts";
import { awaitChange } from "../await-change.ts";
import type { Engines } from "../engines.ts";

/** How long a node may take to set up a network. */
const attachMsMax: Millis = 30_000;
/** How long a request waits for a started container's DNS names. They are published later in any case. */
const namesMsMax: Millis = 3000;

export interface ContainerOnNode {
  readonly node: Node;
  readonly containerId: string;
}

/** Returns the attachments of one container. */
export async function listAttachments(
  swarm: SwarmClient,
  { containerId, node }: ContainerOnNode,
): Promise<readonly Task[]> {
  return (await listAll(swarm, [node.id])).filter((it) => attachedContainerId(it) === containerId);
}

export async function listNetworkAttachments(
  swarm: SwarmClient,
  { id }: Network,
): Promise<readonly Task[]> {
  return (await listAll(swarm, [])).filter((task) => attachedNetworkId(task) === id);
}

async function listAll(swarm: SwarmClient, nodeIds: readonly string[]): Promise<readonly Task[]> {
  const filters = { nodeIds, runtimes: ["attachment"] };
  const { tasks } = await swarm.call("ListTasks", { filters });
  return tasks.filter((task) => isContainerAttachment(task) && !isTerminal(task.status.state));
}

/** Resolves when the container can join the network. An empty `address` lets the leader choose. */
export async function attach(
  engines: Engines,
  { containerId, node }: ContainerOnNode,
  network: Network,
  address: string,
): Promise<Task> {
  if (address !== "") await reclaimAddress(engines, network, address);
  const request = { nodeId: node.id, containerId, networkId: network.id, address };
  const { taskId } = await engines.swarm.call("AttachContainer", request);
  const deadline = AbortSignal.timeout(attachMsMax);
  const { swarm } = engines.with({ signal: AbortSignal.any([engines.call.signal, deadline]) });
  let reason = `node ${hostOf(node)} did not respond`;
  try {
    return await awaitChange(swarm, { taskIds: [taskId] }, async () => {
      const { task } = await swarm.call("GetTask", { taskId });
      if (task === undefined || task.status.state === "RUNNING") return task;
      const { err, state } = task.status;
      reason = err || reason;
      // Errors on the node are retried, but a missing address will not appear soon.
      const isStuck = err !== "" && compareTaskStates(state, "ASSIGNED") < 0;
      if (isStuck || isTerminal(state)) throw new Error(reason);
      return undefined;
    });
  } catch (error) {
    await detach(engines.detached().swarm, taskId);
    const cause = deadline.aborted ? reason : toProblem(error).message;
    throw new ApiProblem(
      500,
      `cannot connect to network ${network.spec.annotations.name}: ${cause}`,
    );
  }
}

export async function detach(swarm: SwarmClient, taskId: string): Promise<void> {
  await unlessMissing(swarm.call("RemoveTask", { taskId }));
}

/** As in Docker, a stopped container does not block an address. It is attached again when it starts. */
async function reclaimAddress(engines: Engines, network: Network, address: string): Promise<void> {
  const holders = (await listNetworkAttachments(engines.swarm, network)).filter(
    ({ networks }) => networks[0]?.addresses[0]?.split("/")[0] === address,
  );
  await detachIfAllStopped(engines, holders);
}

export async function detachIfAllStopped(engines: Engines, tasks: readonly Task[]): Promise<void> {
  for (const task of tasks) if (await mayBeRunning(engines, task)) return;
  for (const { id } of tasks) await detach(engines.swarm, id);
}

async function mayBeRunning(engines: Engines, task: Task): Promise<boolean> {
  try {
    const node = await engines.node(task.nodeId);
    const path = `/containers/${attachedContainerId(task)}/json`;
    return (await engines.ask<{ readonly State: { readonly Running: boolean } }>(node, path)).State
      .Running;
  } catch (error) {
    return toProblem(error).status !== 404;
  }
}

/** Resolves when the container's names are published or it has exited, so that the client's next container finds it. */
export async function awaitNames(
  engines: Engines,
  { containerId, node }: ContainerOnNode,
  taskIds: readonly string[],
): Promise<void> {
  if (taskIds.length === 0 || !supportsOverlays(node)) return;
  const done = new AbortController();
  const signals = [engines.call.signal, done.signal, AbortSignal.timeout(namesMsMax)];
  const waiting = engines.with({ signal: AbortSignal.any(signals) });
  const named = awaitChange(waiting.swarm, { taskIds }, async () => {
    const { tasks } = await waiting.swarm.call("ListTasks", { filters: { idPrefixes: taskIds } });
    return tasks.every((task) => attachedNames(task).length > 0) || undefined;
  });
  const exited = waiting.command(node, "POST", `/containers/${containerId}/wait`);
  await Promise.race([named, exited]).catch(() => undefined);
  done.abort();
}
