// `docker ps` for the whole swarm. For nodes whose engines are not accessible, it lists the tasks from the store.

import type { Node, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { hideDigests } from "../../../core/docker-api/content-digests.ts";
import { type Filters, matchesPart, readFilters } from "../../../core/docker-api/filters.ts";
import { take } from "../http/api-problem.ts";
import { isAsked } from "../http/read-request.ts";
import type { ApiCall } from "../http/route.ts";
import { type Engines, hasEngine, hostOf } from "./engines.ts";
import { parserFor } from "./for-readers.ts";
import type { ListedContainer } from "./listed-container.ts";
import { listRestingRuns } from "./resting-runs.ts";
import { nameOf } from "./run-names.ts";
import { containerOf, isOver, listRuns, type Run } from "./run-services.ts";

/** Swarm sets this label on every container that it creates. */
const serviceLabel = "com.docker.swarm.service.id";

export async function listContainers(engines: Engines): Promise<readonly ListedContainer[]> {
  const { call, memory } = engines;
  const { filters, others } = splitFilters(call);
  const query = new URLSearchParams(call.query);
  if (others === "") query.delete("filters");
  else query.set("filters", others);
  const { answers } = await engines.askAll<readonly ListedContainer[]>(
    `/containers/json?${query}`,
    parserFor(call),
  );
  const isMeant = (node: Node): boolean => matchesPart(filters, "node", hostOf(node));
  const listed = answers
    .filter(({ node }) => isMeant(node))
    .flatMap(({ node, value }) => value.map((container) => ({ container, node })));
  for (const { container, node } of listed) memory.remember(container.Id, node.id);
  const silent = (await engines.nodes()).filter((node) => !hasEngine(node) && isMeant(node));
  const known = others === "" ? await describeTasks(engines, silent) : [];
  const runs = await listRuns(engines.swarm);
  const runOf = new Map(runs.map((run) => [run.service.id, run]));
  const named = listed.flatMap(({ container, node }) => {
    const run = runOf.get(container.Labels?.[serviceLabel] ?? "");
    // Hide the containers of earlier starts; to the user, a run is a single container.
    const isShown =
      run === undefined || (!isOver(run) && [undefined, container.Id].includes(containerOf(run)));
    return isShown ? [nameByNode(container, node, run)] : [];
  });
  const isAll = isAsked(call, "all") && !filters.has("node");
  const all = [...named, ...known, ...(isAll ? listRestingRuns(runs, filters) : [])];
  const limit = Number(call.query.get("limit") ?? 0);
  const sorted = all.sort((left, right) => right.Created - left.Created);
  return limit > 0 ? sorted.slice(0, limit) : sorted;
}

/** Separates the `node` filter, which engines do not support, from the others. */
function splitFilters({ isReadOnly, query }: ApiCall): {
  readonly filters: Filters;
  readonly others: string;
} {
  const filters = take(readFilters(query.get("filters")));
  // A path is matched by the engine, which would confirm a guessed digest in it.
  const hide = (value: string): string =>
    isReadOnly && value.startsWith("/") ? hideDigests(value) : value;
  const others = [...filters]
    .filter(([key]) => key !== "node")
    .map(([key, values]) => [key, key === "volume" ? values.map(hide) : values]);
  return { filters, others: others.length === 0 ? "" : JSON.stringify(Object.fromEntries(others)) };
}

/** Prefixes the names with the node's hostname, and shows wildcard ports with the node's address. */
function nameByNode(container: ListedContainer, node: Node, run: Run | undefined): ListedContainer {
  const names = run === undefined ? container.Names : [`/${nameOf(run.service)}`];
  return {
    ...container,
    Names: names.map((name) => `/${hostOf(node)}${name}`),
    Ports: (container.Ports ?? []).map((port) =>
      port.IP === "0.0.0.0" ? { ...port, IP: node.status.addr } : port,
    ),
  };
}

async function describeTasks(
  { call, swarm }: Engines,
  nodes: readonly Node[],
): Promise<readonly ListedContainer[]> {
  if (nodes.length === 0) return [];
  const nodeIds = nodes.map(({ id }) => id);
  const { tasks } = await swarm.call("ListTasks", { filters: { nodeIds } });
  const hosts = new Map(nodes.map((node) => [node.id, hostOf(node)]));
  const isListed = ({ status }: Task): boolean =>
    status.state === "RUNNING" || (isAsked(call, "all") && status.container !== undefined);
  return tasks.filter(isListed).map((task) => describeTask(task, hosts.get(task.nodeId) ?? ""));
}

function describeTask(
  task: Task,
  host: string,
): ListedContainer & Readonly<Record<string, unknown>> {
  const { annotations, id, meta, spec, status } = task;
  const { args = [], command = [], image = "" } = spec.container ?? {};
  const isRunning = status.state === "RUNNING";
  return {
    Id: status.container?.containerId || id,
    Names: [`/${host}/${taskName(task)}`],
    Image: image,
    ImageID: "",
    Command: [...command, ...args].join(" "),
    Created: meta.createdAt?.seconds ?? 0,
    Ports: [],
    Labels: annotations.labels,
    State: isRunning ? "running" : "exited",
    Status: isRunning ? "Up" : `Exited (${status.container?.exitCode ?? 0})`,
    HostConfig: { NetworkMode: "default" },
    NetworkSettings: { Networks: {} },
    Mounts: [],
  };
}
