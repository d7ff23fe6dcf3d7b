import type { Service, Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { isUnrouted } from "@swarmkit/spec/health";
import { canaryKey } from "@swarmkit/spec/in-force";
import { countCanaries } from "@swarmkit/spec/update-rules";
import type { Millis } from "../../lib/time.ts";
import { findHold, writeHold } from "../../releases/holds.ts";
import type { Batch } from "../../store/types.ts";
import { isSlotDirty, isTaskDirtyIn } from "../dirty-slots.ts";
import { judgeNode } from "../node-eligibility.ts";

/**
 * Chooses the canaries of an update that has none yet. They are never chosen again, so nothing can make the new version
 * spread. `slots` must be all of the service's slots, in update order.
 */
export function chooseCanaries(
  store: Batch,
  service: Service,
  slots: readonly (readonly Task[])[],
  now: Millis,
): void {
  const hold = findHold(store, service);
  if (hold?.stage !== "canary" || hold.canaries !== "" || hold.failure !== "") return;
  const count = Math.max(1, countCanaries(service.spec, slots.length));
  const proven = {
    ...service,
    spec: service.previousSpec ?? service.spec,
    specVersion: service.previousSpecVersion,
  };
  // The canaries of an abandoned version go first, so that a series of attempts does not use up the proven tasks.
  // Unrouted slots are next, because replacing them costs no availability.
  // A slot that is not running would not show whether the new version works.
  const rank = (tasks: readonly Task[]): number => {
    if (tasks.some((task) => isTaskDirtyIn(store, proven, task))) return 0;
    if (tasks.every(isUnrouted)) return 1;
    return tasks.some(({ status }) => status.state === "RUNNING") ? 2 : 3;
  };
  // A global service's canary needs a node that the new version can run on.
  const hasRoom = (nodeId: string): boolean =>
    judgeNode(service, store.get("node", nodeId)) === "eligible";
  const candidates = isGlobal(service.spec)
    ? slots.filter(([task]) => hasRoom(task?.nodeId ?? ""))
    : slots;
  // A slot for which the scheduler has found no node frees no room, so its canary would block the promotion.
  const isStuck = (tasks: readonly Task[]): boolean =>
    tasks.every(({ status }) => status.state === "PENDING" && status.err !== "");
  const areAllStuck = candidates.every(isStuck);
  const chosen = candidates
    .map((tasks) => ({ tasks, rank: rank(tasks) }))
    .filter((slot) => slot.rank === 0 || areAllStuck || !isStuck(slot.tasks))
    .sort((left, right) => left.rank - right.rank)
    .slice(0, count)
    .flatMap(({ tasks: [task] }) => (task === undefined ? [] : [canaryKey(service, task)]));
  const newNodes =
    isGlobal(service.spec) && chosen.length === 0 ? store.find("node", { by: "all" }) : [];
  const canaries = [
    ...chosen,
    ...newNodes
      .map(({ id }) => id)
      .filter(hasRoom)
      .slice(0, count),
  ].join(",");
  const failure = canaries === "" ? "no available node meets the new version's constraints" : "";
  const isNeeded = slots.some((tasks) => isSlotDirty(store, service, tasks));
  store.update((transaction) =>
    writeHold(transaction, service, isNeeded ? { ...hold, canaries, failure } : undefined, now),
  );
}
