// Applies a change of a volume's current copy to the tasks that are already on nodes.
import type { Task } from "@swarmkit/proto/types";
import { isGlobal, isTerminal, isWanted, meetsConstraints } from "@swarmkit/spec";
import { taskMarkers } from "@swarmkit/spec/labels";
import {
  dataLeftOn,
  isHeld,
  isHeldBy,
  listGivenUp,
  listVolumeMounts,
  withRivals,
} from "@swarmkit/spec/local-data";
import type { CopyRecord } from "@swarmkit/spec/records";
import { type Millis, toTimestamp } from "../../lib/time.ts";
import { findServiceOf } from "../../records/in-force.ts";
import { findCurrent, listCopies } from "../../records/volume-copies.ts";
import { findMount, type VolumeLocator } from "../../records/volume-locator.ts";
import type { Batch, ReadView } from "../../store/types.ts";
import { isNodeInvalid } from "../task-health.ts";
import { isPlaced } from "../update/task-places.ts";
import { mustWrite } from "../writes.ts";

/** Rejects the tasks that use another copy, which the orchestrator then replaces, and withdraws settled warnings. */
export function enforceCopies(
  store: Batch,
  locator: VolumeLocator,
  name: string,
  now: Millis,
): void {
  const copies = listCopies(store, name);
  const givenUp = listGivenUp(copies);
  const abandonedOn = copies
    .filter(({ dataId, state }) => state === "discarded" || givenUp.has(dataId))
    .map(({ nodeId }) => nodeId);
  const mayBeSettled = givenUp.size > 0 || copies.some(({ presence }) => presence === "missing");
  for (const task of findUsers(locator, name, mayBeSettled ? copies : [])) {
    if (abandonedOn.includes(task.nodeId) || readsWithoutData(locator, task, name)) {
      const err = `the current copy of volume ${name} is on another node`;
      const rejection = { state: "REJECTED", err, timestamp: toTimestamp(now) } as const;
      const message = "task rejected by volume enforcer";
      update(store, { ...task, status: { ...task.status, ...rejection, message } });
    } else if (isSettled(store, task)) {
      const { [taskMarkers.dataLeftOn]: _, ...labels } = task.annotations.labels;
      update(store, { ...task, annotations: { ...task.annotations, labels } });
    }
  }
}

/** Returns the volume's readers, and all users of the given copies. */
function findUsers(
  locator: VolumeLocator,
  name: string,
  copies: readonly CopyRecord[],
): readonly Task[] {
  const { view } = locator;
  const readers = locator.sharersOf(name).filter(({ mount }) => !mount.isWritable);
  const tasks = [
    ...copies.flatMap(({ nodeId }) => locator.usersOn(nodeId, name)),
    ...readers.flatMap(({ service }) =>
      view.find("task", { by: "service", serviceId: service.id }),
    ),
  ];
  return [...new Map(tasks.map((task) => [task.id, task])).values()].filter((task) => {
    const service = view.get("service", task.serviceId);
    const isLive = isWanted(task) && isPlaced(task) && !isTerminal(task.status.state);
    return isLive && !isHeld(task) && service !== undefined && !isGlobal(service.spec);
  });
}

/** A reader may have started before the volume had any data. */
function readsWithoutData(locator: VolumeLocator, task: Task, name: string): boolean {
  const mount = findMount(task, name);
  if (mount?.isWritable !== false || task.jobIteration !== undefined) return false;
  if (dataLeftOn(task) !== undefined) return false;
  const { current, node } = locator.locate(task, mount) ?? {};
  if (current === undefined || node === undefined || isHeldBy(current, task.nodeId)) return false;
  const { generation, isPerNode } = current.record;
  // A task keeps its old constraints if an update has changed nothing else.
  const spec = findServiceOf(locator.view, task)?.spec.task ?? task.spec;
  return generation > 0 && !isPerNode && !isNodeInvalid(node) && meetsConstraints(spec, node);
}

function isSettled(view: ReadView, task: Task): boolean {
  const leftOn = dataLeftOn(task);
  if (leftOn === undefined || leftOn === task.nodeId) return false;
  return !listVolumeMounts(task)
    .flatMap(({ name }) => findCurrent(view, listCopies(view, name)))
    .flatMap(withRivals)
    .some((current) => current.record.nodeId === leftOn || isHeldBy(current, leftOn));
}

function update(store: Batch, task: Task): void {
  store.update((transaction) => mustWrite(transaction.update("task", task)));
}
