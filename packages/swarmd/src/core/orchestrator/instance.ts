// An instance is the unit for which a service keeps one live task: a slot or, for a global service, a node. Successive
// tasks replace each other within an instance, and the earlier ones form its history.
import type { Service, Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";

export interface Instance {
  readonly serviceId: string;
  /** 0 in global modes. */
  readonly slot: number;
  /** Empty except in global modes. */
  readonly nodeId: string;
}

export function instanceOf(task: Task, service: Service): Instance {
  return isGlobal(service.spec)
    ? { serviceId: task.serviceId, slot: 0, nodeId: task.nodeId }
    : { serviceId: task.serviceId, slot: task.slot, nodeId: "" };
}

/** Returns a key that is unique across all instances of all services. */
export function instanceKey(instance: Instance): string {
  return `${instance.serviceId}/${instance.slot}/${instance.nodeId}`;
}

/**
 * Returns all of the instance's tasks, in any state. Runs in time linear in the number of tasks in the slot or on the
 * node.
 */
export function findInstanceTasks(view: ReadView, instance: Instance): readonly Task[] {
  const { serviceId, slot, nodeId } = instance;
  if (nodeId === "") return view.find("task", { by: "slot", serviceId, slot });
  const onNode = view.find("task", { by: "node", nodeId });
  return onNode.filter((task) => task.serviceId === serviceId);
}
