// Explains why a task is not running and what to do, based on the status of the task, its node and its service.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { type BackupStatus, readRestoreHold } from "../backups/index.ts";
import { hasLeaseExpired } from "../fencing.ts";
import { isHostFailure, judgeFitness } from "../fitness/index.ts";
import { isAvailable, isInOvertime, isUnrouted, unhealthyMsMax } from "../health.ts";
import { engineShutdownMessage, isTerminal, isWanted, restartCondition } from "../index.ts";
import {
  dataLeftOn,
  isAwaitingNode,
  isHeld,
  type MoveRecord,
  readAwaitedVolume,
  readUnfitWait,
} from "../local-data/index.ts";
import { fullNetworksIn } from "../placement/index.ts";
import { isPod } from "../pods/members.ts";
import { durationType } from "../policies/types.ts";
import { readProof } from "../releases/proof.ts";
import { awaitedServicesOf } from "../stack/index.ts";
import { usesGossip } from "../swarmd-version.ts";
import { advise } from "../text/action.ts";
import { wireTexts } from "../text/index.ts";
import { nodeName } from "../text/names.ts";
import { formatAgo, toMs } from "../text/time.ts";
import { findQuotedTask } from "./excerpt.ts";
import { explainAwaited } from "./explain-awaited.ts";
import {
  explainAwaitedNode,
  explainAwaitedVolume,
  explainBackup,
  explainEmptyStart,
  explainFailedMove,
  explainKeptTask,
  explainLeftData,
  hasLostData,
} from "./explain-data.ts";
import { hasEngineError, isEngineDown } from "./explain-engine.ts";
import {
  explainFailure,
  explainPast,
  explainStopFailure,
  findFailures,
  hasExitedEarly,
  hasOvercome,
} from "./explain-failure.ts";
import { expiredLeaseReason, explainLeaseWait } from "./explain-fencing.ts";
import { explainEngine, listFaults } from "./explain-fitness.ts";
import { explainHealthCheck, type PendingCheck } from "./explain-health-check.ts";
import { explainPlacement } from "./explain-placement.ts";
import { explainUnattached } from "./explain-subnets.ts";
import { explainUpdate, findFailedInUpdate, isPausedByFailure } from "./explain-update.ts";
import { findLocalData, warnOfMove } from "./local-data.ts";
import { placeOf } from "./predecessor.ts";
import type { Reason } from "./reason.ts";
import {
  adviseRefusedStop,
  describeRefusedStop,
  explainUnmountedDatabase,
} from "./refused-stop.ts";
import { latestTask } from "./slot-task.ts";
import { findPortProblems } from "./taken-ports.ts";
import type { WayBack } from "./way-back.ts";

export interface TaskFacts {
  /** Undefined if the service was removed. */
  readonly service: Service | undefined;
  readonly nodes: readonly Node[];
  /** All tasks of the service. */
  readonly tasks: readonly Task[];
  /** The tasks of the same slot, or of the same node for a global service. */
  readonly siblings: readonly Task[];
  /** The latest move of the slot. */
  readonly move?: MoveRecord | undefined;
  /** Needed only if the task has lost its data. */
  readonly backup?: BackupStatus | undefined;
  /** By task ID, the hard affinity rules that no longer hold. */
  readonly brokenRules?: ReadonlyMap<string, Reason> | undefined;
  /** Needed only if the service's update is paused. */
  readonly wayBack?: WayBack | undefined;
  /** The health check of a starting task, as its engine reports it. */
  readonly pendingCheck?: PendingCheck | undefined;
  readonly nowMs: number;
}

export interface TaskExplanation {
  readonly taskId: string;
  /** What the task is doing or waiting for. Completes the sentence "Task X …". */
  readonly summary: string;
  readonly reasons: readonly Reason[];
}

export function explainTask(task: Task, facts: TaskFacts): TaskExplanation {
  const explanation = explainState(task, facts);
  const since = formatAgo(task.status.timestamp, facts.nowMs);
  return since === ""
    ? explanation
    : { ...explanation, summary: `${explanation.summary} (last change ${since})` };
}

