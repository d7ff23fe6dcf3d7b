import type {
  Assignment,
  AssignmentChange,
  AssignmentChangeAssignmentAction,
  AssignmentsMessage,
  Task,
} from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { listLoans } from "@swarmkit/spec/loans";
import { guardDirectories } from "../local-data/directories.ts";
import { claimMounts } from "../local-data/mount-claims.ts";
import { expandKnownPaths } from "../local-data/templated-paths.ts";
import { isUnsupportedPod } from "../model/unsupported-pod.ts";
import { hasMounts } from "../model/volume-sources.ts";
import type { ReadView } from "../store/types.ts";
import { Dependencies, referencesOf, secretsOf } from "./dependencies.ts";
import { DriverSecrets } from "./driver-secrets.ts";
import { withLentDirectories } from "./lent-directories.ts";
import { removedTask } from "./removed-objects.ts";
import { applyIdentity } from "./task-identity.ts";
import { isAssigned, isWorthSending } from "./task-updates.ts";
import { VolumeAssignments } from "./volume-assignments.ts";

/**
 * Tracks what has been sent on one assignments stream and what is still pending. Changes are recorded by ID and looked
 * up at send time, so a task that changes twice is sent once, in its latest state.
 *
 * Within a message, dependencies come before the tasks that use them, and removals are in the reverse order. Changes of
 * the same kind are sorted by ID.
 */
export class AssignmentSet {
  readonly #nodeId: string;
  readonly #sent = new Map<string, Task>();
  /** Holds tasks back until the secret drivers have returned their secrets. */
  readonly drivers: DriverSecrets = new DriverSecrets();
  readonly #dependencies = new Dependencies(this.drivers);
  readonly #noted = new Set<string>();
  readonly #volumes: VolumeAssignments;
  #messageCount = 0;

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
    this.#volumes = new VolumeAssignments(nodeId, this.#dependencies);
  }

  /** The number of tasks and volumes that have changed since the last message. */
  get notedCount(): number {
    return this.#noted.size + this.#volumes.notedCount;
  }

  /**
   * Returns the next message: first a complete set, then increments. Returns undefined if there are no effective
   * changes, or if the message must wait for a secret driver.
   */
  toMessage(view: ReadView): AssignmentsMessage | undefined {
    const isFirst = this.#messageCount === 0;
    if (isFirst) this.#noteAll(view);
    // The first message must wait for all tasks, because the agent stops any task that it omits.
    if (!this.#holdBack(view) && isFirst) return undefined;
    const changes = this.#takeChanges(view);
    if (changes.length === 0 && !isFirst) return undefined;
    const appliesTo = isFirst ? "" : String(this.#messageCount);
    this.#messageCount += 1;
    const type = isFirst ? "COMPLETE" : "INCREMENTAL";
    return { type, appliesTo, resultsIn: String(this.#messageCount), changes };
  }

  /** Records a change to one of this node's tasks. */
  note(task: Task): void {
    if (this.#needsSending(task)) this.#noted.add(task.id);
  }

  noteRemoved(taskId: string): void {
    this.drivers.forget(taskId);
    if (this.#sent.has(taskId)) this.#noted.add(taskId);
  }

  /** Records a change to a volume that is, will be or was published to the node. */
  noteVolume(volumeId: string): void {
    this.#volumes.note(volumeId);
  }

  #noteAll(view: ReadView): void {
    for (const task of view.find("task", { by: "node", nodeId: this.#nodeId })) this.note(task);
    for (const { id } of view.find("volume", { by: "all" })) this.noteVolume(id);
  }

  /** Defers new tasks that are still waiting for a secret driver. Returns true if none was deferred. */
  #holdBack(view: ReadView): boolean {
    let areAllReady = true;
    for (const id of this.#noted) {
      const task = this.#sent.has(id) ? undefined : view.get("task", id);
      if (task === undefined || this.drivers.isReady(task, secretsOf(task, view))) continue;
      this.#noted.delete(id);
      areAllReady = false;
    }
    return areAllReady;
  }

  #needsSending(task: Task): boolean {
    if (!isAssigned(task)) return false;
    const sent = this.#sent.get(task.id);
    if (sent === undefined) return true;
    return isWorthSending(sent, task) || this.#mayRelease(task);
  }

  #mayRelease(task: Task): boolean {
    return isTerminal(task.status.state) && this.#dependencies.has(task.id);
  }

  #takeChanges(view: ReadView): readonly AssignmentChange[] {
    const needed: Assignment[] = [];
    const updated: Assignment[] = [];
    const removed: Assignment[] = [];
    const released: Assignment[] = [];
    const node = view.get("node", this.#nodeId);
    const loans = listLoans(view);
    const tasks = [...this.#noted].sort().map((id) => {
      const task = view.get("task", id);
      return { id, task: task && isUnsupportedPod(task, node) ? undefined : task };
    });
    this.#noted.clear();
    // Acquire dependencies before releasing any, so that one that moves between tasks is not removed.
    for (const { task } of tasks) {
      if (task === undefined) continue;
      const sent = this.#sent.get(task.id);
      if (sent !== undefined && !isWorthSending(sent, task)) continue;
      this.#sent.set(task.id, task);
      const claimed = withLentDirectories(view, loans, withClaims(view, task), node);
      updated.push({ task: applyIdentity(view, claimed, node) });
      const isFirst = sent === undefined && !isTerminal(task.status.state);
      if (isFirst) needed.push(...this.#dependencies.take(task.id, referencesOf(task), view));
      this.drivers.forget(task.id);
    }
    const volumes = this.#volumes.takeChanges(view);
    for (const { id, task } of tasks) {
      if (task === undefined && this.#sent.delete(id)) removed.push({ task: removedTask(id) });
      const isOver = task === undefined || this.#mayRelease(task);
      if (isOver) released.push(...this.#dependencies.release(id));
    }
    return [
      ...needed.map((assignment) => toChange("UPDATE", assignment)),
      ...volumes.given.map((assignment) => toChange("UPDATE", assignment)),
      ...updated.map((assignment) => toChange("UPDATE", assignment)),
      ...removed.map((assignment) => toChange("REMOVE", assignment)),
      ...volumes.withdrawn.map((assignment) => toChange("REMOVE", assignment)),
      ...released.map((assignment) => toChange("REMOVE", assignment)),
    ];
  }
}

function withClaims(view: ReadView, task: Task): Task {
  if (!hasMounts(task)) return task;
  return claimMounts(view, guardDirectories(view, expandKnownPaths(view, task)));
}

function toChange(
  action: AssignmentChangeAssignmentAction,
  assignment: Assignment,
): AssignmentChange {
  return { action, assignment };
}
