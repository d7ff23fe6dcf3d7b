import { findRecord } from "@swarmkit/proto/records";
import type { Service, Task } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { statusRecords } from "@swarmkit/spec/backups";
import { moveMarkerOf, moveRecords, slotKey } from "@swarmkit/spec/local-data";
import {
  explainTask,
  findExplainingTask,
  hasLostData,
  listCreatedVolumes,
  placeOf,
  type TaskExplanation,
  type TaskFacts,
} from "@swarmkit/spec/problems";
import { stackOf } from "@swarmkit/spec/stack";
import type { CommandContext } from "../command/context.ts";
import { loadBrokenRules } from "../service/load-broken-rules.ts";
import { loadWayBack } from "../service/load-way-back.ts";
import { loadPendingCheck } from "./load-pending-check.ts";

type ServiceFacts = Omit<TaskFacts, "siblings">;

/** `named` is the service, if the caller has read it already. */
export async function loadFacts(
  context: CommandContext,
  serviceId: string,
  named?: Service,
): Promise<ServiceFacts> {
  const [service, { tasks }, { nodes }] = await Promise.all([
    named ?? findServiceById(context, serviceId),
    context.client.call("ListTasks", { filters: { serviceIds: [serviceId] } }),
    context.client.call("ListNodes", {}),
  ]);
  const brokenRules = service && (await loadBrokenRules(context, service));
  const wayBack =
    service && isUpdatePaused(service)
      ? await loadWayBack(context, { service, stack: stackOf(service) }, tasks)
      : undefined;
  return { service, nodes, tasks, brokenRules, wayBack, nowMs: context.nowMs };
}

/** `quoted` is the task whose log belongs to the explanation. */
export async function loadExplanation(
  context: CommandContext,
  task: Task,
  facts: ServiceFacts,
): Promise<{ readonly explanation: TaskExplanation; readonly quoted: Task | undefined }> {
  const siblings = facts.tasks.filter((other) => placeOf(other) === placeOf(task));
  const isMoving = siblings.some((other) => moveMarkerOf(other) !== undefined);
  const key = slotKey(task.serviceAnnotations.name, task.slot);
  const move = isMoving ? await findRecord(context.client, moveRecords, key) : undefined;
  const mayLackData =
    hasLostData(task, facts.nodes) || listCreatedVolumes(task, siblings).length > 0;
  const backup = mayLackData
    ? await findRecord(context.client, statusRecords, task.serviceAnnotations.name)
    : undefined;
  const pendingCheck = await loadPendingCheck(context, task);
  const all = { ...facts, siblings, move: move?.record, backup: backup?.record, pendingCheck };
  return { explanation: explainTask(task, all), quoted: findExplainingTask(task, all) };
}

/** Returns undefined for a removed service, whose tasks can briefly outlive it. */
async function findServiceById(
  { client }: CommandContext,
  serviceId: string,
): Promise<Service | undefined> {
  const { services } = await client.call("ListServices", { filters: { idPrefixes: [serviceId] } });
  return services.find(({ id }) => id === serviceId);
}
