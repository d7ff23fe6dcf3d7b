// Why a task is not running, in words with what to do: from its own status, its node's and its service's.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import { engineShutdownMessage, isTerminal, isWanted } from "@swarmkit/spec";
import { awaitedServicesOf } from "@swarmkit/spec/stack";
import { formatDetails } from "./details.ts";
import { explainAwaited } from "./explain-awaited.ts";
import { explainFailure, explainPast } from "./explain-failure.ts";
import { explainPlacement, type Reason } from "./explain-placement.ts";
import { explainUnattached, fullNetworksIn } from "./explain-subnets.ts";
import { explainUpdate } from "./explain-update.ts";
import { findLocalData, warnOfMove } from "./local-data.ts";
import { nodeName } from "./names.ts";
import { placeOf } from "./predecessor.ts";
import { toPrintable } from "./printable.ts";
import { formatShellLine } from "./shell-line.ts";
import { latestTask } from "./slot-task.ts";
import { findPortProblems } from "./taken-ports.ts";
import { formatAgo, toMs } from "./time.ts";

export interface TaskFacts {
  /** Undefined when it was removed. */
  readonly service: Service | undefined;
  readonly nodes: readonly Node[];
  /** All tasks of the service. */
  readonly tasks: readonly Task[];
  /** The tasks of the same service and slot, or, without slots, node. */
  readonly siblings: readonly Task[];
  readonly nowMs: number;
}

export interface TaskExplanation {
  readonly taskId: string;
  /** One sentence without its end: what the task does, or what it waits for. */
  readonly summary: string;
  readonly reasons: readonly Reason[];
}

export function explainTask(task: Task, facts: TaskFacts): TaskExplanation {
  const { id: taskId, status } = task;
  const since = formatAgo(status.timestamp, facts.nowMs);
  const explain = (summary: string, reasons: readonly Reason[]): TaskExplanation => ({
    taskId,
    summary: since === "" ? summary : `${summary} (last change ${since})`,
    reasons: [...reasons, ...explainService(facts)],
  });
  if (isTerminal(status.state)) {
    const after = explainSuccessor(task, facts);
    if (status.state === "COMPLETE") return explain("has completed", after);
    if (["FAILED", "REJECTED"].includes(status.state)) {
      return explain(`has ended: ${status.state}`, [explainEnd(task, facts), ...after]);
    }
    return explain("was stopped", [explainStop(task, facts), ...after]);
  }
  if (!isWanted(task)) return explain("is told to stop", [explainStop(task, facts)]);
  const node = facts.nodes.find(({ id }) => id === task.nodeId);
  const past = explainPast(task, facts.siblings, facts.nowMs);
  if (awaitedServicesOf(task).length > 0) {
    return explain("waits for other services", [...explainAwaited(task), ...past]);
  }
  if (status.state === "PENDING" && status.err !== "") {
    const placement = explainPlacement(task, { nodes: facts.nodes, places: facts.siblings });
    return explain("waits for a node", [...placement, ...past]);
  }
  if (node === undefined || status.state === "NEW" || status.state === "PENDING") {
    const summary = status.err === "" ? "waits for the leader" : "cannot be placed yet";
    return explain(summary, [explainWaiting(task, facts), ...past]);
  }
  const place = `on ${nodeName(node)}`;
  const known = [...explainNode(node), ...past];
  if (status.state === "RUNNING") return explain(`runs ${place}`, known);
  const unattached = explainUnattached(task, node);
  if (unattached.length > 0)
    return explain(`is ${status.state} ${place}`, [...known, ...unattached]);
  // That it is about to start is no comfort where it always fails.
  const start = past.length > 0 && status.err === "" ? [] : [explainStart(task)];
  return explain(`is ${status.state} ${place}`, [...known, ...start]);
}

/** The task that says most about its service: of each slot's latest task, the one that is most in trouble. */
export function chooseTask(facts: Omit<TaskFacts, "siblings">): Task | undefined {
  const ranked = [...Map.groupBy(facts.tasks, placeOf).values()].flatMap((siblings) => {
    const task = latestTask(siblings);
    // What concerns the whole service is the same for each task.
    const own = { ...facts, siblings, tasks: siblings };
    return task === undefined ? [] : [{ task, trouble: rankTrouble(task, own) }];
  });
  return ranked.sort(
    (left, right) => right.trouble - left.trouble || left.task.slot - right.task.slot,
  )[0]?.task;
}

function rankTrouble(task: Task, facts: TaskFacts): number {
  const { state } = task.status;
  if (state === "FAILED" || state === "REJECTED") return 4;
  if (!isWanted(task)) return 0;
  const hasReasons = explainTask(task, facts).reasons.length > 0;
  return (state === "RUNNING" ? 1 : 2) + (hasReasons ? 1 : 0);
}