/** Like `explainTask`, but the summary omits the time of the last change. */
export function explainState(task: Task, facts: TaskFacts): TaskExplanation {
  const { id: taskId, status } = task;
  const hasLeft =
    status.state === "RUNNING" && ![task.nodeId, ""].includes(facts.move?.sourceId ?? "");
  const { service, siblings, nowMs } = facts;
  const failure =
    isTerminal(status.state) || isInOvertime(status)
      ? task
      : findFailures(task, siblings, nowMs)?.last;
  const ofUpdate = failure && explainFailedUpdate(failure, facts);
  const update = service ? explainUpdate(service, facts.tasks, nowMs, facts.wayBack) : [];
  const explain = (summary: string, reasons: readonly Reason[]): TaskExplanation => ({
    taskId,
    summary,
    reasons: [
      ...reasons,
      ...offerBackup(task, facts),
      ...(hasLeft ? [] : explainFailedMove(facts.move, facts.nodes)),
      ...(ofUpdate && reasons.includes(ofUpdate) ? [] : update),
      ...(service ? findPortProblems(service, facts.nodes).values() : []),
    ],
  });
  if (isTerminal(status.state)) {
    const after = [...explainStopFailure(task), ...explainSuccessor(task, facts)];
    if (hasExitedEarly(task)) return explain("has exited", [explainFailure(task), ...after]);
    if (status.state === "COMPLETE") return explain("has completed", after);
    if (["FAILED", "REJECTED"].includes(status.state)) {
      return explain(`has terminated: ${status.state}`, [
        ofUpdate ?? explainEnd(task, facts),
        ...after,
      ]);
    }
    return explain("was stopped", [explainStop(task, facts), ...after]);
  }
  if (!isWanted(task)) return explain("is stopping", [explainStop(task, facts)]);
  const node = facts.nodes.find(({ id }) => id === task.nodeId);
  const past = ofUpdate ? [ofUpdate] : explainPast(task, siblings, nowMs, facts.nodes);
  const hold = readRestoreHold(task);
  if (hold !== undefined) return explain("is waiting for a restore", [hold]);
  if (awaitedServicesOf(task).length > 0) {
    return explain("is waiting for other services", [...explainAwaited(task), ...past]);
  }
  const volume = readAwaitedVolume(task);
  if (volume !== undefined)
    return explain("is waiting for its data", [explainAwaitedVolume(task, volume), ...past]);
  if (isAwaitingNode(task))
    return explain("is waiting for its node", [
      explainAwaitedNode(task, facts.siblings),
      ...explainUnfitDataNode(task, facts),
      ...past,
    ]);
  if (status.state === "PENDING" && status.err !== "") {
    const placement = explainPlacement(task, { nodes: facts.nodes, places: facts.siblings });
    return explain("is waiting for a node", [...placement, ...past]);
  }
  if (node === undefined || status.state === "NEW" || status.state === "PENDING") {
    const summary = status.err === "" ? "is waiting for the leader" : "cannot be scheduled yet";
    return explain(summary, [explainWaiting(task, facts), ...past]);
  }
  if (ofUpdate && isInOvertime(status) && node.status.state === "READY")
    return explain(`is ${status.state} on ${nodeName(node)}`, [ofUpdate]);
  return explain(...explainAssigned(task, node, facts, past));
}

function explainAssigned(
  task: Task,
  node: Node,
  facts: TaskFacts,
  past: readonly Reason[],
): readonly [summary: string, reasons: readonly Reason[]] {
  const { id, status } = task;
  const place = `on ${nodeName(node)}`;
  const isDown = node.status.state === "DOWN";
  // Earlier failures would mislead here, because an engine kills its containers when it stops.
  const { isCounted, isDisabled } = judgeFitness(node);
  const isKnownToRun = isCounted && isDisabled && isAvailable(status);
  if (!isDown && !isKnownToRun && (isEngineDown(node) || hasEngineError(task)))
    return [
      `is waiting for Docker Engine ${place}`,
      isDisabled ? listFaults(node) : [explainEngine(node)],
    ];
  const brokenRule = facts.brokenRules?.get(id);
  const unmounted = explainUnmountedDatabase(task);
  const known = [
    ...explainNode(node),
    ...(unmounted === undefined ? [] : [unmounted]),
    ...explainKeptTask(task, facts.service, node),
    ...explainLeftData(task, facts.nodes),
    ...explainLocalRestart(task),
    ...(brokenRule === undefined ? [] : [brokenRule]),
    ...past,
  ];
  if (isDown) return [`is ${place}, which is down`, known];
  if (isUnrouted(task)) return [`is unhealthy ${place}`, [explainUnrouted(task), ...known]];
  if (status.state === "RUNNING") return [`is running ${place}`, known];
  const unattached = explainUnattached(task, node, facts.nowMs);
  if (unattached.length > 0) return [`is ${status.state} ${place}`, [...known, ...unattached]];
  const check = explainHealthCheck(task, facts.pendingCheck, facts.nowMs);
  if (check !== undefined) return [`is ${status.state} ${place}`, [...known, check]];
  // Do not suggest waiting for a start if earlier attempts have failed.
  const start =
    (past.length > 0 || isDisabled) && status.err === "" ? [] : [explainStart(task, facts)];
  return [`is ${status.state} ${place}`, [...known, ...start]];
}

