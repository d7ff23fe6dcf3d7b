// Formats the progress of a rollout.

import type { Service, Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { findBudgetWait } from "@swarmkit/spec/budget-wait";
import { isAvailable } from "@swarmkit/spec/health";
import { readPolicy, showPolicy } from "@swarmkit/spec/policies";
import {
  adviseWayBack,
  placeName,
  placeOf,
  type TasksByPlace,
  type WayBack,
} from "@swarmkit/spec/problems";
import { findHoldReason, findHookObstacle, promoteAfterPolicy } from "@swarmkit/spec/releases";
import type { NamesById } from "./names.ts";
import { toPrintable } from "./printable.ts";
import { withDetails } from "./progress.ts";
import { describeTaskProblem } from "./tasks/task-event.ts";

export interface Counts {
  readonly ready: number;
  readonly outdated: number;
  readonly wanted: number | undefined;
  readonly pending: readonly Task[];
}

/** Formats a line such as `web: 3/5 tasks running`. */
export function formatCounts(service: Service, counts: Counts): string {
  return `${toPrintable(service.spec.annotations.name)}: ${describeCounts(service, counts)}`;
}

export function describeCounts(service: Service, counts: Counts): string {
  const { outdated, ready, wanted = ready + counts.pending.length } = counts;
  const unheld =
    outdated === 0 ? "running" : `updated, ${outdated} still running the previous version`;
  const running = findHoldReason(service) === undefined ? unheld : "running the new version";
  const verb = service.jobStatus === undefined ? running : "completed";
  return `${ready}/${wanted} tasks ${verb}`;
}

/** Says what an update is waiting for. Undefined if it is not waiting. `stack` is set during its deployment. */
export function describeWaiting(
  service: Service,
  wayBack: WayBack,
  stack?: string,
): string | undefined {
  const name = toPrintable(service.spec.annotations.name);
  const wait = findBudgetWait(service);
  if (wait !== undefined)
    return toPrintable(`${name}: waiting for ${wait.replica}, which ${wait.why}`);
  const reason = findHoldReason(service);
  if (reason === "hook") {
    const obstacle = findHookObstacle(service.updateStatus?.message ?? "");
    const why = obstacle === undefined ? "" : `, which cannot start: ${toPrintable(obstacle)}`;
    return `${name}: waiting for the pre-deploy hook${why}`;
  }
  if (reason === "staged")
    return `${name}: the pre-deploy hook has succeeded, and the update waits for the stack's deployment`;
  if (reason !== "promotion") return undefined;
  const [noun, subject] = stack === undefined ? ["service", name] : ["stack", toPrintable(stack)];
  const back = adviseWayBack(wayBack, (run) => run);
  const orBack =
    back === undefined ? "" : `${back.action ? "" : ","} or ${toPrintable(back.remedy)}`;
  const commands = `'swarmctl ${noun} promote ${subject}'${orBack}`;
  if (!Number.isFinite(readPolicy(promoteAfterPolicy, service.spec))) {
    return `${name}: the update is held at its canaries; run ${commands}`;
  }
  const period = showPolicy(promoteAfterPolicy, service.spec);
  return `${name}: the update continues once its canaries have run for ${period}; to decide now, run ${commands}`;
}

interface Room {
  readonly rows: number;
  readonly nodeNames: NamesById;
  readonly places: TasksByPlace;
  readonly describePull: (task: Task) => string;
}

interface PendingTasks {
  readonly shown: readonly Readonly<Record<"task" | "state" | "node" | "detail", string>>[];
  readonly hidden: number;
}

/** Describes at most `rows` tasks that the rollout waits for. */
export function listPending(service: Service, counts: Counts, room: Room): PendingTasks {
  const isByNode = isGlobal(service.spec);
  // A held update is not waiting for the tasks that it leaves alone.
  const isHeld = findHoldReason(service) !== undefined;
  const pending = counts.pending.filter(({ status }) => !isHeld || !isAvailable(status));
  const sorted = pending.sort((left, right) => left.slot - right.slot);
  const shown = sorted.slice(0, Math.max(0, room.rows)).map((task) => ({
    task: placeName(task, isByNode),
    state: task.status.state,
    node: room.nodeNames.get(task.nodeId) ?? task.nodeId,
    detail:
      describeTaskProblem(task, room.places.get(placeOf(task)) ?? []) || room.describePull(task),
  }));
  return { shown, hidden: sorted.length - shown.length };
}

/** Formats the counts, followed by the in-progress tasks. */
export function formatLive(
  service: Service,
  counts: Counts,
  room: Room & { readonly elapsedMs: number },
): readonly string[] {
  const { hidden, shown } = listPending(service, counts, room);
  const lines = shown.map(
    ({ detail, node, state, task }) => `  ${task} ${state} ${node} ${detail}`,
  );
  const isHeld = findHoldReason(service) !== undefined;
  const more = hidden === 0 || shown.length === 0 ? [] : [`  and ${hidden} more`];
  // The counts alone would not say why the command is still waiting.
  const isVerifying = !isHeld && counts.ready === counts.wanted && counts.outdated === 0;
  const detail = isVerifying ? "verifying" : "";
  const heading = withDetails(formatCounts(service, counts), room.elapsedMs, detail);
  return [heading, ...lines, ...more].map((line) => line.trimEnd());
}
