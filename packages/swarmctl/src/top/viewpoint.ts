// The focused pane and selected rows, and how key presses move them.
import type { Task } from "@swarmkit/proto/types";
import type { Overview } from "./swarm.ts";

export const paneNames = ["nodes", "services", "tasks"] as const;
export type PaneName = (typeof paneNames)[number];

/** A row, identified by its object's ID. The index is the fallback if the object is removed. */
interface Selected {
  readonly id: string;
  readonly index: number;
}

export interface Viewpoint {
  readonly pane: PaneName;
  readonly selected: Readonly<Record<PaneName, Selected>>;
}

export type Press = "up" | "down" | "page-up" | "page-down" | "next-pane" | "previous-pane";

const top: Selected = { id: "", index: 0 };

export const firstViewpoint: Viewpoint = {
  pane: "services",
  selected: { nodes: top, services: top, tasks: top },
};

const pageRows = 10;

const steps: Readonly<Partial<Record<Press, number>>> = {
  up: -1,
  down: 1,
  "page-up": -pageRows,
  "page-down": pageRows,
};

/** Returns a pane's objects. The task pane lists the tasks of the selected service. */
export function listPane(
  overview: Overview,
  viewpoint: Viewpoint,
  pane: PaneName,
): readonly { readonly id: string }[] {
  return pane === "tasks" ? listTasks(overview, viewpoint) : overview[pane];
}

export function listTasks(overview: Overview, viewpoint: Viewpoint): readonly Task[] {
  const service = overview.services[findSelected(overview, viewpoint, "services")];
  return overview.tasksOf.get(service?.id ?? "") ?? [];
}

/** Returns the current index of the selected row, or -1 if the pane is empty. */
export function findSelected(overview: Overview, viewpoint: Viewpoint, pane: PaneName): number {
  const rows = listPane(overview, viewpoint, pane);
  const { id, index } = viewpoint.selected[pane];
  const found = rows.findIndex((row) => row.id === id);
  return found === -1 ? Math.min(index, rows.length - 1) : found;
}

export function pressKey(overview: Overview, viewpoint: Viewpoint, press: Press): Viewpoint {
  const { pane, selected } = viewpoint;
  const step = steps[press];
  if (step === undefined) {
    const turn = press === "next-pane" ? 1 : paneNames.length - 1;
    const next = paneNames[(paneNames.indexOf(pane) + turn) % paneNames.length] ?? pane;
    return { ...viewpoint, pane: next };
  }
  const rows = listPane(overview, viewpoint, pane);
  const wanted = findSelected(overview, viewpoint, pane) + step;
  const index = Math.max(0, Math.min(wanted, rows.length - 1));
  const moved = { ...selected, [pane]: { id: rows[index]?.id ?? "", index } };
  return { pane, selected: pane === "services" ? { ...moved, tasks: top } : moved };
}
