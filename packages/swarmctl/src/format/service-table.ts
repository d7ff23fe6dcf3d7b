import type { Service } from "@swarmkit/proto/types";
import { compareText, shortenImageName, type TaskCounts } from "@swarmkit/spec";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { withDigests } from "./images.ts";
import type { Table } from "./table.ts";

const columns = ["ID", "Name", "Image", "Replicas"];

/** Sorts services by name. */
export function sortServices(services: readonly Service[]): readonly Service[] {
  return [...services].sort(
    (left, right) =>
      compareText(left.spec.annotations.name, right.spec.annotations.name) ||
      compareText(left.id, right.id),
  );
}

export function toServiceTable(
  services: readonly Service[],
  counts: ReadonlyMap<string, TaskCounts>,
): Table {
  const rows = services.map((service) => [
    service.id,
    service.spec.annotations.name,
    shortenImageName(service.spec.task.container?.image ?? ""),
    formatReplicas(service, counts.get(service.id)),
  ]);
  const images = services.map((service) =>
    [isUpdateHeld(service) ? service.previousSpec : undefined, service.spec].map(
      (spec) => spec?.task.container?.image ?? "",
    ),
  );
  return withDigests({ columns, rows }, images);
}

/** Adds task counts for JSON output. The protocol's service object has none. */
export function withCounts(
  service: Service,
  counts: TaskCounts | undefined,
): Service & { readonly serviceStatus: object } {
  const { running = 0, wanted = 0, completed = 0 } = counts ?? {};
  const serviceStatus = { runningTasks: running, desiredTasks: wanted, completedTasks: completed };
  return { ...service, serviceStatus };
}

/**
 * Formats running and desired tasks as `3/5`, or `global (3/5)` for a global service. As in Docker, jobs also show
 * their completions.
 */
export function formatReplicas(service: Service, counts: TaskCounts | undefined): string {
  const { spec } = service;
  // Only the manager knows the count that is in force during a hold.
  const isHeld = isUpdateHeld(service) && counts !== undefined;
  const { running = 0, wanted = 0, completed = 0 } = counts ?? {};
  if (spec.replicated !== undefined)
    return `${running}/${isHeld ? wanted : spec.replicated.replicas}`;
  if (spec.global !== undefined) return `global (${running}/${wanted})`;
  if (spec.globalJob !== undefined) return `global (${completed} completed)`;
  if (spec.replicatedJob === undefined) return "";
  const { maxConcurrent, totalCompletions } = spec.replicatedJob;
  return `${running}/${maxConcurrent} (${completed}/${totalCompletions} completed)`;
}
