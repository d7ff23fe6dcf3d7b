import { taskName, wantedTaskStates } from "@swarmkit/spec";
import { listLongRunning, toContainerName, withContainer } from "@swarmkit/spec/pods";
import { type FormatFlags, formatFlags, writeList } from "../../cli/print/output-flags.ts";
import { formatTable } from "../../format/table.ts";
import {
  type EngineStats,
  type TaskStats,
  toStatsRows,
  toStatsTable,
  toTaskStats,
} from "../../format/tasks/task-stats.ts";
import { sortTasks } from "../../format/tasks/task-table.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { askEngines } from "../../operations/ask-engines.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { LiveArea } from "../../operations/live-area.ts";
import { loadNodeNames, loadServiceNames } from "../../operations/load-names.ts";
import {
  describeTask,
  findRunning,
  type RunningContainer,
  toRunning,
} from "../../operations/task/find-running.ts";

interface Flags extends FormatFlags {
  readonly noStream: boolean;
}

/** Delay between samples, in milliseconds. An engine takes one or two seconds per sample. */
const lookAgainDelayMs = 500;

export const taskStats: AnyCommand = defineCommand<Flags>({
  summary: "Show the resource usage of tasks (default: all running tasks)",
  moreArguments: [{ name: "task", completes: "task", isVariadic: true }],
  flags: {
    ...formatFlags,
    noStream: { kind: "switch", summary: "print one sample and exit" },
  },
  async run(context, { more: names, flags }) {
    const { signal, outputs, widthMax } = context;
    const isLive = flags.noStream !== true;
    const isDrawn = isLive && outputs.stdout.isTerminal && (flags.format ?? "table") === "table";
    const area = new LiveArea(outputs.stdout);
    do {
      const stats = await readStats(context, names);
      if (isDrawn) {
        const lines = formatTable(toStatsTable(stats), widthMax).trimEnd().split("\n");
        area.draw(lines);
      } else {
        await writeList(context, flags, {
          objects: stats,
          makeTable: () => toStatsTable(stats),
          makeRows: async () => toStatsRows(stats),
        });
      }
      if (isLive) await context.pause(lookAgainDelayMs, signal);
    } while (isLive && !signal.aborted);
  },
});

async function readStats(
  context: CommandContext,
  names: readonly string[],
): Promise<readonly TaskStats[]> {
  const areNamed = names.length > 0;
  const [running, nodeNames] = await Promise.all([
    areNamed
      ? Promise.all(names.map((name) => findRunning(context, name)))
      : findAllRunning(context),
    loadNodeNames(context),
  ]);
  const items = running.flatMap(withSidecars);
  // A sidecar that has completed may have been pruned.
  const asked = { items, areNamed: areNamed && items.length === running.length };
  return await askEngines(context, asked, async (item) => {
    const { containerId, name, nodeId, task } = item;
    const path = `/containers/${containerId}/stats?stream=false`;
    const stats = await askEngine(context, { nodeId, method: "GET", path });
    const node = nodeNames.get(nodeId) ?? nodeId;
    const known = { id: task.id, name, node, containerId };
    // The shared network counts once, for the main container.
    const isSidecar = containerId !== task.status.container?.containerId;
    return toTaskStats(known, { ...(stats as EngineStats), ...(isSidecar && { networks: {} }) });
  });
}

/** Each container has its own limits, and so its own row. */
function withSidecars(main: RunningContainer): readonly (RunningContainer & { name: string })[] {
  const name = describeTask(main.task);
  const [, ...sidecars] = listLongRunning(main.task.spec).map((member) => ({
    ...main,
    name: withContainer(name, member.name),
    containerId: toContainerName(taskName(main.task), member),
  }));
  return [{ ...main, name }, ...sidecars];
}

async function findAllRunning(context: CommandContext): Promise<readonly RunningContainer[]> {
  const [{ tasks }, serviceNames] = await Promise.all([
    context.client.call("ListTasks", { filters: { desiredStates: wantedTaskStates } }),
    loadServiceNames(context),
  ]);
  return sortTasks(tasks, serviceNames).flatMap((task) => toRunning(task) ?? []);
}
