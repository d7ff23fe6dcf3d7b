// Decides which nodes a log search involves, and what the leader accepts from them.
import type {
  LogGap,
  Node,
  SearchLogsRequest,
  SearchLogsResponse,
  Task,
} from "@swarmkit/proto/types";
import { listFeatures } from "@swarmkit/spec/features";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { compareTimestamps } from "../lib/time.ts";
import { listRuns } from "../releases/runs.ts";
import type { ReadView } from "../store/types.ts";
import {
  compareSources,
  isSearchable,
  isSelected,
  logSearchFeature,
  toLogSource,
} from "./sources.ts";

const textLengthMax = 256;
const selectorsMax = 2000;
const reasonLengthMax = 500;

export interface NodeSearch {
  readonly nodeId: string;
  readonly name: string;
  /** Docker and earlier releases are `unsupported`: they keep no archive, and cannot filter. */
  readonly state: "ready" | "unsupported" | "down" | "removed";
  /** The node's tasks in the store that the request selects by ID, oldest first. */
  readonly tasks: readonly Task[];
}

export function planSearch(
  request: SearchLogsRequest,
  view: ReadView,
): Outcome<readonly NodeSearch[]> {
  const problem = findProblem(request);
  if (problem !== undefined) return refuse("invalid-argument", problem);
  const tasks = Map.groupBy(listTasks(request, view), ({ nodeId }) => nodeId);
  const { serviceIds, serviceNames, stacks, taskIds } = request;
  // The store does not record where removed tasks ran.
  const mayBeAnywhere =
    serviceIds.length + serviceNames.length + stacks.length > 0 ||
    taskIds.some((id) => view.get("task", id) === undefined);
  const others = mayBeAnywhere ? view.find("node", { by: "all" }) : [];
  const registered = others.filter(({ description }) => description !== undefined);
  const nodeIds = new Set([...tasks.keys(), ...registered.map(({ id }) => id)]);
  return succeed(
    [...nodeIds].map((nodeId) => {
      const node = view.get("node", nodeId);
      const name = node?.description?.hostname || nodeId;
      return { nodeId, name, state: stateOf(node), tasks: tasks.get(nodeId) ?? [] };
    }),
  );
}

export function toGap(node: NodeSearch, kind: LogGap["kind"], why: string): SearchLogsResponse {
  const reason = `node ${node.name} ${why.slice(0, reasonLengthMax).toWellFormed()}`;
  return { messages: [], gap: { kind, nodeId: node.nodeId, reason } };
}

export function toFailure(node: NodeSearch, why: string): SearchLogsResponse {
  if (node.tasks.length > 0) return toGap(node, "UNREADABLE", why);
  return toGap(node, "UNANSWERED", `${why} (it may have logs of removed tasks)`);
}

/**
 * Returns what the client gets of a node's response. The owner of a removed task cannot be verified, but its lines always
 * carry the ID of the node that sent them.
 */
export function acceptResponse(
  { gap, messages, source }: SearchLogsResponse,
  { node, request }: { readonly node: NodeSearch; readonly request: SearchLogsRequest },
  view: ReadView,
): SearchLogsResponse | undefined {
  const { nodeId } = node;
  if (gap !== undefined) return toGap(node, gap.kind, gap.reason);
  if (source === undefined || !isSelected(source, request)) return undefined;
  const task = view.get("task", source.taskId);
  if (task !== undefined && task.nodeId !== nodeId) return undefined;
  return { source: { ...source, nodeId }, messages };
}

function findProblem(request: SearchLogsRequest): string | undefined {
  const { serviceIds, serviceNames, since, stacks, tail, taskIds, text, until } = request;
  const selectors = [...serviceIds, ...serviceNames, ...stacks, ...taskIds];
  if (selectors.length === 0 || selectors.includes("")) return "log selector must not be empty";
  if (selectors.length > selectorsMax)
    return `a search takes at most ${selectorsMax} names and IDs`;
  if (text.length > textLengthMax || text.includes("\n"))
    return `the search text must be one line of at most ${textLengthMax} characters`;
  if (tail > 0) return "tail must be 0 for all lines, or -1-n for the last n lines";
  if (since !== undefined && until !== undefined && compareTimestamps(since, until) > 0)
    return "the time range is empty, because 'since' is later than 'until'";
  return undefined;
}

function listTasks(request: SearchLogsRequest, view: ReadView): readonly Task[] {
  const tasks = request.serviceIds
    .flatMap((id) => [id, ...listRuns(view, id).map(({ serviceId }) => serviceId)])
    .flatMap((serviceId) => view.find("task", { by: "service", serviceId }));
  return [...new Set([...tasks, ...request.taskIds.flatMap((id) => view.get("task", id) ?? [])])]
    .map((task) => ({ task, source: toLogSource(task) }))
    .filter(({ source, task }) => isSearchable(task) && isSelected(source, request))
    .sort((left, right) => compareSources(left.source, right.source))
    .map(({ task }) => task);
}

function stateOf(node: Node | undefined): NodeSearch["state"] {
  if (node === undefined) return "removed";
  if (node.status.state === "DOWN") return "down";
  return listFeatures(node).includes(logSearchFeature) ? "ready" : "unsupported";
}
