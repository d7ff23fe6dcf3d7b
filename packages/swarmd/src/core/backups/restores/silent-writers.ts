// A restore gives up the tasks of a lost node, which may still be writing to shared storage.

import type { Task } from "@swarmkit/proto/types";
import { adviseAcceptance } from "@swarmkit/spec/admission";
import { isFenced } from "@swarmkit/spec/fencing";
import { findSilentWriters, mountsData } from "@swarmkit/spec/local-data-operations";
import { holdsLease } from "../../local-data/slot-leases.ts";
import type { Review } from "../project-directory.ts";
import type { Load, RestoreRequest } from "./restore-types.ts";

export function reviewSilentWriters(
  { view, restore }: RestoreRequest,
  loads: readonly Load[],
): Review {
  const names = [...new Set(loads.flatMap(({ fills }) => fills.map(({ name }) => name)))];
  const isGivenUp = (task: Task): boolean => names.some((name) => mountsData(task, name));
  // Unlike a task's start, the swap of the files does not wait for a lease.
  const hasStopped = (task: Task): boolean => isFenced(task) && !holdsLease(view, task.id);
  const open = (restore.isRecovery ? [] : findSilentWriters(view, isGivenUp, hasStopped)).filter(
    ({ risk }) => !restore.acceptedRisks.includes(risk),
  );
  const openRisks = [...new Set(open.map(({ risk }) => risk))];
  const texts = new Set([...open.map((it) => it.reason), ...open.map((it) => it.remedy)]);
  return { notes: [], openRisks, error: [...texts, adviseAcceptance(openRisks)].join("; ") };
}
