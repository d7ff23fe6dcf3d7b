// Asks the nodes who has files at the open paths of the tasks that wait for a node. Reads tasks and nodes, and writes surveys.
// Also has the hosts that a directory has left report at once, because the answer tells them where it has gone.

import type { Node, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  awaitsPaths,
  listDirectories,
  listMeantExports,
  listOpenPaths,
  type PathSurvey,
  surveyRecords,
  toSurveyKey,
} from "@swarmkit/spec/data-model";
import { isOnOwnDisk } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { hasFeature } from "@swarmkit/spec/policies";
import { earliest, type Millis } from "../lib/time.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";
import { listLeftNodes, readMovedDirectory } from "./departures.ts";

/** A task that waits continues this soon after the user has copied or removed files. */
const repeatMs: Millis = 10_000;

export interface SurveyJob {
  /** Undefined if the nodes only have to report. */
  readonly survey?: PathSurvey;
  readonly nodes: readonly Node[];
}

/** By node ID. Omits the nodes that have not answered. */
export type SurveyAnswers = ReadonlyMap<string, VolumeInspection>;

export interface SurveyResult {
  readonly answers: SurveyAnswers;
  /** The nodes that have reported a dead mount instead of an answer. */
  readonly unreadableIds: readonly string[];
}

export class PathSurveyor implements JobPlanner<SurveyJob, SurveyResult> {
  /** The unassigned tasks that have a host path. */
  readonly #taskIds = new Set<string>();
  /** By the key of each survey that tasks need, when to ask again. Undefined while the nodes are being asked. */
  readonly #dueAt = new Map<string, Millis | undefined>();

  concerns(event: StoreEvent): boolean {
    if (event.table === "task")
      return this.#taskIds.has(event.object.id) || awaitsNode(event.object);
    if (event.table === "service" && event.kind === "remove") return true;
    if (readMovedDirectory(event) !== undefined) return true;
    return (
      this.#taskIds.size > 0 && ["cluster", "node", "resource", "service"].includes(event.table)
    );
  }

  start(world: JobWorld): readonly SurveyJob[] {
    const { store } = world;
    for (const { id } of store.find("task", { by: "all" }).filter(awaitsNode))
      this.#taskIds.add(id);
    for (const [key, it] of listRecords(store, surveyRecords))
      if (it.isCurrent) this.#dueAt.set(key, 0);
    return this.tick(world);
  }

  handle({ events }: Commit, world: JobWorld): readonly SurveyJob[] {
    for (const event of events)
      if (event.table === "task" && awaitsNode(event.object)) this.#taskIds.add(event.object.id);
    if (events.some(({ kind, table }) => table === "service" && kind === "remove"))
      removeUnused(world.store);
    const moved = events.flatMap((it) => readMovedDirectory(it) ?? []);
    const nodes = listLeftNodes(world.store, moved).filter(canAnswer);
    return [...this.tick(world), ...(nodes.length > 0 ? [{ nodes }] : [])];
  }