function explainUnfitDataNode(task: Task, { nodes }: TaskFacts): readonly Reason[] {
  const wait = readUnfitWait(task);
  return listFaults(wait && nodes.find(({ description }) => description?.hostname === wait.name));
}

function explainLocalRestart({ id, status }: Task): readonly Reason[] {
  if (wireTexts.restartedByNode.parse(status.message) === undefined) return [];
  const logs = advise({ kind: "task-logs", name: id }, (it) => `run ${it} to see why it exited`);
  return [{ why: `its container was ${status.message}`, ...logs }];
}

function explainUnrouted(task: Task): Reason {
  const limitMs = unhealthyMsMax(task);
  const limit = Number.isFinite(limitMs)
    ? `, and is restarted if that takes ${durationType.format(limitMs)}`
    : "";
  return {
    why: task.status.err,
    ...advise(
      { kind: "task-logs", name: task.id },
      (it) => `it gets no traffic until its health check passes${limit}: run ${it} to see the logs`,
    ),
  };
}

/** Picks the task that best explains a service: of the latest task in each slot, the one with the worst problem. */
export function chooseTask(facts: Omit<TaskFacts, "siblings">): Task | undefined {
  const ranked = [...Map.groupBy(facts.tasks, placeOf).values()].flatMap((siblings) => {
    const task = latestTask(siblings);
    // Service-wide reasons are the same for every task, so limit the facts to this slot.
    const own = { ...facts, siblings, tasks: siblings };
    return task === undefined ? [] : [{ task, trouble: rankTrouble(task, own) }];
  });
  return ranked.sort(
    (left, right) => right.trouble - left.trouble || left.task.slot - right.task.slot,
  )[0]?.task;
}

/** A replica that does not serve comes before any that does, whatever that one has to report. */
function rankTrouble(task: Task, facts: TaskFacts): number {
  const { state } = task.status;
  const node = facts.nodes.find(({ id }) => id === task.nodeId);
  if (state === "FAILED" || state === "REJECTED")
    return facts.service && !isNeeded(facts.service, node, task) ? 0 : 7;
  if (!isWanted(task)) return 0;
  const failures = findFailures(task, facts.siblings, facts.nowMs);
  const isFailing = failures !== undefined && !hasOvercome(task, failures, facts.nowMs);
  const isLost = node !== undefined && node.status.state !== "READY";
  if (isLost || (!isAvailable(task.status) && task.status.err !== "")) return 6;
  if (isFailing) return 5;
  if (!isAvailable(task.status)) return 4;
  const reasons = explainState(task, { ...facts, service: undefined }).reasons.length;
  return reasons > Number(failures !== undefined) ? 3 : 1 + reasons;
}

/** The history keeps the failed tasks of slots and nodes that the service no longer uses. */
function isNeeded({ spec }: Service, node: Node | undefined, { slot }: Task): boolean {
  return spec.global
    ? node?.status.state !== "DOWN"
    : slot <= (spec.replicated?.replicas ?? Infinity);
}

/** Returns the task whose log belongs to the explanation. A task that has overcome its failures has none. */
export function findExplainingTask(task: Task, facts: TaskFacts): Task | undefined {
  const { nowMs, service, siblings, tasks } = facts;
  const failures = isWanted(task) ? findFailures(task, siblings, nowMs) : undefined;
  const own =
    failures && hasOvercome(task, failures, nowMs)
      ? undefined
      : findQuotedTask(task, siblings, nowMs);
  const hasUpdateFailed =
    service && (isPausedByFailure(service) || service.updateStatus?.state.startsWith("ROLLBACK"));
  const ofUpdate = hasUpdateFailed ? findFailedInUpdate(service, tasks) : undefined;
  // The log is shown below the first reason.
  const isFirst = explainState(task, { ...facts, service: undefined }).reasons.length === 0;
  return own ?? (isFirst ? ofUpdate : undefined);
}

