// A restore has succeeded only once its service stays up on the restored data. The planner watches that beside its jobs,
// because the service may need another one whose restore is still queued.

import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted, taskName } from "@swarmkit/spec";
import {
  isRestoreActive,
  isRestoreWatched,
  type RestoreRecord,
  restoreRecords,
} from "@swarmkit/spec/backups";
import type { Member } from "@swarmkit/spec/clusters";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { findCrashed, startMsMax, upMsMin } from "@swarmkit/spec/local-data-operations";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../../lib/time.ts";
import {
  type HeadStart,
  listAwaitedPeers,
  listHeadStarts,
} from "../../local-data/restore-order.ts";
import { changeRecord, listRecords } from "../../records/records.ts";
import type { Batch, ReadView } from "../../store/types.ts";

/** Some members become healthy only once all of their peers run. */
const headStartMsMax: Millis = 60_000;

/** Ends the restores whose result is known. `now` is the clock that dates the tasks' states, and not the time of day. */
export function watchRestores(store: Batch, now: Millis): void {
  const all = [...listRecords(store, restoreRecords)];
  const headStarts = listHeadStarts(store);
  const isOtherPending = headStarts.size > 0 || all.some(([, it]) => isRestoreActive(it));
  for (const [key, restore] of all.filter(([, it]) => isRestoreWatched(it))) {
    const awaitsPeer = listAwaitedPeers(store).has(restore.serviceId);
    const headStart = awaitsPeer ? undefined : headStarts.get(restore.serviceId);
    const result = headStart
      ? endHeadStart(store, headStart, restore, now)
      : judge(store, key, restore, now);
    const isHeld = result !== undefined && awaitsPeer;
    // Failures count only once all the data and peers that the service may depend on are back.
    const isExcused = isHeld || (result?.phase === "failed" && isOtherPending);
    const change = isExcused ? { releasedAt: now } : result;
    if (change !== undefined) store.update((tx) => changeRecord(tx, restoreRecords, key, change));
  }
}

/** The watch begins again, because the other members may have failed for the lack of their peers. */
function endHeadStart(
  view: ReadView,
  { first }: HeadStart,
  { releasedAt }: RestoreRecord,
  now: Millis,
): Partial<RestoreRecord> | undefined {
  // A pull can take minutes, so a member's time counts from its first start.
  const isOnItsWay = ({ service, slot, tasks }: Member): boolean =>
    tasks.some(
      (it) =>
        it.status.state === "PREPARING" ||
        (["STARTING", "RUNNING"].includes(it.status.state) &&
          !isUp(it, now) &&
          now - changedAt(it) < headStartMsMax),
    ) &&
    !view
      .find("task", { by: "slot", serviceId: service.id, slot })
      .some((it) => hasFailedSince(it, releasedAt));
  const isOver =
    first.every(({ tasks }) => tasks.some((it) => isUp(it, now))) ||
    Math.abs(now - releasedAt) >= (first.some(isOnItsWay) ? startMsMax : headStartMsMax);
  return isOver ? { startsAll: true, releasedAt: now } : undefined;
}

function changedAt({ status }: Task): Millis {
  return toMs(status.appliedAt ?? status.timestamp);
}

function hasFailedSince(task: Task, since: Millis): boolean {
  return ["FAILED", "REJECTED"].includes(task.status.state) && changedAt(task) >= since;
}

function isUp(task: Task, now: Millis): boolean {
  return task.status.state === "RUNNING" && now - changedAt(task) >= upMsMin;
}

function judge(
  view: ReadView,
  key: string,
  { notes, releasedAt, serviceId }: RestoreRecord,
  now: Millis,
): Partial<RestoreRecord> | undefined {
  const tasks = view
    .find("task", { by: "service", serviceId })
    .toSorted((left, right) => changedAt(left) - changedAt(right));
  const failed = tasks.filter((it) => hasFailedSince(it, releasedAt));
  const wanted = tasks.filter((it) => isWanted(it) && !isTerminal(it.status.state));
  const fail = (task: Task, what: string): Partial<RestoreRecord> => ({
    phase: "failed",
    error: `the data has been replaced, but the service does not stay up: task ${taskName(task)} ${what}; see 'swarmctl service logs ${key}'`,
  });
  const crashed = findCrashed(tasks, failed);
  if (crashed !== undefined) return fail(crashed, `has failed (${crashed.status.err})`);
  // A time in the future comes from a clock that was wrong.
  const waitedMs = Math.abs(now - releasedAt);
  const down = wanted.filter((it) => !isUp(it, now));
  const starting = down.find((it) => !isWaitingForNode(view, it));
  if (starting !== undefined)
    return waitedMs < startMsMax
      ? undefined
      : fail(starting, `is not up after ${startMsMax / 60_000} minutes`);
  if (waitedMs < upMsMin && wanted.length > 0) return undefined;
  const untested = down.map((it) => `task ${taskName(it)} has not run on the restored data yet`);
  return { phase: "done", notes: [notes, ...untested].filter(Boolean).join("\n") };
}

/** Such a task says nothing about the data, and may wait for as long as the user leaves it. */
function isWaitingForNode(view: ReadView, { nodeId, status }: Task): boolean {
  return nodeId === "" ? status.err !== "" : isNodeLost(view.get("node", nodeId));
}
