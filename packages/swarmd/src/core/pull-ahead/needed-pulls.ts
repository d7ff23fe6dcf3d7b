// Decides which images a node may pull for a task that it does not have yet.
import type { Node, Task, TaskSpec } from "@swarmkit/proto/types";
import { isTerminal, isUpdatePaused, meetsConstraints } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { isPushedImage, registryAuthFor } from "@swarmkit/spec/images";
import { isPinned } from "@swarmkit/spec/in-force";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { pressuresOf } from "@swarmkit/spec/local-data";
import { listContainers, listImages } from "@swarmkit/spec/pods";
import { hasFeature, pullPolicy, readTaskPolicy } from "@swarmkit/spec/policies";
import { toMemberTask } from "../container/member-task.ts";
import type { PullRequest } from "../model/pull-request.ts";
import { availabilityFor } from "../orchestrator/availability.ts";
import type { ReadView } from "../store/types.ts";

export interface NeededPull {
  /** The task as a plan has assigned it. It is not in the store. */
  readonly task: Task;
  readonly request: PullRequest;
}

/** Leaves out the images that the node has for another task, or is pulling for one. */
export function listNeededPulls(view: ReadView, task: Task): readonly NeededPull[] {
  const present = new Set(
    view
      .find("task", { by: "node", nodeId: task.nodeId })
      .flatMap(({ spec, status }) => (isTerminal(status.state) ? [] : listImages(spec))),
  );
  return listContainers(task.spec).flatMap(({ name }) => {
    const { container } = toMemberTask(task, name).spec;
    if (container === undefined || present.has(container.image)) return [];
    const { image, labels, pullOptions } = container;
    if (readTaskPolicy(pullPolicy, container) === "never" && !isPushedImage(image)) return [];
    const registryAuth = isPushedImage(image)
      ? ""
      : registryAuthFor(image, pullOptions?.registryAuth ?? "");
    const signatures = readLabel(labels, otherMarkers.signatures);
    return [{ task, request: { image, registryAuth, signatures } }];
  });
}

/**
 * Whether the pull is justified now, however much has changed since its plan. `announced` is the spec that a deployment
 * is about to give the task's service.
 */
export function isStillNeeded(
  view: ReadView,
  { task, request }: NeededPull,
  announced: TaskSpec | undefined,
): boolean {
  const node = view.get("node", task.nodeId);
  if (node === undefined || !isOpen(node, task)) return false;
  // An announced service gets another ID when it is created.
  const [service] = view.find("service", { by: "name", name: task.serviceAnnotations.name });
  const isHeld = service && (isUpdatePaused(service) || isPinned(view, service, task));
  return [isHeld ? undefined : service?.spec.task, announced].some(
    (spec) => spec && listImages(spec).includes(request.image) && meetsConstraints(spec, node),
  );
}

function isOpen(node: Node, task: Task): boolean {
  return (
    hasFeature(node, "pull-ahead") &&
    node.status.state === "READY" &&
    availabilityFor(node, task.serviceAnnotations) === "ACTIVE" &&
    judgeFitness(node).placement !== "closed" &&
    pressuresOf(node).length === 0
  );
}
