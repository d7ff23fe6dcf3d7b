// Describes whose a log is, and decides whether a search selects it. Nodes and the leader apply the same rule.

import type { LogSource, SearchLogsRequest, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { readLabel } from "@swarmkit/spec/labels";
import { listPodContainers, withContainer } from "@swarmkit/spec/pods";
import { isOneOff } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackLabel } from "@swarmkit/spec/stack";
import { fromTimestamp } from "../lib/time.ts";

/** The exchange that searches a node's logs. Its body is a SearchLogsRequest. */
export const logSearchPath = "/swarmd/logs";

/** Listed in the features label of nodes that serve that exchange. */
export const logSearchFeature = "log-search";

/** What the leader appends to a service's name for a cron run or a hook (`core/releases/runs.ts`). */
const runSuffix = /(?:(?:-pre-deploy)?-\d{8}-\d{6}|-[0-9a-z]{25})$/;
const nameLengthMax = 63;

export function toLogSource(task: Task, container = ""): LogSource {
  const { id, meta, nodeId, serviceAnnotations: annotations, serviceId, slot, spec } = task;
  const ownerId = ownerIdOf({ annotations }) ?? "";
  // A run has no stack label of its own.
  const labels = ownerId === "" ? annotations.labels : spec.container?.labels;
  return {
    taskId: id,
    container,
    nodeId,
    serviceId,
    serviceName: annotations.name,
    slot,
    ownerId,
    stack: readLabel(labels, stackLabel) ?? "",
    createdAtMs: meta.createdAt === undefined ? 0 : Math.floor(fromTimestamp(meta.createdAt)),
  };
}

/** Returns the names of the containers that have a log. If none has, reading the main one's explains why. */
export function listLogNames({ spec }: Task): readonly string[] {
  const logged = listPodContainers(spec).filter((one) => one.spec.logDriver?.name !== "none");
  return logged.length === 0 ? [""] : logged.map(({ name }) => name);
}

/** Identifies a log, and names its files in the archive. */
export function logIdOf({ container, taskId }: LogSource): string {
  return container ? `${taskId}.${container}` : taskId;
}

/** A task that terminated before its container was created has no log. */
export function hasOutput({ status }: Task): boolean {
  if (compareTaskStates(status.state, "STARTING") < 0) return false;
  return !isTerminal(status.state) || (status.container?.containerId ?? "") !== "";
}

/** One-off tasks turn logging off, and must not make every search of their service incomplete. */
export function isSearchable(task: Task): boolean {
  return (
    task.serviceId !== "" && hasOutput(task) && !isOneOff({ annotations: task.serviceAnnotations })
  );
}

export function isSelected(source: LogSource, request: SearchLogsRequest): boolean {
  const { scope, serviceNames, taskIds } = request;
  if (scope !== undefined && !belongsTo(source, scope)) return false;
  return (
    belongsTo(source, request) ||
    taskIds.some((prefix) => source.taskId.startsWith(prefix)) ||
    serviceNames.some((name) => isNamedAfter(source.serviceName.toLowerCase(), name.toLowerCase()))
  );
}

/** The name of the service, or for a run the name of its owner, which may be truncated. */
export function ownerNameOf({ serviceName }: LogSource): string {
  return serviceName.replace(runSuffix, "");
}

/** Oldest first, in an order that is the same for every search. */
export function compareSources(left: LogSource, right: LogSource): number {
  return (
    left.createdAtMs - right.createdAtMs ||
    left.slot - right.slot ||
    Number(left.taskId > right.taskId) - Number(left.taskId < right.taskId)
  );
}

export function describeSource({ container, serviceName, slot, taskId }: LogSource): string {
  return `task ${serviceName}${slot === 0 ? "" : `.${slot}`}.${withContainer(taskId, container)}`;
}

function belongsTo(
  { ownerId, serviceId, stack }: LogSource,
  { serviceIds, stacks }: Pick<SearchLogsRequest, "serviceIds" | "stacks">,
): boolean {
  return serviceIds.includes(serviceId) || serviceIds.includes(ownerId) || stacks.includes(stack);
}

/** Only its name connects a run to an owner that has been removed. */
function isNamedAfter(serviceName: string, name: string): boolean {
  if (serviceName === name) return true;
  const [suffix] = runSuffix.exec(serviceName) ?? [];
  if (suffix === undefined) return false;
  return serviceName === name.slice(0, nameLengthMax - suffix.length) + suffix;
}
