// What a failed rollout means for the users of a service.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { monitorMs } from "@swarmkit/spec/deployments";
import { isAvailable } from "@swarmkit/spec/health";
import { findFailures, hasSurvivor, placeOf } from "@swarmkit/spec/problems";
import { toMs } from "../../format/time.ts";
import type { Cause, Verdict } from "./judge.ts";
import type { ServiceView } from "./service-view.ts";

/** Completes "service NAME …". Undefined for a job, which serves nobody. */
export function describeEffect(
  view: ServiceView,
  { kind, task: failed }: Pick<Verdict, "kind"> & Pick<Cause, "task">,
  nowMs: number,
): string | undefined {
  const { service, tasks } = view;
  if (service === undefined || service.jobStatus !== undefined) return undefined;
  const places = Map.groupBy(tasks, placeOf);
  const isPrevious = (task: Task): boolean => view.isUpToDate(task) === (kind === "rolled-back");
  // A version that crashes is running before its first crash, and between two crashes.
  const provenMs = kind === "paused" && failed ? nowMs - monitorMs(service) : Infinity;
  const isSound = (task: Task): boolean =>
    toMs(task.status.timestamp) <= provenMs &&
    !findFailures(task, places.get(placeOf(task)) ?? [], nowMs);
  const serving = tasks
    .filter((task) => isWanted(task) && isAvailable(task.status) && !view.findDownNode(task))
    .filter((task) => isPrevious(task) || isSound(task));
  const count = new Set(serving.map(placeOf)).size;
  if (count === 0) return "is down";
  const wanted = service.spec.replicated?.replicas ?? 0;
  const part = count < wanted ? ` with ${count} of ${wanted} replicas` : "";
  const what = `serving${serving.every(isPrevious) ? " its previous version" : ""}`;
  return hasSurvivor(service, serving) ? `is still ${what}${part}` : `is ${what} again${part}`;
}
