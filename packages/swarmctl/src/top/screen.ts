// Lays out the screen. Each pane shows as many rows as fit, centered on the selected one.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isWanted } from "@swarmkit/spec";
import { managerStatus } from "../format/node-table.ts";
import { toPrintable } from "../format/printable.ts";
import { formatReplicas } from "../format/service-table.ts";
import type { Overview } from "./swarm.ts";
import {
  findSelected,
  listPane,
  listTasks,
  type PaneName,
  paneNames,
  type Viewpoint,
} from "./viewpoint.ts";

export interface Row {
  readonly id: string;
  readonly isSelected: boolean;
  /** Whether the object has a problem. */
  readonly isBad: boolean;
  readonly cells: readonly string[];
}

export interface Column {
  readonly title: string;
  /** The cells hold text of unbounded length, such as names or errors. */
  readonly isLong?: boolean;
}

export interface Pane {
  readonly name: PaneName;
  readonly isFocused: boolean;
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

/** The columns after the name column. */
const columns: Readonly<Record<PaneName, readonly Column[]>> = {
  nodes: [
    { title: "STATE" },
    { title: "AVAILABILITY" },
    { title: "MANAGER" },
    { title: "RUNNING" },
  ],
  services: [{ title: "RUNNING" }, { title: "UPDATE" }],
  tasks: [{ title: "STATE" }, { title: "NODE", isLong: true }, { title: "REASON", isLong: true }],
};

/** The status line and the help line. */
const frameLines = 2;
/** A pane's header and the blank line below the pane. */
const paneLines = 2;
/** If fewer rows are available for all panes together, only the focused pane is shown. */
const sharedRowsMin = 6;

/** Returns the panes that fit on a terminal of the given height. */
export function composePanes(
  overview: Overview,
  viewpoint: Viewpoint,
  lines: number,
): readonly Pane[] {
  const room = lines - frameLines - paneNames.length * paneLines;
  if (room < sharedRowsMin) {
    return [composePane(overview, viewpoint, viewpoint.pane, lines - frameLines - paneLines)];
  }
  // Tasks are the longest list, so they get the remaining space.
  const third = Math.floor(room / 3);
  const nodes = Math.min(overview.nodes.length, third);
  const services = Math.min(overview.services.length, third);
  const rooms = { nodes, services, tasks: room - nodes - services };
  return paneNames.map((name) => composePane(overview, viewpoint, name, rooms[name]));
}

function composePane(overview: Overview, viewpoint: Viewpoint, name: PaneName, room: number): Pane {
  const count = listPane(overview, viewpoint, name).length;
  const selected = findSelected(overview, viewpoint, name);
  const size = Math.max(0, room);
  const start = Math.max(0, Math.min(selected - Math.floor(size / 2), count - size));
  const cut = <T>(all: readonly T[]): readonly T[] => all.slice(start, start + size);
  const toRow = (id: string, index: number, isBad: boolean, cells: readonly string[]): Row => {
    return { id, isSelected: start + index === selected, isBad, cells: cells.map(toPrintable) };
  };
  const first: Column = { title: `${name.toUpperCase()} (${count})`, isLong: true };
  const toPane = (rows: readonly Row[]): Pane => {
    return { name, isFocused: name === viewpoint.pane, columns: [first, ...columns[name]], rows };
  };
  switch (name) {
    case "nodes":
      return toPane(
        cut(overview.nodes).map((node, index) =>
          toRow(node.id, index, node.status.state !== "READY", nodeCells(overview, node)),
        ),
      );
    case "services":
      return toPane(
        cut(overview.services).map((service, index) =>
          toRow(service.id, index, isStuck(service), serviceCells(overview, service)),
        ),
      );
    case "tasks":
      return toPane(
        cut(listTasks(overview, viewpoint)).map((task, index) =>
          toRow(task.id, index, shownStatus(task).err !== "", taskCells(overview, task)),
        ),
      );
  }
}

function nodeCells({ nodeNames, runningOn }: Overview, node: Node): readonly string[] {
  return [
    nodeNames.get(node.id) ?? node.id,
    node.status.state,
    node.spec.availability,
    managerStatus(node),
    String(runningOn.get(node.id) ?? 0),
  ];
}

function serviceCells({ taskCounts }: Overview, service: Service): readonly string[] {
  const counts = taskCounts.get(service.id);
  return [
    service.spec.annotations.name,
    formatReplicas(service, counts),
    service.updateStatus?.state ?? "",
  ];
}

function isStuck({ updateStatus }: Service): boolean {
  const { state } = updateStatus ?? {};
  return state === "PAUSED" || state === "ROLLBACK_PAUSED";
}

function taskCells({ nodeNames }: Overview, task: Task): readonly string[] {
  const { state, err } = shownStatus(task);
  const name =
    task.slot === 0 ? task.serviceAnnotations.name : `${task.serviceAnnotations.name}.${task.slot}`;
  return [name, state, nodeNames.get(task.nodeId) ?? task.nodeId, err];
}

/** A task that is stopped before it starts keeps its last state and error until it is removed. */
function shownStatus(task: Task): { readonly state: string; readonly err: string } {
  const isCancelled = !isWanted(task) && compareTaskStates(task.status.state, "RUNNING") < 0;
  return isCancelled ? { state: "CANCELLED", err: "" } : task.status;
}