  tick({ now, store }: JobWorld): readonly SurveyJob[] {
    const needed = this.#listNeeded(store);
    for (const [key, dueAt] of this.#dueAt) {
      if (needed.has(key) || dueAt === undefined) continue;
      this.#dueAt.delete(key);
      store.update((tx) =>
        changeRecord(tx, surveyRecords, key, { isCurrent: false, chosenId: "", unreadable: [] }),
      );
    }
    return [...needed].flatMap(([key, job]) => {
      const dueAt = this.#dueAt.get(key);
      const isWaiting = dueAt === undefined || (dueAt > now && job.survey?.isCurrent);
      if (this.#dueAt.has(key) && isWaiting) return [];
      this.#dueAt.set(key, undefined);
      return job;
    });
  }

  finished({ survey }: SurveyJob, result: SurveyResult, world: JobWorld): readonly SurveyJob[] {
    if (survey === undefined) return [];
    const { now, store } = world;
    const key = toSurveyKey(survey);
    const old = findRecord(store, surveyRecords, key) ?? survey;
    const found = { ...mergeResult(store, old, result), isCurrent: true };
    store.update((tx) => putRecord(tx, surveyRecords, key, { ...old, ...found }));
    this.#dueAt.set(key, now + repeatMs);
    return this.tick(world);
  }

  nextDeadline(): Millis | undefined {
    return earliest([...this.#dueAt.values()]);
  }

  #listNeeded(store: Batch): ReadonlyMap<string, SurveyJob> {
    const jobs = new Map<string, SurveyJob>();
    for (const id of this.#taskIds) {
      const task = store.get("task", id);
      if (task === undefined || !awaitsNode(task)) this.#taskIds.delete(id);
      else
        for (const { nodes, survey } of listOpenPaths(store, task))
          jobs.set(toSurveyKey(survey), { survey, nodes: nodes.filter(canAnswer) });
    }
    return jobs;
  }
}

/** The repair of a dead mount begins with `umount`, so the bare mount point that its node then shows is no answer. */
function mergeResult(
  store: Batch,
  old: PathSurvey,
  { answers, unreadableIds }: SurveyResult,
): Pick<PathSurvey, Answer | "exportCount" | "unreadable"> {
  const isUnrepaired = (id: string): boolean => {
    const [node, answer] = [store.get("node", id), answers.get(id)];
    if (node === undefined || answer === undefined) return node !== undefined;
    return classify(answer) === "empty" && node.spec.availability !== "DRAIN";
  };
  const unreadable = [...new Set([...old.unreadable, ...unreadableIds])]
    .filter(isUnrepaired)
    .sort();
  const valid = new Map([...answers].filter(([id]) => !unreadable.includes(id)));
  const empty = old.empty.filter((id) => !unreadable.includes(id));
  return { ...mergeAnswers(store, { ...old, empty }, valid), unreadable };
}

function mergeAnswers(
  store: Batch,
  old: PathSurvey,
  answers: SurveyAnswers,
): Pick<PathSurvey, Answer | "exportCount"> {
  const all = [...answers.values()];
  const exports = listMeantExports(store, old, all);
  const judge = (it: VolumeInspection): Answer =>
    it.exportPath && !exports.includes(it.exportPath) ? "empty" : classify(it);
  const shared = all.filter((it) => judge(it) === "shared");
  const filledIds = new Set(
    listDirectories(store, old.path)
      .filter(isOnOwnDisk)
      .map(({ nodeId }) => nodeId),
  );
  // The silence of one export's nodes is no choice of the other export.
  const isContested =
    old.isCurrent &&
    old.exportCount > 1 &&
    old.shared.some((id) => store.get("node", id) && !answers.has(id));
  const stands = (id: string, kind: Answer): boolean => {
    // A removed node's files are remembered until another node has some.
    if (!store.get("node", id))
      return kind === "local" && all.every((it) => classify(it) === "empty");
    // A task may have written there since.
    if (kind === "empty" && filledIds.has(id)) return false;
    // A node whose share has died cannot answer, and would reject the task again and again.
    return !answers.has(id) && (kind !== "shared" || shared.length === 0 || isContested);
  };
  const list = (kind: Answer): readonly string[] =>
    [
      ...old[kind].filter((id) => stands(id, kind)),
      ...[...answers].flatMap(([id, it]) => (judge(it) === kind ? id : [])),
    ].sort();
  const { size } = new Set(
    shared.flatMap((it) => (it.hasFiles ? (it.exportPath ?? exports[0] ?? "") : [])),
  );
  const exportCount = isContested ? old.exportCount : size;
  return { local: list("local"), shared: list("shared"), empty: list("empty"), exportCount };
}

type Answer = "local" | "shared" | "empty";

/** A release that does not tell shares apart counts as having its own files. */
export function classify({ hasFiles, isBare, isLocal }: VolumeInspection): Answer {
  if (isLocal === false) return "shared";
  return hasFiles && !isBare ? "local" : "empty";
}

function awaitsNode(task: Task): boolean {
  return isWanted(task) && awaitsPaths(task);
}

export function canAnswer(node: Node): boolean {
  return node.status.state !== "DOWN" && hasFeature(node, "host-paths");
}

function removeUnused(store: Batch): void {
  for (const [key, { service }] of listRecords(store, surveyRecords))
    if (store.find("service", { by: "name", name: service }).length === 0)
      store.update((tx) => removeRecord(tx, surveyRecords, key));
}
