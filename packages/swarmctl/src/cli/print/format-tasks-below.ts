import type { Task } from "@swarmkit/proto/types";
import { isCurrent } from "@swarmkit/spec";
import type { NamesById } from "../../format/names.ts";
import { formatTable } from "../../format/table.ts";
import { toSlotTable } from "../../format/tasks/task-table.ts";
import type { CommandContext } from "../../operations/command/context.ts";

/** Formats the task table at the end of `inspect` output. Empty if there are no tasks. */
export function formatTasksBelow(
  { nowMs, widthMax }: CommandContext,
  tasks: readonly Task[],
  options: { readonly all: boolean | undefined; readonly nodeNames: NamesById },
): string {
  if (tasks.length === 0) return "";
  const shown = options.all === true ? tasks : tasks.filter(isCurrent);
  const facts = { serviceNames: new Map(), nodeNames: options.nodeNames, nowMs };
  return `\n${formatTable(toSlotTable(shown, facts), widthMax)}`;
}