function offerBackup(task: Task, facts: TaskFacts): readonly Reason[] {
  const { backup, nodes, nowMs, service, siblings } = facts;
  if (!service || !backup?.savedAt || !isWanted(task) || readRestoreHold(task)) return [];
  const offer = explainBackup(task, service, backup, nowMs);
  if (hasLostData(task, nodes)) return [offer];
  // Data that was left on an available node is newer than its backup.
  const empty = dataLeftOn(task) ? [] : explainEmptyStart(task, siblings, backup);
  return empty.length > 0 ? [...empty, offer] : [];
}

/** An evicted task is rescheduled automatically, so warn if its data stays behind. */
function explainEnd(task: Task, { nodes }: TaskFacts): Reason {
  if (hasLeaseExpired(task)) return expiredLeaseReason;
  const reason = explainFailure(task);
  const node = nodes.find(({ id }) => id === task.nodeId);
  if (node !== undefined && isHostFailure(task.status)) {
    const [fault = reason] = listFaults(node);
    const isFinal = restartCondition(task) === "NONE" && task.jobIteration === undefined;
    const restart = `; its restart condition is none, so run 'swarmctl service update ${task.serviceAnnotations.name} --force' if no task has replaced it`;
    return {
      ...fault,
      why: `${reason.why} (on ${nodeName(node)})`,
      remedy: isFinal ? fault.remedy + restart : fault.remedy,
    };
  }
  const data = findLocalData(task, { nodes, places: [task] });
  if (data === undefined || !wireTexts.constraintsBroken.parse(reason.why)) return reason;
  const remedy = `make that node meet the constraints again: ${warnOfMove(data)}`;
  return { why: reason.why, remedy };
}

/** Describes the task that replaced a terminated one. */
function explainSuccessor(task: Task, { siblings }: TaskFacts): readonly Reason[] {
  const created = ({ meta }: Task): number => toMs(meta.createdAt);
  const newest = siblings
    .filter((other) => created(other) > created(task) && isWanted(other))
    .sort((left, right) => created(right) - created(left))[0];
  if (newest === undefined) return [];
  const why = `task ${newest.id} replaced it and is ${newest.status.state}`;
  return [
    { why, ...advise({ kind: "explain", name: newest.id }, (it) => `run ${it} for details`) },
  ];
}

function explainStop(task: Task, { service, nodes }: TaskFacts): Reason {
  const refusal = describeRefusedStop(task);
  if (refusal !== undefined) return { why: `it ${refusal}`, remedy: adviseRefusedStop(task) };
  const remedy = "no action is needed";
  if (service === undefined) return { why: "its service was removed", remedy };
  const node = nodes.find(({ id }) => id === task.nodeId);
  const name = node === undefined ? "" : nodeName(node);
  const ps = advise(
    { kind: "list-tasks", name: task.serviceAnnotations.name },
    (it) => `run ${it} to see the current tasks`,
  );
  if (task.status.message === engineShutdownMessage) {
    return { why: "Docker or its host was shut down", ...ps };
  }
  if (node?.spec.availability === "DRAIN") {
    const activate = advise(
      { kind: "activate", name },
      (it) => `run ${it} to allow tasks on it again`,
    );
    return { why: `node ${name} is drained`, ...activate };
  }
  if (node?.status.state === "DOWN") {
    return { why: `node ${name} is down`, remedy: `check that swarmd is running on ${name}` };
  }
  const { replicas } = service.spec.replicated ?? {};
  if (replicas !== undefined && task.slot > replicas) {
    return { why: `service ${task.serviceAnnotations.name} was scaled to ${replicas}`, remedy };
  }
  if (task.specVersion?.index !== service.specVersion?.index) {
    return { why: "a service update replaced it", remedy };
  }
  return { why: task.status.err || "it is no longer needed", ...ps };
}

