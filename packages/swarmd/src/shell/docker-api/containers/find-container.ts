// Finds a container on any node by `NAME`, `NODE/NAME`, ID, ID prefix or task name.
import type { Service, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { otherMarkers } from "@swarmkit/spec/labels";
import { isPod } from "@swarmkit/spec/pods";
import { hostOf } from "../../../core/model/engine-support.ts";
import { ApiProblem } from "../http/api-problem.ts";
import { isDeployer } from "../http/route.ts";
import { findObject } from "../swarm/find-object.ts";
import type { Engines } from "./engines.ts";
import type { ContainerPlace, InspectedContainer } from "./inspected-container.ts";
import type { ListedContainer } from "./listed-container.ts";
import { findRun, newestTask } from "./runs/run-services.ts";
import { type ContainerRecord, findRecord } from "./standalone/container-records.ts";

/** A container whose life cycle its engine manages. It has a record if it was created through this API. */
export interface EngineContainer extends ContainerPlace {
  readonly record?: ContainerRecord;
}

export type LocatedContainer = EngineContainer | { readonly run: Service };

const wholeId = /^[0-9a-f]{64}$/;

export async function locateContainer(engines: Engines, word: string): Promise<LocatedContainer> {
  const [, host, name = word] = /^\/?(?:([^/]+)\/)?(.+)$/s.exec(word) ?? [];
  const named = host === undefined ? undefined : await findObject(engines.swarm, "node", host);
  if (isDeployer(engines.call)) return await findOwnContainer(engines, name, named?.id);
  const record = await findRecord(engines, name);
  if (record !== undefined && (named === undefined || named.id === record.nodeId)) {
    return { node: await engines.node(record.nodeId), name, record };
  }
  const run = await findRun(engines.swarm, name);
  if (run !== undefined) return { run };
  const known = engines.memory.findNode(name);
  if (known !== undefined) return { node: await engines.node(known), name };
  const place = await placeOfTask(engines, await findTask(engines, name));
  return (
    place ?? (named === undefined ? await askEverywhere(engines, name) : { node: named, name })
  );
}

/** Searches only the tasks that the client can list, so that other containers neither match nor make a prefix ambiguous. */
async function findOwnContainer(
  engines: Engines,
  word: string,
  nodeId: string | undefined,
): Promise<ContainerPlace> {
  const filters = { nodeIds: nodeId === undefined ? [] : [nodeId] };
  const { tasks } = await engines.swarm.call("ListTasks", { filters });
  const storedId = ({ status }: Task): string => status.container?.containerId ?? "";
  const isNamed = (it: Task): boolean => taskName(it) === word || storedId(it).startsWith(word);
  const matches = tasks.filter(isNamed);
  if (matches.length === 0 && /^[0-9a-f]+$/.test(word)) {
    for (const task of tasks)
      if ((await containerIdOf(engines, task).catch(() => "")).startsWith(word)) matches.push(task);
  }
  const [task, ...others] = matches;
  const member = task === undefined ? await findOwnMember(engines, tasks, word) : undefined;
  if (member !== undefined) return member;
  if (task === undefined)
    engines.auditHidden((it) => isNamed(it) && (nodeId ?? it.nodeId) === it.nodeId);
  if (task === undefined || task.nodeId === "")
    throw new ApiProblem(404, `No such container: ${word}`);
  if (others.length > 0)
    throw new ApiProblem(400, `multiple IDs found with provided prefix: ${word}`);
  return { node: await engines.node(task.nodeId), name: storedId(task) || taskName(task) };
}

/** Finds a sidecar or an init container. Only the engine knows its ID, and the access rules know only its name. */
async function findOwnMember(
  engines: Engines,
  tasks: readonly Task[],
  word: string,
): Promise<ContainerPlace | undefined> {
  if (!tasks.some(({ spec }) => isPod(spec))) return undefined;
  const { answers, problems } =
    await engines.askAll<readonly ListedContainer[]>("/containers/json?all=1");
  const [place, ...others] = answers
    .filter(({ node }) => tasks.some(({ nodeId }) => nodeId === node.id))
    .flatMap(({ node, value }) =>
      value
        .filter(({ Id, Names }) => Id.startsWith(word) || Names.includes(`/${word}`))
        .map(({ Names: [name = ""] }) => ({ node, name: name.slice(1) })),
    );
  if (place === undefined && problems[0] !== undefined) throw problems[0];
  if (others.length === 0) return place;
  throw new ApiProblem(400, `multiple IDs found with provided prefix: ${word}`);
}

/** Like `locateContainer`, but returns the current container of a run. */
export async function findContainer(engines: Engines, word: string): Promise<EngineContainer> {
  const located = await locateContainer(engines, word);
  return "run" in located ? await placeOfRun(engines, located.run) : located;
}

export async function placeOfRun(engines: Engines, run: Service): Promise<ContainerPlace> {
  const place = await placeOfTask(engines, await newestTask(engines.swarm, run.id));
  if (place !== undefined) return place;
  const why = "it runs as a service, and has no container until it is started";
  throw new ApiProblem(404, `No such container: ${run.id} (${why})`);
}

async function placeOfTask(
  engines: Engines,
  task: Task | undefined,
): Promise<ContainerPlace | undefined> {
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
  const all = await engines.ask<readonly ListedContainer[]>(await engines.node(nodeId), path);
  return all.find(({ Labels }) => Labels?.[otherMarkers.member] === undefined)?.Id ?? "";
}

/** Task containers are named `SERVICE.SLOT.TASK`. */
async function findTask({ swarm }: Engines, name: string): Promise<Task | undefined> {
  const [, taskId] = /\.([0-9a-z]{25})$/.exec(name) ?? [];
  if (taskId === undefined) return undefined;
  const { tasks } = await swarm.call("ListTasks", { filters: { idPrefixes: [taskId] } });
  return tasks[0];
}

async function askEverywhere(engines: Engines, word: string): Promise<EngineContainer> {
  const path = `/containers/${encodeURIComponent(word)}/json`;
  const { answers } = await engines.askAll<InspectedContainer>(path);
  // As in Docker, a name takes precedence over an ID prefix.
  const named = answers.filter(({ value }) => value.Name === `/${word}`);
  const matches = named.length > 0 ? named : answers;
  const [found, ...others] = matches;
  if (found === undefined) throw new ApiProblem(404, `No such container: ${word}`);
  if (others.length > 0 && !wholeId.test(word)) {
    const places = matches.map(({ node }) => `${hostOf(node)}/${word}`).join(", ");
    throw new ApiProblem(400, `${word} exists on several nodes; specify one of ${places}`);
  }
  const { node, value } = found;
  engines.memory.remember(value.Id, node.id);
  const record = wholeId.test(word) ? undefined : await findRecord(engines, value.Id);
  return { node, name: value.Id, ...(record && { record }) };
}
