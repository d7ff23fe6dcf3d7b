// A command that stops tasks with protected data is complete only when they have stopped, because the user's next step may
// read their files.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isWanted, mayBeRunning } from "@swarmkit/spec";
import { roleOf } from "@swarmkit/spec/data-model";
import { listParents } from "@swarmkit/spec/directories";
import { hostFaultsOf, isEngineFault } from "@swarmkit/spec/fitness";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import {
  adviseRefusedStop,
  describeRefusedStop,
  explainFault,
  explainUnmountedDatabase,
  placeName,
  readUnmountedDatabase,
} from "@swarmkit/spec/problems";
import { findHoldReason } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { nodeName } from "../../format/names.ts";
import type { Verdict } from "./judge.ts";
import type { ServiceView } from "./service-view.ts";

/** The spec of such a task also lists the volumes of its image. */
export function hasProtectedData({ annotations, spec }: Task): boolean {
  if (readLabel(annotations.labels, taskMarkers.keepsVolumes) === undefined) return false;
  return (spec.container?.mounts ?? []).some(({ readonly, type }) => !readonly && type !== "TMPFS");
}

/** Adjusts the verdict for the tasks that must stop, and for those that could not. */
export function judgeStops(view: ServiceView, verdict: Verdict): Verdict {
  const { service } = view;
  if (service === undefined || (verdict.kind !== "under-way" && verdict.kind !== "done"))
    return verdict;
  const task = view.tasks.find((it) => describeRefusedStop(it) && !view.findDownNode(it));
  // A hook does not need the old tasks, and has its own timeout.
  if (task && findHoldReason(service) !== "hook") return { kind: "stop-refused", task };
  if (verdict.kind !== "done") return verdict;
  const unmounted = view.tasks.find((it) => view.isUpToDate(it) && endangersDatabase(it, service));
  if (unmounted !== undefined) return { kind: "database-unmounted", task: unmounted };
  const isAwaited = (it: Task): boolean => canConfirmStop(view.findNode(it));
  return listSurplus(view).some(isAwaited) ? { kind: "under-way" } : verdict;
}

/** Returns a warning for each surplus task whose node cannot confirm its stop. */
export function listUnconfirmedStops(view: ServiceView): readonly string[] {
  return listSurplus(view).flatMap((it) => describeUnconfirmedStop(it, view.findNode(it)) ?? []);
}

export function describeUnconfirmedStop(task: Task, node: Node | undefined): string | undefined {
  if (node === undefined || !mayBeRunning(task) || canConfirmStop(node)) return undefined;
  const fault = node.status.state === "DOWN" ? "is down" : explainFault(node)?.summary;
  return `${placeName(task, task.slot === 0)} may still be running on ${nodeName(node)}, which ${fault}`;
}

export function toRefusedStopError(task: Task): CliError {
  return new CliError("not-converged", {
    what: `service ${task.serviceAnnotations.name} has a task that cannot stop`,
    why: `${placeName(task, task.slot === 0)} ${task.status.err}`,
    remedy: adviseRefusedStop(task),
  });
}

export function toUnmountedError(task: Task): CliError {
  return new CliError("not-converged", {
    what: `service ${task.serviceAnnotations.name} is running, but can lose its database`,
    why: `${placeName(task, task.slot === 0)} ${task.status.err}`,
    remedy: explainUnmountedDatabase(task)?.remedy ?? "",
  });
}

/** The node takes a moment to learn of a new mark. */
function endangersDatabase(task: Task, { spec }: Service): boolean {
  const path = isWanted(task) ? readUnmountedDatabase(task) : undefined;
  if (path === undefined) return false;
  return ![path, ...listParents(path)].some((target) => roleOf(spec, { target }) === "scratch");
}

/** A full disk is no reason to stop waiting, because that is when a save fails. */
function canConfirmStop(node: Node | undefined): boolean {
  if (node === undefined || node.status.state === "DOWN") return false;
  return !hostFaultsOf(node.description?.engine).some(isEngineFault);
}

/** Returns the tasks that may still write protected data although their slots are gone. */
function listSurplus({ service, tasks }: ServiceView): readonly Task[] {
  const isEmpty = service?.spec.replicated?.replicas === 0;
  return tasks
    .filter((task) => (isEmpty ? !isWanted(task) : task.desiredState === "REMOVE"))
    .filter((task) => mayBeRunning(task) && hasProtectedData(task));
}
