import type {
  ListServiceStatusesRequest,
  ListServiceStatusesResponse,
  ListServiceStatusesResponseServiceStatus,
  Service,
  Task,
} from "@swarmkit/proto/types";
import { isGlobal, isOfThisRun } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { isAvailable } from "@swarmkit/spec/health";
import { inForce } from "@swarmkit/spec/in-force";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";

/** Counts the tasks of each service. For a removed service, remaining tasks are counted and the desired count is 0. */
export function listServiceStatuses(
  { services }: ListServiceStatusesRequest,
  view: ReadView,
): Outcome<ListServiceStatusesResponse> {
  // Clients poll the counts, and looking up the node for each of its tasks would double their cost.
  const verdicts = new Map<string, boolean>();
  const isCounted = (nodeId: string): boolean => {
    let verdict = verdicts.get(nodeId);
    if (verdict === undefined) {
      const node = view.get("node", nodeId);
      verdict = node === undefined || judgeFitness(node).isCounted;
      verdicts.set(nodeId, verdict);
    }
    return verdict;
  };
  return succeed({ statuses: services.map((serviceId) => countTasks(serviceId, isCounted, view)) });
}

function countTasks(
  serviceId: string,
  isCounted: (nodeId: string) => boolean,
  view: ReadView,
): ListServiceStatusesResponseServiceStatus {
  const service = view.get("service", serviceId);
  const all = view.find("task", { by: "service", serviceId });
  const tasks = service === undefined ? all : all.filter((task) => isOfThisRun(task, service));
  let runningTasks = 0;

  for (const { nodeId, status } of tasks)
    if (isAvailable(status) && isCounted(nodeId)) runningTasks += 1;
  return {
    serviceId,
    desiredTasks: service === undefined ? 0 : countDesired(inForce(view, service), tasks),
    runningTasks,
    completedTasks: service?.jobStatus === undefined ? 0 : countCompleted(service, tasks),
  };
}

/**
 * Counts slots or nodes rather than tasks, because a task on a lost node may complete in addition to its replacement.
 */
function countCompleted({ spec }: Service, tasks: readonly Task[]): number {
  const completed = tasks.filter(({ status }) => status.state === "COMPLETE");
  const isByNode = isGlobal(spec);
  return new Set(completed.map(({ slot, nodeId }) => (isByNode ? nodeId : slot))).size;
}

function countDesired({ spec }: Service, tasks: readonly Task[]): number {
  if (spec.replicated !== undefined) return spec.replicated.replicas;
  if (spec.replicatedJob !== undefined) return spec.replicatedJob.maxConcurrent;
  // For a global service or job, the desired count is the number of tasks that the orchestrator created for the nodes.
  return tasks.filter(
    ({ desiredState, status }) =>
      desiredState === "RUNNING" || (desiredState === "COMPLETE" && status.state !== "COMPLETE"),
  ).length;
}
