import type {
  GetTaskRequest,
  GetTaskResponse,
  ListTasksRequest,
  ListTasksRequestFilters,
  ListTasksResponse,
  RemoveTaskRequest,
  RemoveTaskResponse,
  Task,
} from "@swarmkit/proto/types";
import { isTaskDirty, runtimeName, taskName } from "@swarmkit/spec";
import { denySilentWriter } from "@swarmkit/spec/local-data-operations";
import { type Outcome, refuseWith, succeed } from "../lib/outcome.ts";
import { checkRestart } from "../local-data/earlier-nodes.ts";
import type { Query, ReadView, WriteTransaction } from "../store/types.ts";
import { getById, mapValue } from "./find-objects.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { passes, selectAll, type Traits } from "./select.ts";

const traits: Traits<"task"> = {
  table: "task",
  name: taskName,
  labels: ({ serviceAnnotations }) => serviceAnnotations.labels,
};

export function getTask({ taskId }: GetTaskRequest, view: ReadView): Outcome<GetTaskResponse> {
  return mapValue(getById(view, "task", taskId), (task) => ({ task }));
}

export function listTasks(
  { filters }: ListTasksRequest,
  view: ReadView,
): Outcome<ListTasksResponse> {
  const found = selectAll(view, traits, filters, filters && narrowingQueries(filters));
  if (filters === undefined) return succeed({ tasks: found });
  const tasks = found.filter(
    (task) =>
      passes(filters.serviceIds, (id) => id === task.serviceId) &&
      passes(filters.nodeIds, (id) => id === task.nodeId) &&
      passes(filters.desiredStates, (state) => state === task.desiredState) &&
      passes(filters.runtimes, (runtime) => runtime === runtimeName(task.spec)) &&
      (!filters.upToDate || isUpToDate(task, view)),
  );
  return succeed({ tasks });
}

/** Deletes the task object immediately, as SwarmKit does. The orchestrator then creates a replacement. */
export function removeTask(
  request: RemoveTaskRequest,
  tx: WriteTransaction,
): Outcome<RemoveTaskResponse> {
  const { taskId } = request;
  if (taskId === "") return invalidArgument;
  const task = tx.get("task", taskId);
  if (task === undefined) return notFound("task", taskId);
  // Only the task shows that a lost node may still write to shared storage.
  const denial = denySilentWriter(request, tx, ({ id }) => id === taskId);
  if (denial !== undefined) return refuseWith("failed-precondition", denial.finding);
  return checkRestart(tx, [task]) ?? toOutcome(tx.remove("task", taskId), () => ({}));
}

function narrowingQueries(filters: ListTasksRequestFilters): readonly Query<"task">[] {
  const { serviceIds, nodeIds } = filters;
  if (serviceIds.length > 0) return serviceIds.map((serviceId) => ({ by: "service", serviceId }));
  return nodeIds.map((nodeId) => ({ by: "node", nodeId }));
}

/** A task whose service has been removed is never up to date. */
function isUpToDate(task: Task, view: ReadView): boolean {
  const service = view.get("service", task.serviceId);
  if (service === undefined) return false;
  return !isTaskDirty(service, task, view.get("node", task.nodeId));
}
