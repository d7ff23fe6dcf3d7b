import type { Node, Service, Task, TaskSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "./constraint.ts";
import { isEqual } from "./equal.ts";
import { ignoreKeptMounts } from "./local-data/kept-mounts.ts";
import { compareTaskStates } from "./task-state.ts";

/**
 * Whether the task differs from the service's spec, so that a rolling update must replace it (swarmkit
 * manager/orchestrator/task.go). `node` is the task's node, if it has one.
 */
export function isTaskDirty(service: Service, task: Task, node: Node | undefined): boolean {
  const { specVersion } = service;
  if (specVersion !== undefined && specVersion.index === task.specVersion?.index) return false;
  if (task.endpoint !== undefined && !isEqual(service.spec.endpoint, task.endpoint.spec)) {
    return true;
  }
  let [wanted, actual] = ignoreKeptMounts(service.spec.task, task.spec);
  // Ignore placement changes if the task's current node still satisfies the constraints.
  if (node !== undefined && meetsConstraints(service.spec.task, node)) {
    wanted = { ...wanted, placement: undefined };
    actual = { ...actual, placement: undefined };
  }
  // A READY task already has its image, so changed registry credentials do not affect it.
  if (hasImage(task)) {
    wanted = withoutPullOptions(wanted);
    actual = withoutPullOptions(actual);
  }
  return !isEqual(wanted, actual);
}

function hasImage(task: Task): boolean {
  return (
    compareTaskStates(task.desiredState, "RUNNING") <= 0 &&
    compareTaskStates(task.status.state, "READY") >= 0 &&
    compareTaskStates(task.status.state, "RUNNING") <= 0
  );
}

function withoutPullOptions(spec: TaskSpec): TaskSpec {
  if (spec.container?.pullOptions === undefined) return spec;
  return { ...spec, container: { ...spec.container, pullOptions: undefined } };
}
