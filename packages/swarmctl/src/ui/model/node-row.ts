import type { Node, Task } from "@swarmkit/proto/types";
import { labelPrefix } from "@swarmkit/spec/labels";
import { advertisedAddressOf } from "@swarmkit/spec/overlay";
import { isActive, isPending } from "@swarmkit/spec/problems";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { nodeName } from "../../format/names.ts";
import { managerStatus } from "../../format/node-table.ts";
import type { NodeActionKind, NodeSummary, Resources } from "./summaries.ts";

export interface NodeLoad {
  readonly nanoCpus?: number;
  readonly memoryBytes?: number;
  readonly running?: number;
}

const actions: Readonly<Record<NodeSummary["availability"], readonly NodeActionKind[]>> = {
  active: ["drain"],
  pause: ["drain", "activate"],
  drain: ["activate"],
};

export function toNodeRow(node: Node, load: NodeLoad): NodeSummary {
  const { description, id, spec, status } = node;
  const availability = toLowerCase(spec.availability);
  const platform = description?.platform;
  return {
    id,
    name: nodeName(node),
    address: advertisedAddressOf(node),
    role: toLowerCase(spec.desiredRole),
    state: isPending(node) ? "pending" : toLowerCase(status.state),
    availability,
    managerStatus: managerStatus(node).toLowerCase() as NodeSummary["managerStatus"],
    platform: platform === undefined ? "" : `${platform.os}/${platform.architecture}`,
    version: swarmdVersionOf(node),
    capacity: toResources(description?.resources),
    reserved: toResources(load),
    // The project's labels are the settings of a drain. Removing one could separate a task from its data.
    labels: Object.fromEntries(
      Object.entries(spec.annotations.labels).filter(([key]) => !key.startsWith(labelPrefix)),
    ),
    runningTasks: status.state === "DOWN" ? 0 : (load.running ?? 0),
    actions: isPending(node) ? [] : actions[availability],
  };
}

/** What a task adds to its node. */
export function loadOf(task: Task): NodeLoad {
  const reserved = isActive(task) ? task.spec.resources?.reservations : undefined;
  const { memoryBytes = 0, nanoCpus = 0 } = reserved ?? {};
  return { memoryBytes, nanoCpus, running: Number(task.status.state === "RUNNING") };
}

export function toResources({ memoryBytes = 0, nanoCpus = 0 }: NodeLoad = {}): Resources {
  return { cpuCores: nanoCpus / 1e9, memoryBytes };
}

export function toLowerCase<Text extends string>(text: Text): Lowercase<Text> {
  return text.toLowerCase() as Lowercase<Text>;
}
