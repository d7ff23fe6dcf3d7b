// Lists the tasks of the swarm, of services or of nodes.

import type { DeepPartial, ListTasksRequestFilters, Task } from "@swarmkit/proto/types";
import { isCurrent } from "@swarmkit/spec";
import { isContainerAttachment } from "@swarmkit/spec/container-attachment";
import type { Filters } from "../../base/parse/filters.ts";
import { toPrintable } from "../../format/printable.ts";
import { describeCrashLoops } from "../../format/tasks/crash-loops.ts";
import { sortTasks, toTaskTable } from "../../format/tasks/task-table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { loadNodeNames, loadServiceNames } from "../../operations/load-names.ts";
import { filterObjects } from "../filters/filter-key.ts";
import { narrowTasks, taskKeys } from "../filters/keys/task.ts";
import {
  type ListFlags,
  type Listing,
  listFlags,
  showsTable,
  type UsageFlags,
  writeList,
} from "./output-flags.ts";

/** Flags of `service ps` and `node ps`. */
export interface TaskListFlags extends ListFlags {
  readonly current: boolean;
}

export const taskListFlags: FlagRecords<TaskListFlags> = {
  ...listFlags(taskKeys),
  current: { kind: "switch", short: "c", summary: "show only current tasks, without task history" },
};

export interface TaskSelection {
  /** Filters set by the command, in addition to the user's. */
  readonly filters: DeepPartial<ListTasksRequestFilters>;
  /** Whether to hide task history. */
  readonly isCurrent: boolean;
  /** Whether to show task errors. */
  readonly hasErrors: boolean;
}

export async function listTasks(
  context: CommandContext,
  flags: FlagValues<ListFlags & UsageFlags>,
  selection: TaskSelection,
): Promise<void> {
  const wanted = await resolveNames(context, flags.filter);
  const [listed, serviceNames, nodeNames] = await Promise.all([
    context.client.call("ListTasks", {
      filters: { ...narrowTasks(wanted), ...selection.filters },
    }),
    loadServiceNames(context),
    loadNodeNames(context),
  ]);
  // Some managers ignore filters, so server-side filtering is only an optimization and this filter is authoritative.
  const shown = filterObjects(taskKeys, wanted, listed.tasks).filter(
    (task) => !isContainerAttachment(task) && (!selection.isCurrent || isCurrent(task)),
  );
  const tasks = sortTasks(shown, serviceNames);
  if (selection.hasErrors) tellCrashLoops(context, flags, listed.tasks);
  const facts = { serviceNames, nodeNames, nowMs: context.nowMs };
  let listing: Listing = {
    objects: tasks,
    makeTable: () => toTaskTable(tasks, facts, { errors: selection.hasErrors }),
    makeRows: async () =>
      (await import("../../format/rows/task-rows.ts")).toTaskRows(
        tasks,
        facts,
        flags.noTrunc === true,
      ),
  };
  if (flags.usage === true && flags.quiet !== true) {
    const { withTaskUsage } = await import("./with-usage.ts");
    listing = await withTaskUsage(context, listing, tasks);
  }
  await writeList(context, flags, listing);
}

/** Replaces the node and service names in the filters with IDs. */
async function resolveNames(
  context: CommandContext,
  filters: Filters | undefined,
): Promise<Filters | undefined> {
  if (filters === undefined) return undefined;
  const resolved = new Map(filters);
  for (const [key, find] of [
    ["node", findNode],
    ["service", findService],
  ] as const) {
    const names = filters.get(key);
    if (names === undefined) continue;
    const found = await Promise.all(names.map((name) => find(context, name)));
    resolved.set(
      key,
      found.map(({ id }) => id),
    );
  }
  return resolved;
}

/** Reports crash loops on stderr, because they are easy to miss in a table. Skipped for machine-readable formats. */
function tellCrashLoops(
  { nowMs, tell }: CommandContext,
  flags: FlagValues<ListFlags>,
  tasks: readonly Task[],
): void {
  if (!showsTable(flags)) return;
  for (const line of describeCrashLoops(tasks, nowMs)) tell(`${toPrintable(line)}\n`);
}