function explainWaiting(task: Task, { service, siblings }: TaskFacts): Reason {
  const { networks, serviceAnnotations, status } = task;
  const [full] = fullNetworksIn(status.err);
  if (full !== undefined) {
    const isStartFirst =
      service?.spec.update?.order === "START_FIRST" &&
      siblings.some((other) => isWanted(other) && other.status.state === "RUNNING");
    const remedy = isStartFirst
      ? `stop the old task first: 'swarmctl service update ${serviceAnnotations.name} --update-order stop-first'`
      : `run 'swarmctl network inspect ${full}' to see what is using the addresses`;
    return { why: status.err, remedy };
  }
  const [address, holder, remedy] = wireTexts.addressHeld.parse(status.err) ?? [];
  if (remedy !== undefined) return { why: `address ${address} is held for ${holder}`, remedy };
  const isNetwork = status.state === "NEW" && (status.err !== "" || networks.length > 0);
  return {
    why:
      status.err ||
      (status.state === "NEW" ? "it was just created" : "it has not been scheduled yet"),
    remedy: isNetwork
      ? "run 'swarmctl network ls' to check the networks; one may be full or missing"
      : "wait a moment; if nothing changes, run 'swarmctl node ls' to check that there is a leader",
  };
}

/** The task statuses of an unreachable node may be stale. */
export const adviceToKeepData =
  "'swarmctl service update SERVICE --sticky-volumes --detach' keeps a service waiting for its data";

export function explainNode(node: Node): readonly Reason[] {
  if (node.status.state === "READY") return listFaults(node);
  if (judgeFitness(node).contact === "outage") {
    const why = `the leader has lost contact with ${nodeName(node)} and most other nodes at once, so it waits about three minutes before it replaces their tasks, without their local volumes`;
    return [
      {
        why,
        remedy: `check that the hosts are up, and can reach the managers' port; ${adviceToKeepData}`,
      },
    ];
  }
  const agent = usesGossip(node) ? "Docker" : "swarmd";
  const why = `node ${nodeName(node)} is ${node.status.state}: the status of its tasks may be stale`;
  const doctor = usesGossip(node) ? "" : " ('sudo swarmctl doctor' there)";
  return [{ why, remedy: `check that ${agent} is running on it and can reach a manager${doctor}` }];
}

function explainStart(task: Task, { siblings }: TaskFacts): Reason {
  const { id, desiredState, status } = task;
  if (isHeld(task)) {
    return { why: "it starts when its move has finished", remedy: "wait for the move" };
  }
  const lease = explainLeaseWait(task, siblings);
  if (lease !== undefined) return lease;
  if (status.state === "READY" && desiredState === "READY") {
    const held = siblings.find(describeRefusedStop);
    if (held !== undefined)
      return {
        why: `the previous task ${describeRefusedStop(held)}`,
        remedy: adviseRefusedStop(held),
      };
    const why = "it is waiting for the restart delay, or for the previous task to stop";
    return { why, remedy: "wait, or shorten --restart-delay" };
  }
  if (status.state === "STARTING" && status.err === "" && (isPod(task.spec) || readProof(task))) {
    const why = isPod(task.spec)
      ? "it is waiting for a pre_start or post_start step, a sidecar or a health check"
      : "it gets no traffic until it has stayed up or become healthy, and accepts connections";
    return {
      why,
      ...advise(
        { kind: "task-logs", name: id },
        (it) => `wait, or run ${it} to see the containers' output`,
      ),
    };
  }
  const usual =
    status.state === "STARTING"
      ? "its container is starting, or has not passed the health check of its image yet"
      : "the node is pulling its image or creating its container";
  const why = status.err || usual;
  return { why, remedy: `wait, or run 'swarmctl task inspect ${id}' to see its latest status` };
}

/** The failure that has paused an update and that update are one reason. */
function explainFailedUpdate(
  failure: Task,
  { nowMs, service, tasks, wayBack }: TaskFacts,
): Reason | undefined {
  if (!service || !isPausedByFailure(service) || isHostFailure(failure.status)) return undefined;
  // The update is explained by its latest failure, which may be another one.
  const latest = findFailedInUpdate(service, [failure]) && findFailedInUpdate(service, tasks);
  if (latest?.status.err !== failure.status.err) return undefined;
  return explainUpdate(service, tasks, nowMs, wayBack)[0];
}
