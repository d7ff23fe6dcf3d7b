// Creates and finds the runs of cron jobs and pre-deploy hooks.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isWanted, meetsConstraints } from "@swarmkit/spec";
import { bindingsOf, findDataNode, findSlotNodeId, protectsPlace } from "@swarmkit/spec/data-model";
import { fitsOnOneNode, isDataPath } from "@swarmkit/spec/directories";
import { listVolumeMounts, slotOfService } from "@swarmkit/spec/local-data";
import { isPod, listMembers } from "@swarmkit/spec/pods";
import {
  formatRunTime,
  newRun,
  type RunRecord,
  type RunTrigger,
  runKey,
  runRecords,
} from "@swarmkit/spec/releases";
import { assert } from "../lib/assert.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { emptyMeta } from "../model/empty.ts";
import { listRecords, putRecord } from "../records/records.ts";
import { mayRun } from "../records/task-liveness.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { toCronSpec, toPreDeploySpec } from "./run-spec.ts";

/** Per owner. Bounds a job that allows overlap and takes longer than its interval. */
export const activeRunsMax = 20;
/** A service's name is one DNS label. */
const nameLengthMax = 63;

export interface RunRequest {
  readonly id: string;
  readonly trigger: RunTrigger;
  /** 0 unless the trigger is the schedule. */
  readonly plannedAt: Millis;
  readonly now: Millis;
}

/** Returns the owner's runs, newest first. */
export function listRuns(view: ReadView, ownerId: string): readonly RunRecord[] {
  return [...listRecords(view, runRecords, `${ownerId}/`).values()].sort(
    (left, right) => right.number - left.number,
  );
}

/** A run that has been stopped or removed still excludes the next one until its tasks have stopped. */
export function isRunActive(view: ReadView, { result, serviceId }: RunRecord): boolean {
  if (result === "running" && view.get("service", serviceId) !== undefined) return true;
  return view.find("task", { by: "service", serviceId }).some((task) => mayRun(view, task));
}

/** The scheduler finds the volumes that have markers, wherever they are by then. A hook has only the main container's. */
export function findHookNode(view: ReadView, owner: Service): string | undefined {
  const [{ spec }] = listMembers(owner.spec.task);
  const hasMarkers = listVolumeMounts({ ...slotOfService(owner, 1), spec }).length > 0;
  const isFree = isPod(owner.spec.task) && spec.container?.mounts.length === 0;
  return hasMarkers || isFree || hasNewPath(view, owner)
    ? undefined
    : findSlotNodeId(view, owner, 1);
}

/** The nodes are asked about a path only if the task has a choice. Only the slot's node is known to have a template's files. */
function hasNewPath(view: ReadView, owner: Service): boolean {
  if (!protectsPlace(view, owner.spec)) return false;
  const paths = bindingsOf(view, slotOfService(owner, 1)).filter(
    ({ kind, role }) => kind === "path" && role !== "scratch",
  );
  return paths.every(({ name }) => isDataPath(name)) && paths.some(({ directory }) => !directory);
}

/** What a hook writes to a new image's volume ties the first replica to the hook's node, which another one may fill. */
function findFirstReplicaNode(view: ReadView, owner: Service): string | undefined {
  const { id: serviceId, spec } = owner;
  if (!spec.replicated || fitsOnOneNode(spec) || !protectsPlace(view, spec)) return undefined;
  if (findDataNode(view, slotOfService(owner, 1)) !== undefined) return undefined;
  const task = view.find("task", { by: "slot", serviceId, slot: 1 }).find(isWanted);
  const node = view.get("node", task?.nodeId ?? "");
  const isOpen = node?.spec.availability === "ACTIVE" && node.status.state === "READY";
  return isOpen && meetsConstraints(spec.task, node) ? node.id : undefined;
}

export function startRun(tx: WriteTransaction, owner: Service, request: RunRequest): void {
  const { id, now, plannedAt, trigger } = request;
  const name = chooseName(tx, owner, request);
  const spec =
    trigger === "hook"
      ? toPreDeploySpec(owner, name, findHookNode(tx, owner) ?? findFirstReplicaNode(tx, owner))
      : toCronSpec(owner, name);
  createJob(tx, id, spec, now);
  const number = (listRuns(tx, owner.id)[0]?.number ?? 0) + 1;
  const run = {
    ...newRun,
    ownerId: owner.id,
    serviceId: id,
    name,
    number,
    trigger,
    plannedAt,
    startedAt: Math.floor(now),
  };
  putRecord(tx, runRecords, runKey(run), run);
}

export function createJob(tx: WriteTransaction, id: string, spec: ServiceSpec, now: Millis): void {
  const jobStatus = { jobIteration: { index: 0 }, lastExecution: toTimestamp(now) };
  const job = {
    id,
    meta: emptyMeta,
    spec,
    pendingDelete: false,
    specVersion: { index: 0 },
    jobStatus,
  };
  assert(tx.create("service", job).ok, `cannot create the job ${spec.annotations.name}`);
}

/** Returns a name such as `backup-20261228-023000`, in UTC. The run's ID takes the place of a name that is in use. */
function chooseName(view: ReadView, owner: Service, request: RunRequest): string {
  const { id, now, plannedAt, trigger } = request;
  const time = formatRunTime(plannedAt || now);
  const name = withNameSuffix(owner, trigger === "hook" ? `-pre-deploy-${time}` : `-${time}`);
  return view.find("service", { by: "name", name }).length === 0
    ? name
    : withNameSuffix(owner, `-${id}`);
}

export function withNameSuffix({ spec }: Service, suffix: string): string {
  return spec.annotations.name.slice(0, nameLengthMax - suffix.length) + suffix;
}
