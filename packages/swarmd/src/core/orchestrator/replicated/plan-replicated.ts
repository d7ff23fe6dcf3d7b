import type { Service } from "@swarmkit/proto/types";
import { replicasOf } from "@swarmkit/spec";
import { isSticky } from "@swarmkit/spec/data-model";
import { inForce, isPinned } from "@swarmkit/spec/in-force";
import type { Millis } from "../../lib/time.ts";
import { listZones } from "../../model/spread-labels.ts";
import { findHold } from "../../releases/holds.ts";
import type { ReadView } from "../../store/types.ts";
import { isTaskDirtyIn } from "../dirty-slots.ts";
import {
  type Addition,
  type FindStanding,
  planAddition,
  type ServicePlan,
} from "../service-plan.ts";
import { takesTraffic } from "../task-health.ts";
import { isRecovering, orderByWorth, type Slot, slotNumber } from "./scale-down.ts";

/**
 * Plans a replicated service, which has one slot per replica. New slots take the lowest free numbers, starting at 1
 * (swarmkit manager/orchestrator/replicated). Runs in time linear in the number of the service's tasks.
 */
export function planReplicated(
  view: ReadView,
  service: Service,
  findStanding: FindStanding,
  now: Millis,
): ServicePlan {
  const whole = inForce(view, service);
  const replicas = replicasOf(whole);
  const slots = Map.groupBy(
    view.find("task", { by: "service", serviceId: service.id }),
    ({ slot }) => slot,
  );
  const live = new Map<number, Slot>();
  for (const [slot, tasks] of slots) {
    const standing = findStanding(tasks, service);
    if (standing.length > 0) live.set(slot, standing);
  }
  const isSlotRecovering = (slot: Slot): boolean =>
    isRecovering(slots.get(slotNumber(slot)) ?? [], now);
  // A slot that is bound to its data has an identity, so the highest slots go first.
  const mayChoose = live.size > replicas && !isSticky(view, service);
  const ranked = mayChoose
    ? orderByWorth([...live.values()], isSlotRecovering, toZoneReaders(view, whole))
    : inOrder(live);
  const kept = (mayChoose ? withProvenFirst(view, service, ranked) : ranked).slice(0, replicas);
  const keptSlots = new Set(kept.map(slotNumber));
  const added = new Map<number, Addition>();
  for (let slot = 1; added.size < replicas - kept.length; slot += 1) {
    if (live.has(slot)) continue;
    const instance = { serviceId: service.id, slot, nodeId: "" };
    added.set(slot, planAddition(view, instance, slots.get(slot)));
  }
  const others = [...slots].filter(([slot]) => !keptSlots.has(slot) && !added.has(slot));
  return {
    kept,
    added: [...added.values()],
    // Remove the whole slot, including its history. SwarmKit keeps the history, and for a service that never restarts
    // it then counts as an occupied slot when the service is scaled up again.
    ended: others
      .filter(([slot]) => live.has(slot))
      .map(([, tasks]) => ({ tasks, desired: "REMOVE" })),
    discarded: others.filter(([slot]) => !live.has(slot)).flatMap(([, tasks]) => tasks),
  };
}

/**
 * Keeping nothing but canaries would release a held version to all users. A rollback removes the replicas that the
 * failed version has added, rather than those that still serve.
 */
function withProvenFirst(
  view: ReadView,
  service: Service,
  ranked: readonly Slot[],
): readonly Slot[] {
  if (service.updateStatus?.state === "ROLLBACK_STARTED") {
    const serves = (slot: Slot): boolean =>
      slot.some((task) => takesTraffic(view, task) && !isTaskDirtyIn(view, service, task));
    return [...ranked.filter(serves), ...ranked.filter((slot) => !serves(slot))];
  }
  if (findHold(view, service) === undefined) return ranked;
  const proven = ranked.find(([task]) => task !== undefined && isPinned(view, service, task));
  return proven === undefined ? ranked : [proven, ...ranked.filter((slot) => slot !== proven)];
}

function toZoneReaders(view: ReadView, service: Service): ((nodeId: string) => string)[] {
  return listZones(service).map((zoneOf) => (nodeId) => zoneOf(view.get("node", nodeId)));
}

/** Sorts slots by number. There may be 100,000, and sorting plain numbers is many times faster than sorting objects. */
function inOrder(slots: ReadonlyMap<number, Slot>): readonly Slot[] {
  const ordered: Slot[] = [];
  for (const number of Float64Array.from(slots.keys()).sort()) {
    const slot = slots.get(number);
    if (slot !== undefined) ordered.push(slot);
  }
  return ordered;
}
