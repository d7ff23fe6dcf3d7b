import type { Task, TaskState } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { isUnrouted } from "@swarmkit/spec/health";
import type { Millis } from "../../lib/time.ts";
import { compareByCreation, statusTime } from "../../model/task-time.ts";
import { isRunning } from "../task-health.ts";

/** The current tasks of one slot. Never empty. */
export type Slot = readonly Task[];

/** How long the replacement of a failed task must run before its slot counts as healthy. */
const recoveryMs: Millis = 30_000;

/** The terminal states that a task reaches without being told to stop. */
const endsByItself: ReadonlySet<TaskState> = new Set(["COMPLETE", "FAILED", "REJECTED"]);

/** Slot conditions, best first. A recovering slot is running now but failed recently. */
const conditions = ["runs", "recovers", "unrouted", "does-not-run"] as const;

interface Ranked {
  readonly slot: Slot;
  /** An index into `conditions`. */
  readonly condition: number;
  /** The node on which the slot runs or is scheduled to run. Empty if it has none. */
  readonly nodeId: string;
}

/**
 * Sorts slots by priority for being kept on scale-down. Running slots come first, so that scaling down a service whose
 * tasks fail on some node keeps the working ones. Next, slots are spread across zones and then nodes: each
 * one's first slot ranks above any second slot. `zoneReaders` has one entry per placement preference.
 * Lower slot numbers break ties. SwarmKit prioritizes spreading, so it keeps failing slots.
 */
export function orderByWorth(
  slots: readonly Slot[],
  isSlotRecovering: (slot: Slot) => boolean = () => false,
  zoneReaders: readonly ((nodeId: string) => string)[] = [],
): readonly Slot[] {
  const byCondition = slots
    .map((slot) => rank(slot, isSlotRecovering))
    .sort(
      (left, right) =>
        left.condition - right.condition || slotNumber(left.slot) - slotNumber(right.slot),
    );
  // Each pass spreads over a wider domain, and keeps the order of the previous pass within it.
  const domains = [(nodeId: string): string => nodeId, ...zoneReaders.toReversed()];
  return domains.reduce(spreadOver, byCondition).map(({ slot }) => slot);
}

function spreadOver(slots: readonly Ranked[], domainOf: (nodeId: string) => string): Ranked[] {
  const placed = new Map<string, number>();
  const byBalance = slots.map((ranked) => {
    if (ranked.nodeId === "") return { ...ranked, place: Number.MAX_SAFE_INTEGER };
    const domain = domainOf(ranked.nodeId);
    const place = (placed.get(domain) ?? 0) + 1;
    placed.set(domain, place);
    return { ...ranked, place };
  });
  // The sort is stable, so slots that tie on both keys keep their previous order.
  return byBalance.sort(
    (left, right) => left.condition - right.condition || left.place - right.place,
  );
}

/** Returns the slot number of a slot's tasks. */
export function slotNumber(slot: Slot): number {
  return slot[0]?.slot ?? 0;
}

/**
 * Whether the slot's most recently terminated task stopped on its own and its replacement has not run for long, and so
 * may fail in the same way. `tasks` must include all of the slot's tasks.
 */
export function isRecovering(tasks: readonly Task[], now: Millis): boolean {
  const last = tasks
    .filter((task) => isTerminal(task.status.state))
    .sort(compareByCreation)
    .at(-1);
  if (last === undefined || !endsByItself.has(last.status.state)) return false;
  return !tasks.some((task) => isRunning(task) && now - statusTime(task) >= recoveryMs);
}

function rank(slot: Slot, isSlotRecovering: (slot: Slot) => boolean): Ranked {
  const running = slot.find(isRunning);
  if (running === undefined) {
    const nodeId = slot.find((task) => task.nodeId !== "")?.nodeId ?? "";
    return { slot, condition: conditions.indexOf("does-not-run"), nodeId };
  }
  const healthy = isSlotRecovering(slot) ? "recovers" : "runs";
  const condition = conditions.indexOf(
    slot.filter(isRunning).every(isUnrouted) ? "unrouted" : healthy,
  );
  return { slot, condition, nodeId: running.nodeId };
}
