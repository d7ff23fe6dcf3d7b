// An import that gives a copy its first files is data for whichever service mounts the volume. What that service has done
// without files, on that node or on any other, counts for nothing.

import type { ServiceSpec, Task } from "@swarmkit/proto/types";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { isTerminal } from "../task-state.ts";
import { toMs } from "../text/time.ts";
import { roleOf } from "./protection.ts";
import type { CurrentCopy } from "./read-model/current-copies.ts";
import { currentOf, listCopies } from "./read-model/volume-index.ts";
import { listVolumeMounts } from "./volume-mounts.ts";

export function isImported({ importedAt }: CopyRecord): boolean {
  return Boolean(importedAt);
}

/** Whether no task has started on the imported files yet. */
export function isFreshImport(copy: CopyRecord): boolean {
  return isImported(copy) && copy.usedBy === "volume import";
}

export function listImports(state: SwarmState, name: string): readonly CopyRecord[] {
  return currentOf(state, name)
    .flatMap(({ onNodes }) => onNodes)
    .filter(isImported);
}

/** Returns the time of the earliest import among the copies, or infinity. */
export function findImportTime(copies: readonly CopyRecord[]): number {
  return Math.min(...copies.map(({ importedAt }) => importedAt || Infinity));
}

export function hasRunSince({ status }: Task, timeMs: number): boolean {
  if (!status.container?.containerId) return false;
  return !isTerminal(status.state) || toMs(status.timestamp) >= timeMs;
}

/**
 * Whether tasks have left the copy before the import, without ever writing a file. A service that was working without the
 * files must not be stopped for them, and a choice gives the copy a further generation.
 */
export function isLeftEmpty(state: SwarmState, copy: CopyRecord, importedAt: number): boolean {
  const { generation, name, nodeId, usedAt, usedBy } = copy;
  if (!isUnusedCopy(copy) || generation > 1 || usedBy === "" || usedAt >= importedAt) return false;
  return !state
    .find("task", { by: "node", nodeId })
    .some(
      (it) => hasRunSince(it, importedAt) && listVolumeMounts(it).some((one) => one.name === name),
    );
}

/** If imports are the volume's only data, returns them as they would be had no task run before them. */
export function findSoleImports(
  state: SwarmState,
  all: readonly CurrentCopy[],
): readonly CurrentCopy[] | undefined {
  const imports = all.filter(({ record }) => isImported(record));
  if (imports.length === 0) return undefined;
  const time = findImportTime(imports.map(({ record }) => record));
  if (!all.every(({ record }) => isImported(record) || isLeftEmpty(state, record, time)))
    return undefined;
  return imports.map((it) => {
    const unowned = isFreshImport(it.record) && { serviceId: "", writer: "" };
    return { ...it, record: { ...it.record, ...unowned, isPerNode: false } };
  });
}

export function hasAcceptedSplit(state: SwarmState, name: string, serviceId: string): boolean {
  return listCopies(state, name).some(({ splitFor }) => splitFor?.includes(serviceId));
}

/** Whether the user has declared the volume's copies to be interchangeable for the service. */
export function mayReadAnyImport(
  state: SwarmState,
  name: string,
  { id, spec }: { readonly id: string; readonly spec: ServiceSpec },
): boolean {
  const mounts = spec.task.container?.mounts.filter(({ source }) => source === name) ?? [];
  return mounts.every((it) => roleOf(spec, it) !== undefined) || hasAcceptedSplit(state, name, id);
}
