// Finds a container on any node by `NAME`, `NODE/NAME`, ID, ID prefix or task name.
import type { Node, Task } from "@swarmkit/proto/types";
import { ApiProblem } from "../http/api-problem.ts";
import { findObject } from "../swarm/find-object.ts";
import { type Engines, hostOf } from "./engines.ts";
import { findRun, newestTask } from "./run-services.ts";

export interface ContainerPlace {
  readonly node: Node;
  /** The container's ID or name on the node's engine. */
  readonly name: string;
}

const wholeId = /^[0-9a-f]{64}$/;

export async function findContainer(engines: Engines, word: string): Promise<ContainerPlace> {
  const known = engines.memory.findNode(word);
  if (known !== undefined) return { node: await engines.node(known), name: word };
  const [, host, name] = /^\/?([^/]+)\/(.+)$/.exec(word) ?? [];
  if (host !== undefined && name !== undefined) {
    const node = await findObject(engines.swarm, "node", host);
    return (await ofTask(engines, name)) ?? { node, name };
  }
  const bare = word.replace(/^\//, "");
  return (await ofTask(engines, bare)) ?? (await askEverywhere(engines, bare));
}

/** Looks up the name in the store, among tasks and `docker run` services. */
async function ofTask(engines: Engines, name: string): Promise<ContainerPlace | undefined> {
  const { swarm } = engines;
  const run = await findRun(swarm, name);
  const task = run === undefined ? await findTask(engines, name) : await newestTask(swarm, run.id);
  const containerId = task === undefined ? "" : await containerIdOf(engines, task);
  if (task === undefined || containerId === "") return undefined;
  return { node: await engines.node(task.nodeId), name: containerId };
}

/** Returns "" if the task has no container yet. Until a container is healthy, only the engine knows its ID. */
export async function containerIdOf(
  engines: Engines,
  { id, nodeId, status }: Task,
): Promise<string> {
  const known = status.container?.containerId ?? "";
  if (known !== "" || status.state !== "STARTING") return known;
  const filters = JSON.stringify({ label: [`com.docker.swarm.task.id=${id}`] });
  const path = `/containers/json?${new URLSearchParams({ all: "1", filters })}`;
  const [found] = await engines.ask<readonly Inspected[]>(await engines.node(nodeId), path);
  return found?.Id ?? "";
}

/** Task containers are named `SERVICE.SLOT.TASK`. */
async function findTask({ swarm }: Engines, name: string): Promise<Task | undefined> {
  const [, taskId] = /\.([0-9a-z]{25})$/.exec(name) ?? [];
  if (taskId === undefined) return undefined;
  const { tasks } = await swarm.call("ListTasks", { filters: { idPrefixes: [taskId] } });
  return tasks[0];
}

interface Inspected {
  readonly Id: string;
}

async function askEverywhere(engines: Engines, word: string): Promise<ContainerPlace> {
  const path = `/containers/${encodeURIComponent(word)}/json`;
  const { answers } = await engines.askAll<Inspected>(path);
  const [found, ...others] = answers;
  if (found === undefined) throw new ApiProblem(404, `No such container: ${word}`);
  if (others.length > 0 && !wholeId.test(word)) {
    const places = answers.map(({ node }) => `${hostOf(node)}/${word}`).join(", ");
    throw new ApiProblem(400, `${word} exists on several nodes; specify one of ${places}`);
  }
  engines.memory.remember(found.value.Id, found.node.id);
  return { node: found.node, name: found.value.Id };
}
