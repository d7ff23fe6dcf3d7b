// Lists all tasks page by page, streaming the output where the format allows.
import type { Task, TaskPage } from "@swarmkit/proto/types";
import { type ListFlags, writeList } from "../../cli/print/output-flags.ts";
import type { NamesById } from "../../format/names.ts";
import { toTaskTable } from "../../format/tasks/task-table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { loadNodeNames, loadServiceNames } from "../../operations/load-names.ts";

type Names = Readonly<Record<"serviceNames" | "nodeNames", NamesById>>;

const noNames: Names = { serviceNames: new Map(), nodeNames: new Map() };

/** If the manager does not support paging, rejects with UNIMPLEMENTED before printing anything. */
export async function listEveryTask(
  context: CommandContext,
  flags: FlagValues<ListFlags>,
  isAll: boolean,
): Promise<void> {
  const list = (detail: "TASK_WHOLE" | "TASK_OUTLINE" | "TASK_ID"): AsyncIterable<TaskPage> =>
    context.client.listTasks({ all: isAll, detail });
  if (flags.quiet === true) {
    for await (const { ids } of list("TASK_ID")) context.write(ids.map((id) => `${id}\n`).join(""));
    return;
  }
  if (flags.format === "json") {
    for await (const { tasks } of list("TASK_WHOLE")) {
      await writeTasks(context, flags, tasks, noNames);
    }
    return;
  }
  const isTable = flags.format === undefined || flags.format === "table";
  const [tasks, serviceNames, nodeNames] = await Promise.all([
    collect(list(isTable ? "TASK_OUTLINE" : "TASK_WHOLE")),
    loadServiceNames(context),
    loadNodeNames(context),
  ]);
  await writeTasks(context, flags, tasks, { serviceNames, nodeNames });
}

async function collect(pages: AsyncIterable<TaskPage>): Promise<readonly Task[]> {
  const collected: Task[] = [];
  for await (const { tasks } of pages) collected.push(...tasks);
  return collected;
}

async function writeTasks(
  context: CommandContext,
  flags: FlagValues<ListFlags>,
  tasks: readonly Task[],
  names: Names,
): Promise<void> {
  const facts = { ...names, nowMs: context.nowMs };
  await writeList(context, flags, {
    objects: tasks,
    makeTable: () => toTaskTable(tasks, facts),
    makeRows: async () =>
      (await import("../../format/rows/task-rows.ts")).toTaskRows(
        tasks,
        facts,
        flags.noTrunc === true,
      ),
  });
}
