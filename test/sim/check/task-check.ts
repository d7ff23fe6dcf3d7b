// Checks that no two tasks run in the same slot, or on the same node for a global service, unless the update order is
// start-first. A task may start only once the others have stopped, their node is down, or a minute has passed. Also
// checks that completed job tasks are not repeated.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { compareTaskStates, isTerminal } from "../../../packages/spec/src/index.ts";
import { moveMarkerOf } from "../../../packages/spec/src/local-data/index.ts";
import { fromTimestamp } from "../../../packages/swarmd/src/core/lib/time.ts";
import type { StoreEvent } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

/** How long a leader waits for a task to stop. */
const patienceMs = 60_000;
/** The same timeout in simulation time. Local clocks are skewed and run up to twice as fast. */
const patienceInTruthMs = patienceMs / 2;

interface KnownTask {
  readonly task: Task;
  /** When the task was marked for shutdown, by the leader's clock and in simulation time. */
  readonly stop?: { readonly byClockMs: number; readonly atMs: number };
}

export class TaskCheck {
  readonly #now: () => number;
  readonly #places = new Map<string, Map<string, KnownTask>>();
  readonly #lostNodes = new Set<string>();
  readonly #knownNodes = new Set<string>();
  readonly #globalIds = new Set<string>();
  readonly #startFirstIds = new Set<string>();

  /** `now` returns the simulation time, without clock skew. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Called once for each event of a new commit. */
  sawEvent(event: StoreEvent): void {
    if (event.table === "node") this.#sawNode(event);
    else if (event.table === "service") this.#sawService(event);
    else if (event.table === "task") this.#sawTask(event);
  }

  /** A shutdown can be revoked while the node is down, because its agent has not heard of it. */
  isReinstated(old: Task, task: Task): boolean {
    return old.desiredState === "SHUTDOWN" && mayRun(task) && this.#lostNodes.has(task.nodeId);
  }

  #sawNode({ kind, object }: Extract<StoreEvent, { table: "node" }>): void {
    if (kind === "remove") this.#knownNodes.delete(object.id);
    else this.#knownNodes.add(object.id);
    if (object.status.state === "DOWN") this.#lostNodes.add(object.id);
    else this.#lostNodes.delete(object.id);
  }

  #sawService({ object }: Extract<StoreEvent, { table: "service" }>): void {
    const { global, globalJob, update } = object.spec;
    if ((global ?? globalJob) !== undefined) this.#globalIds.add(object.id);
    if (update?.order === "START_FIRST") this.#startFirstIds.add(object.id);
  }

  #sawTask({ kind, object: task }: Extract<StoreEvent, { table: "task" }>): void {
    const { id, serviceId, slot, nodeId, desiredState } = task;
    const key = `${serviceId} ${this.#globalIds.has(serviceId) ? nodeId : slot}`;
    const place = this.#places.get(key) ?? new Map<string, KnownTask>();
    this.#places.set(key, place);
    const before = place.get(id);
    if (kind === "remove") {
      place.delete(id);
      if (place.size === 0) this.#places.delete(key);
      return;
    }
    const isTold = mayRun(task) && !(before !== undefined && mayRun(before.task));
    if (isTold && !isTerminal(task.status.state)) this.#expectAlone(task, key, place);
    const isStopped = compareTaskStates(desiredState, "COMPLETE") > 0;
    const stop = before?.stop ?? { byClockMs: clockOf(task), atMs: this.#now() };
    place.set(id, isStopped ? { task, stop } : { task });
  }

  #expectAlone(task: Task, key: string, place: ReadonlyMap<string, KnownTask>): void {
    for (const other of place.values()) {
      const { status, jobIteration, id } = other.task;
      if (id === task.id) continue;
      const isSameRun =
        jobIteration !== undefined && jobIteration.index === task.jobIteration?.index;
      if (isSameRun && status.state === "COMPLETE") {
        throw new Violation("one run", `task ${task.id} does again what ${id} has done at ${key}`);
      }
      if (!this.#isRunning(other.task) || this.#startFirstIds.has(task.serviceId)) continue;
      if (other.stop !== undefined && this.#isOverdue(other.stop, task)) continue;
      // A reinstated task has been running all along, and its replacement is withdrawn before it is known to run.
      const isWithdrawn = other.stop !== undefined && status.state !== "RUNNING";
      const mayOverlap = task.jobIteration === undefined && task.volumes.length === 0;
      if (task.status.state === "RUNNING" && isWithdrawn && mayOverlap) continue;
      const message = `task ${task.id} is told to run beside ${id} at ${key}`;
      throw new Violation("one task at a place", message);
    }
  }

  /** Whether the task may be running, according to the store. */
  #isRunning(task: Task): boolean {
    const { desiredState, nodeId, status } = task;
    // The new task of a move has been prepared at most. LocalDisks checks what really runs.
    const marker = moveMarkerOf(task);
    if (marker === "abandoned" || (marker === "planned" && desiredState === "READY")) return false;
    if (isTerminal(status.state) || compareTaskStates(status.state, "ASSIGNED") < 0) return false;
    return this.#knownNodes.has(nodeId) && !this.#lostNodes.has(nodeId);
  }

  #isOverdue(stop: NonNullable<KnownTask["stop"]>, task: Task): boolean {
    const isByClock = clockOf(task) - stop.byClockMs >= patienceMs;
    return isByClock || this.#now() - stop.atMs >= patienceInTruthMs;
  }
}

function mayRun({ desiredState }: Task): boolean {
  return desiredState === "RUNNING" || desiredState === "COMPLETE";
}

/** The time of the task's last write, by the leader's clock. */
function clockOf({ meta }: Task): number {
  return meta.updatedAt === undefined ? 0 : fromTimestamp(meta.updatedAt);
}
