// Chooses the problems to report, and their keys. The words come from `@swarmkit/spec/problems`, as in the UIs.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isGlobal, isUpdatePaused, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { autoscaleRecords } from "@swarmkit/spec/autoscale";
import {
  backupRecordKinds,
  findBackupProblems,
  readBackupRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { hostFaultKinds, judgeFitness, outageMessages } from "@swarmkit/spec/fitness";
import {
  backupKey,
  backupRecords,
  dataLeftOn,
  listVolumeMounts,
  moveRecords,
  readUnfitWait,
} from "@swarmkit/spec/local-data";
import { backupIntervalPolicy, readPolicy } from "@swarmkit/spec/policies";
import {
  compareTrouble,
  describeProblems,
  explainMissedSnapshot,
  explainUpdate,
  findDataProblem,
  findHealth,
  findNodeProblem,
  findOutageProblem,
  findServiceProblem,
  hasEngineError,
  hasPortProblem,
  type Reason,
  type SlotField,
  type SlotState,
  type Surroundings,
  toBackupProblem,
  toCounts,
  toSlotState,
} from "@swarmkit/spec/problems";
import {
  cronRecords,
  findHoldReason,
  isCronJob,
  ownerIdOf,
  type RunRecord,
  revisionRecords,
} from "@swarmkit/spec/releases";
import { nameSome, newestFirst, toMs } from "@swarmkit/spec/text";
import { describeGateway } from "../gateway/gateway-status.ts";
import type { Millis } from "../lib/time.ts";
import { type ClusterMember, withManagerStatus } from "../model/cluster-member.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { groupRecords } from "../records/node-groups.ts";
import { findRecord, findResources, listRecords } from "../records/records.ts";
import { listRuns } from "../records/runs.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { ReadView } from "../store/types.ts";
import type { Finding } from "./records.ts";

/** A node reports a stopped engine within this time after its tasks do. */
const engineReportMsMax = 60_000;
/** A shorter run may overlap the next one of a frequent schedule without being stuck. */
const hungRunMsMin = 10 * 60_000;

/** An undecided problem neither opens nor closes. */
export type Verdict = Finding | "undecided";
/** By the problem's key. */
export type Verdicts = Readonly<Record<string, Verdict | undefined>>;

/** Reads one state of the swarm, at one time. */
export class ProblemFinder {
  /** A measure of the work done so far. */
  visitedCount = 0;
  readonly #view: ReadView;
  readonly #now: Millis;
  readonly #members: readonly ClusterMember[];
  #cache: Surroundings | undefined;

  constructor(view: ReadView, wallNow: Millis, members: readonly ClusterMember[] = []) {
    this.#members = members;
    this.#view = view;
    this.#now = wallNow;
  }

  ofNode(id: string): Verdicts {
    const stored = this.#view.get("node", id);
    if (stored === undefined) return {};
    const { contact, fault, isCounted } = judgeFitness(stored);
    const [lost, warning] = [`node/${id}`, `node-warning/${id}`];
    // Each fault has its own key, so that an open problem cannot hide one with another remedy.
    const faultKeys = hostFaultKinds.map((kind) => `${lost}/${kind}`);
    const isConnected = contact === "connected" || contact === "settling";
    // A node without a session is unreachable as a matter of course.
    const node = isConnected ? withManagerStatus(stored, this.#members) : stored;
    const problem = findNodeProblem(node, this.#surroundings.moves, this.#surroundings.nodes);
    if (isConnected && fault === undefined && problem?.severity !== "error")
      return { [warning]: problem };
    const undecided: Verdicts = Object.fromEntries(
      [warning, ...faultKeys, ...(isConnected ? [] : [lost])].map((key) => [key, "undecided"]),
    );
    if (contact === "outage") return undecided;
    if (problem?.severity !== "error" || (contact === "reconnecting" && fault !== undefined)) {
      // Every node reconnects after a leader election, and one that was drained first is down for maintenance.
      return isPendingNode(node) ? { [warning]: problem } : undecided;
    }
    const tasks = this.#findTasks({ by: "node", nodeId: id }).filter(
      ({ serviceId, status }) => !isCounted && serviceId !== "" && status.state === "RUNNING",
    );
    const names = [...new Set(tasks.map(({ serviceAnnotations }) => serviceAnnotations.name))];
    const affected = {
      why: `it had ${tasks.length} ${tasks.length === 1 ? "task" : "tasks"} of ${nameSome(names.sort())}`,
      remedy: "run 'swarmctl service ls' to see which services lack tasks",
    };
    const mayBeAwaited = fault !== undefined || tasks.flatMap(listVolumeMounts).length > 0;
    const waiting = mayBeAwaited ? this.#findWaitingFor(node) : [];
    const reasons = [...problem.reasons, ...(tasks.length > 0 ? [affected] : []), ...waiting];
    // A node of release 0.4.0 may have an open problem under the plain key.
    const key = isCounted && fault ? `${lost}/${fault.kind}` : lost;
    return { ...undecided, [key]: { ...problem, kind: "node", reasons } };
  }

  ofOutage(): Verdicts {
    const nodes = this.#surroundings.sortedNodes;
    const problem = findOutageProblem(nodes.map((node) => withManagerStatus(node, this.#members)));
    // The end of the wait is no recovery.
    const continues =
      nodes.some(({ status }) => status.message === outageMessages.expired) &&
      !nodes.some(({ role, status }) => role === "WORKER" && status.state === "READY");
    return { outage: problem ?? (continues ? "undecided" : undefined) };
  }

  #findWaitingFor({ description }: Node): readonly Reason[] {
    const names = this.#findTasks({ by: "task-state", state: "PENDING" })
      .filter((task) => isWanted(task) && readUnfitWait(task)?.name === description?.hostname)
      .map(({ serviceAnnotations }) => serviceAnnotations.name);
    if (names.length === 0) return [];
    const why = `tasks of ${nameSome([...new Set(names)].sort())} wait for it`;
    const remedy =
      "run 'swarmctl task why SERVICE' now, to see whether a task is about to start without its data";
    return [{ why, remedy }];
  }

  /** A run is reported as part of its owner. */
  ofService(id: string): Verdicts {
    const service = this.#view.get("service", id);
    if (service === undefined || ownerIdOf(service.spec) !== undefined) return {};
    if (isCronJob(service.spec)) return { [`cron/${id}`]: this.#judgeRuns(service) };
    const release = this.#judgeRelease(service);
    // The failing tasks of a failed release are not a second problem.
    const isCovered =
      typeof release === "object" && service.updateStatus?.state !== "ROLLBACK_COMPLETED";
    const slots = this.#listSlots(service);
    return {
      [`release/${id}`]: release,
      [`service/${id}`]: isCovered ? "undecided" : this.#judgeTasks(service, slots),
      // A separate key, so that an open problem of the service cannot hide the loss.
      [`data/${id}`]: this.#judgeData(service, slots),
    };
  }

  ofBackups(): Verdicts {
    const verdicts: Record<string, Verdict> = {};
    for (const found of findBackupProblems(this.#readBackups(), this.#now)) {
      // A failed backup becomes overdue, which is still the same problem.
      const code = found.code === "backup-overdue" ? "backup-failed" : found.code;
      verdicts[`${code}/${found.name}`] = toBackupProblem(found);
    }
    const cluster = findCluster(this.#view);
    const error = findRecord(this.#view, backupRecords, backupKey)?.error;
    if (error && cluster && Number.isFinite(readPolicy(backupIntervalPolicy, cluster.spec))) {
      const title = "The leader cannot save the swarm's state";
      verdicts["snapshot"] = warn("backup", swarmKey, title, explainMissedSnapshot(error));
    }
    return verdicts;
  }

  ofNodeGroups(): Verdicts {
    const verdicts: Record<string, Verdict> = {};
    for (const group of listRecords(this.#view, groupRecords).values()) {
      const { id, name } = group;
      for (const severity of ["error", "warning"] as const) {
        const [why, ...rest] = group[severity].split("; ");
        if (!why) continue;
        const finding = warn("node-group", name, `Node group ${name} needs attention`, {
          why,
          remedy: rest.join("; "),
        });
        verdicts[`node-group-${severity}/${id}`] = { ...finding, severity };
      }
    }
    return verdicts;
  }

  ofCertificates(): Verdicts {
    const verdicts: Record<string, Verdict> = {};
    const { certificates, serviceId } = describeGateway(this.#view, this.#now);
    for (const certificate of serviceId === "" ? [] : certificates) {
      const { id, name } = certificate;
      const [why] = describeProblems([certificate], this.#now);
      if (why === undefined) continue;
      const reason = { why, remedy: "see 'swarmctl gateway status'" };
      verdicts[`certificate/${id}`] = warn(
        "certificate",
        name,
        `Certificate ${name} needs attention`,
        reason,
      );
    }
    return verdicts;
  }

  #listSlots(service: Service): readonly SlotState[] {
    const { id, spec } = service;
    const [nodes, nowMs] = [this.#surroundings.nodes, this.#now];
    const tasks = this.#findTasks({ by: "service", serviceId: id });
    return [
      ...Map.groupBy(tasks, ({ nodeId, slot }) => (isGlobal(spec) ? nodeId : slot)).values(),
    ].flatMap((siblings) => toSlotState(siblings, { service, nodes, nowMs }) ?? []);
  }

  #judgeData(service: Service, slots: readonly SlotState[]): Verdict | undefined {
    for (const slot of slots) {
      const problem = findDataProblem(service, slot, {
        objects: this.#surroundings,
        nowMs: this.#now,
      });
      if (problem !== undefined) return problem;
    }
    const isRestarting = slots.some(
      ({ counts, siblings }) => counts.desired && !counts.running && siblings.some(dataLeftOn),
    );
    return isRestarting ? "undecided" : undefined;
  }

  #judgeTasks(
    service: Service,
    slots: readonly SlotState[] = this.#listSlots(service),
  ): Verdict | undefined {
    const { spec } = service;
    const objects = this.#surroundings;
    const [nodes, nowMs] = [objects.nodes, this.#now];
    const sums: Partial<Record<SlotField, number>> = {};
    for (const [field, count] of slots.flatMap(({ counts }) => Object.entries(counts)))
      sums[field as SlotField] = (sums[field as SlotField] ?? 0) + count;
    const counts = toCounts(spec, sums);
    const row = { counts, health: findHealth(service, counts, sums) };
    const troubled = slots
      .filter((slot) => slot.rank >= 0 && !slot.counts.ready)
      .sort(compareTrouble);
    const own = troubled.find((slot) => !isStranded(slot, nodes, nowMs));
    // The pause of an update is either a failed release or intended.
    const unpaused = { ...service, updateStatus: undefined };
    const problem = findServiceProblem(unpaused, {
      row,
      worst: own ?? troubled[0],
      objects,
      nowMs,
    });
    // A service has not recovered until its tasks run.
    const isStarting = row.health === "starting" || counts.starting > 0;
    if (problem === undefined) return isStarting ? "undecided" : undefined;
    const isOfLostNode =
      problem.taskId === ""
        ? (counts.desired === 0 || counts.running === 0) &&
          slots.some((slot) => isStranded(slot, nodes, nowMs))
        : own === undefined;
    return isOfLostNode ? "undecided" : problem;
  }

  /** A failed release stays open until another one has succeeded. */
  #judgeRelease(service: Service): Verdict | undefined {
    const { id, spec, updateStatus } = service;
    const hold = findHoldReason(service);
    const isPaused = isUpdatePaused(service);
    const hasFailed = isPaused
      ? hold === undefined || hold.endsWith("-failed")
      : updateStatus?.state.startsWith("ROLLBACK") && wasRolledBackAutomatically(this.#view, id);
    if (!hasFailed) return isPaused || isUpdateUnderWay(service) ? "undecided" : undefined;
    const { name } = spec.annotations;
    const tasks = this.#findTasks({ by: "service", serviceId: id });
    const title = `The update of ${name} ${isPaused ? "is paused" : "was rolled back"}`;
    return {
      kind: "release",
      name,
      severity: "error",
      title,
      reasons: explainUpdate(service, tasks, this.#now),
    };
  }

  /** A failed run stays open until another one has succeeded. */
  #judgeRuns({ id, spec }: Service): Verdict | undefined {
    const { name } = spec.annotations;
    const runs = listRuns(this.#view, id);
    const ended = runs.find(({ result }) => result !== "running" && result !== "replaced");
    const run = ended === undefined || ended.result === "succeeded" ? runs[0] : ended;
    if (run === undefined || run.result === "succeeded") return undefined;
    const job = this.#view.get("service", run.serviceId);
    // Without its marker, a run is explained even if it is not the latest.
    const annotations = { ...spec.annotations, name: run.name, labels: {} };
    const found = job && this.#judgeTasks({ ...job, spec: { ...job.spec, annotations } });
    if (run !== ended)
      return typeof found === "object"
        ? { ...found, kind: "cron", name }
        : (found ?? this.#judgeOverlap(run, name));
    const reason = {
      why: run.error || run.result,
      remedy: `run 'swarmctl job logs ${name}' to see its output`,
    };
    const reasons = typeof found === "object" ? found.reasons : [reason];
    return {
      kind: "cron",
      name,
      severity: "error",
      title: `Run ${run.name} of ${name} has failed`,
      reasons,
    };
  }

  #judgeOverlap(run: RunRecord, name: string): Verdict | undefined {
    const skippedAt = findRecord(this.#view, cronRecords, run.ownerId)?.skippedAt ?? 0;
    if (run.result !== "running" || skippedAt <= run.startedAt) return undefined;
    if (this.#now - run.startedAt < hungRunMsMin) return "undecided";
    return warn("cron", name, `Runs of ${name} are being skipped`, {
      why: `run ${run.name} has not finished`,
      remedy: `check 'swarmctl job logs ${name}'; if the run hangs, stop it with 'swarmctl service rm ${run.name}', and set --cron-timeout`,
    });
  }

  #findTasks(
    query:
      | { by: "node"; nodeId: string }
      | { by: "service"; serviceId: string }
      | { by: "task-state"; state: "PENDING" },
  ): readonly Task[] {
    const tasks = this.#view.find("task", query);
    this.visitedCount += tasks.length;
    return tasks;
  }

  #readBackups(): ReturnType<typeof readBackupRecords> {
    return readBackupRecords(backupRecordKinds.flatMap((kind) => findResources(this.#view, kind)));
  }

  get #surroundings(): Surroundings {
    if (this.#cache !== undefined) return this.#cache;
    const nodes = this.#view.find("node", { by: "all" });
    this.#cache = {
      nodes: new Map(nodes.map((node) => [node.id, node])),
      sortedNodes: nodes,
      nodesWithPortProblems: nodes.filter(hasPortProblem),
      backups: this.#readBackups(),
      autoscaling: listRecords(this.#view, autoscaleRecords),
      moves: new Map(
        [...listRecords(this.#view, moveRecords)].filter(([, { serviceId }]) =>
          this.#view.get("service", serviceId),
        ),
      ),
      findLatestRunId: () => "",
    };
    return this.#cache;
  }
}

/** Whether the slot last ran on a node that is down or cannot start tasks, whose own problem covers it. */
function isStranded(
  { siblings }: SlotState,
  nodes: ReadonlyMap<string, Node>,
  nowMs: Millis,
): boolean {
  const [last] = siblings.filter(({ nodeId }) => nodeId !== "").sort(newestFirst);
  const node = nodes.get(last?.nodeId ?? "");
  if (last === undefined || node === undefined || node.spec.availability === "DRAIN") return false;
  if (node.status.state === "DOWN" || judgeFitness(node).isDisabled) return true;
  return hasEngineError(last) && nowMs - toMs(last.status.timestamp) < engineReportMsMax;
}

function wasRolledBackAutomatically(view: ReadView, serviceId: string): boolean {
  const revisions = [...listRecords(view, revisionRecords, `${serviceId}/`).values()];
  return (
    revisions.sort((left, right) => right.number - left.number)[0]?.nextCause ===
    "automatic rollback"
  );
}

function warn(kind: Finding["kind"], name: string, title: string, reason: Reason): Finding {
  return { kind, name, severity: "warning", title, reasons: [reason] };
}
