// Derives the task that describes one container of a pod, so that it can be created like any task's container.
import type { GenericResource, Task } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import { isPod, listMembers, toInitSpec } from "@swarmkit/spec/pods";

export function toMemberTask(task: Task, name: string): Task {
  if (!isPod(task.spec)) return task;
  const members = listMembers(task.spec);
  const [main] = members;
  const member = members.find((one) => one.name === name) ?? main;
  const parent = members.find((one) => one.name === member.parent);
  const spec = parent === undefined ? member.spec : toInitSpec(member.spec, parent.spec);
  const reserved = spec.resources?.reservations?.generic.map(kindOf) ?? [];
  const assignedGenericResources = task.assignedGenericResources.filter((one) =>
    reserved.includes(kindOf(one)),
  );
  const marker = member === main ? otherMarkers.mainMember : otherMarkers.member;
  const labels = { ...task.annotations.labels, [marker]: member.name };
  const annotations = { ...task.annotations, labels };
  if (member === main) return { ...task, annotations, spec, assignedGenericResources };
  return {
    ...task,
    annotations,
    spec,
    assignedGenericResources,
    // Unless the main container has a driver of its own, the task has the swarm's default.
    logDriver: spec.logDriver ?? (main.spec.logDriver === undefined ? task.logDriver : undefined),
    // The main container's init containers use its addresses before it starts. The others join its namespace.
    networks: parent === main ? task.networks : [],
    endpoint: undefined,
  };
}

function kindOf({ discreteResourceSpec, namedResourceSpec }: GenericResource): string | undefined {
  return (discreteResourceSpec ?? namedResourceSpec)?.kind;
}
