// Formats the progress of a rollout.
import type { Service, Task } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import type { NamesById } from "./names.ts";
import { placeOf, type TasksByPlace } from "./predecessor.ts";
import { toPrintable } from "./printable.ts";
import { describeTaskProblem, placeName } from "./task-event.ts";

export interface Counts {
  readonly ready: number;
  readonly wanted: number | undefined;
  readonly pending: readonly Task[];
}

/** Formats a line such as `web: 3/5 tasks running`. */
export function formatCounts({ spec, jobStatus }: Service, counts: Counts): string {
  const { ready, wanted = ready + counts.pending.length } = counts;
  const verb = jobStatus === undefined ? "running" : "completed";
  return `${toPrintable(spec.annotations.name)}: ${ready}/${wanted} tasks ${verb}`;
}

/** Formats the counts, followed by as many in-progress tasks as fit on the terminal. */
export function formatLive(
  service: Service,
  counts: Counts,
  room: {
    readonly columns: number;
    readonly rows: number;
    readonly nodeNames: NamesById;
    readonly places: TasksByPlace;
  },
): readonly string[] {
  const isByNode = isGlobal(service.spec);
  const sorted = [...counts.pending].sort((left, right) => left.slot - right.slot);
  const shown = sorted.slice(0, Math.max(0, room.rows));
  const lines = shown.map((task) => {
    const node = room.nodeNames.get(task.nodeId) ?? task.nodeId;
    const err = describeTaskProblem(task, room.places.get(placeOf(task)) ?? []);
    return `  ${placeName(task, isByNode)} ${task.status.state} ${node} ${err}`;
  });
  const hidden = sorted.length - shown.length;
  const more = hidden === 0 ? [] : [`  and ${hidden} more`];
  return [formatCounts(service, counts), ...lines, ...more].map((line) =>
    toPrintable(line)
      .trimEnd()
      .slice(0, Math.max(1, room.columns - 1)),
  );
}