/** The explanation as people read it. */
export function formatExplanation(
  name: string,
  { summary, reasons }: TaskExplanation,
  widthMax: number,
): string {
  const lines = reasons.flatMap(({ why, remedy }) => [
    { depth: 0, label: "Why", value: why },
    { depth: 0, label: "What to do", value: remedy },
  ]);
  return `${toPrintable(`Task ${name} ${summary}`)}\n${formatDetails(lines, widthMax)}`;
}

/** A task that is evicted from its node moves by itself, which is no comfort if its data stays behind. */
function explainEnd(task: Task, { nodes }: TaskFacts): Reason {
  const reason = explainFailure(task);
  const data = findLocalData(task, { nodes, places: [task] });
  if (data === undefined || !/no longer meets constraints/.test(reason.why)) return reason;
  const remedy = `make that node meet the constraints again: ${warnOfMove(data)}`;
  return { ...reason, remedy };
}

/** What came after a task that has ended. */
function explainSuccessor(task: Task, { siblings }: TaskFacts): readonly Reason[] {
  const created = ({ meta }: Task): number => toMs(meta.createdAt);
  const newest = siblings
    .filter((other) => created(other) > created(task) && isWanted(other))
    .sort((left, right) => created(right) - created(left))[0];
  if (newest === undefined) return [];
  const why = `task ${newest.id} has taken its place, and is ${newest.status.state}`;
  return [{ why, remedy: `'swarmctl task why ${newest.id}' says more` }];
}

function explainStop(task: Task, { service, nodes }: TaskFacts): Reason {
  const remedy = "nothing: this is as it was asked for";
  if (service === undefined) return { why: "its service was removed", remedy };
  const node = nodes.find(({ id }) => id === task.nodeId);
  const name = node === undefined ? "" : nodeName(node);
  const ps = `'swarmctl service ps ${task.serviceAnnotations.name}' shows what runs instead`;
  if (task.status.message === engineShutdownMessage) {
    return { why: "Docker or its host was shut down", remedy: ps };
  }
  if (node?.spec.availability === "DRAIN") {
    const activate = `'swarmctl node activate ${formatShellLine([name])}' lets tasks run there again`;
    return { why: `node ${name} is drained`, remedy: activate };
  }
  if (node?.status.state === "DOWN") {
    return { why: `node ${name} is down`, remedy: `see whether swarmd runs on ${name}` };
  }
  const { replicas } = service.spec.replicated ?? {};
  if (replicas !== undefined && task.slot > replicas) {
    return { why: `service ${task.serviceAnnotations.name} was scaled to ${replicas}`, remedy };
  }
  if (task.specVersion?.index !== service.specVersion?.index) {
    return { why: "an update of its service has replaced it", remedy };
  }
  return { why: task.status.err || "it is not wanted any more", remedy: ps };
}

function explainWaiting(task: Task, { service, siblings }: TaskFacts): Reason {
  const { networks, serviceAnnotations, status } = task;
  const [full] = fullNetworksIn(status.err);
  if (full !== undefined) {
    const isStartFirst =
      service?.spec.update?.order === "START_FIRST" &&
      siblings.some((other) => isWanted(other) && other.status.state === "RUNNING");
    const remedy = isStartFirst
      ? `have the old task stop first: 'swarmctl service update ${serviceAnnotations.name} --update-order stop-first'`
      : `'swarmctl network inspect ${full}' shows who has them`;
    return { why: status.err, remedy };
  }
  const isNetwork = status.state === "NEW" && (status.err !== "" || networks.length > 0);
  return {
    why: status.err || (status.state === "NEW" ? "it was just made" : "no node was chosen yet"),
    remedy: isNetwork
      ? "'swarmctl network ls' shows the networks; one may be full or missing"
      : "wait a moment; if it lasts, 'swarmctl node ls' shows whether there is a leader",
  };
}

/** What a node says is of the past when it is not heard of. */
function explainNode(node: Node): readonly Reason[] {
  if (node.status.state === "READY") return [];
  const why = `node ${nodeName(node)} is ${node.status.state}: what is known of its tasks may be old`;
  return [{ why, remedy: "see whether swarmd runs there and reaches a manager" }];
}

function explainStart({ id, desiredState, status }: Task): Reason {
  if (status.state === "READY" && desiredState === "READY") {
    const why = "it waits for its turn: for the restart delay, or for the task before it to stop";
    return { why, remedy: "wait, or shorten --restart-delay" };
  }
  const usual = "its image is pulled, or its container made and started";
  const why = status.err || usual;
  return { why, remedy: `wait; 'swarmctl task inspect ${id}' shows the newest word of its node` };
}

/** An update that is paused keeps tasks from being replaced, and a taken port keeps callers from them. */
function explainService({ nodes, nowMs, service, tasks }: TaskFacts): readonly Reason[] {
  if (service === undefined) return [];
  return [...explainUpdate(service, tasks, nowMs), ...findPortProblems(service, nodes).values()];
}
