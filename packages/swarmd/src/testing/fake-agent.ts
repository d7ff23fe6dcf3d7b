// A simulated agent for testing the whole leader. It follows its assignments stream, advances task states and reports
// them through the dispatcher core, without running any processes.
import type {
  AssignmentsMessage,
  NodeDescription,
  Task,
  TaskState,
  UpdateTaskStatusRequestTaskStatusUpdate,
} from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import type { Prng } from "../core/lib/prng.ts";
import { type Millis, toTimestamp } from "../core/lib/time.ts";
import { startingMessage } from "../core/model/start-failure.ts";

/** Controls how a node's containers behave. */
export interface AgentConduct {
  /** The probability, from 0 to 1, that a task fails at each step. */
  failureShare: number;
  /** Whether tasks ignore shutdown requests. */
  isStubborn: boolean;
  /** Names of the services whose tasks start but never become healthy. */
  ailing: ReadonlySet<string>;
}

interface HeldTask {
  task: Task;
  state: TaskState;
  err?: string;
  /** A real agent names the container, which tells the leader that the task may have run. */
  hasContainer?: boolean;
  /** Whether `enter` has yet to answer. */
  isEntering?: boolean;
  /** Whether the leader has acknowledged this state. */
  isReported: boolean;
}

const path: readonly TaskState[] = ["ASSIGNED", "ACCEPTED", "PREPARING", "READY", "STARTING"];

export class FakeAgent {
  /** Whether a job's task fails instead of completing. */
  isJobBroken: (task: Task) => boolean = () => false;
  /** Whether a job's task keeps running until it is stopped. The others exit at once. */
  isJobRunning: (task: Task) => boolean = () => false;
  /** Called before a task enters a state. Returning an error makes the task fail instead. The task waits for a promise. */
  enter: (task: Task, state: TaskState) => string | undefined | Promise<string | undefined> = () =>
    undefined;
  /** Whether a started task stays STARTING for now. */
  isProving: (task: Task) => boolean = () => false;
  /** The status message of a running task. */
  describeStart: (task: Task) => string = () => "";
  /** Returns why a running task does not obey a request to stop yet, which becomes its error. */
  refuseStop: (task: Task) => string | undefined = () => undefined;
  /** Called before each attempt to register, which waits for a promise. */
  beforeSession: () => Promise<void> | undefined = () => undefined;
  /** Whether a promise of `enter` or `beforeSession` has resolved since the swarm last settled. */
  hasNews = false;
  /** Whether the status of a running task names its container, which a command needs to run in it. */
  namesContainers = false;
  /** If undefined, the node keeps its stored description when it registers. */
  description: NodeDescription | undefined;
  readonly nodeId: string;
  readonly conduct: AgentConduct = {
    failureShare: 0,
    isStubborn: false,
    ailing: new Set(),
  };
  /** Whether the agent is partitioned from the leader. */
  isCutOff = false;
  /** Whether the host has lost power since its session began, so that nobody reads its streams. */
  hasDeadSession = false;
  sessionId = "";
  sessionStream: number | undefined;
  assignmentsStream: number | undefined;
  /** The time of the next heartbeat or connection attempt. */
  actAt: Millis = 0;
  readonly #tasks = new Map<string, HeldTask>();
  #version = "";

  constructor(nodeId: string) {
    this.nodeId = nodeId;
  }

  /** The assigned tasks and their states. */
  get tasks(): ReadonlyMap<string, { readonly task: Task; readonly state: TaskState }> {
    return this.#tasks;
  }

  /** Applies an assignments message. Throws if the message is out of sequence. */
  take(message: AssignmentsMessage): void {
    if (message.type === "COMPLETE") this.#keepOnly(message);
    else if (message.appliesTo !== this.#version) throw new Error("an increment is missing");
    this.#version = message.resultsIn;
    for (const { action, assignment } of message.changes) {
      const task = assignment?.task;
      if (task === undefined) continue;
      if (action === "REMOVE") this.#tasks.delete(task.id);
      else this.#put(task);
    }
  }

  /** Marks every status as unreported, as needed for a new session. */
  forgetReports(): void {
    for (const held of this.#tasks.values()) held.isReported = false;
  }

  /** Advances one random task to its next state. */
  step(prng: Prng): void {
    const movable = [...this.#tasks.values()].filter(
      (held) => this.#nextState(held, 1) !== undefined,
    );
    const held = movable[Math.floor(prng() * movable.length)];
    if (held !== undefined) this.#move(held, prng());
  }

  /** Advances every task to its next state. */
  stepAll(prng: Prng): void {
    for (const held of this.#tasks.values()) this.#move(held, prng());
  }

  /** Simulates the exit of a task's process. */
  exit(taskId: string, state: "COMPLETE" | "FAILED"): void {
    const held = this.#tasks.get(taskId);
    if (held === undefined || isTerminal(held.state)) return;
    held.state = state;
    held.isReported = false;
  }

  /** Gives a task an error that does not end it. */
  setError(taskId: string, err: string): void {
    const held = this.#tasks.get(taskId);
    if (held !== undefined) Object.assign(held, { err, isReported: false });
  }

  /** Simulates a host reboot, which fails all unfinished tasks. */
  loseAll(err = ""): void {
    for (const held of this.#tasks.values()) {
      if (isTerminal(held.state)) continue;
      held.err = err;
      held.state = "FAILED";
      held.isReported = false;
    }
  }

  /** Returns the status updates that have not been reported yet. */
  reports(now: Millis): readonly UpdateTaskStatusRequestTaskStatusUpdate[] {
    return [...this.#tasks]
      .filter(([, held]) => !held.isReported)
      .map(([taskId, { task, state, err = "", hasContainer }]) => ({
        taskId,
        status: {
          state,
          timestamp: toTimestamp(now),
          message:
            err !== "" ? startingMessage : state === "RUNNING" ? this.describeStart(task) : "",
          err,
          appliedBy: "",
          ...(hasContainer === true &&
            (state === "SHUTDOWN" || this.namesContainers) && {
              container: { containerId: taskId, pid: 0, exitCode: 0 },
            }),
        },
      }));
  }

  markReported(): void {
    for (const held of this.#tasks.values()) held.isReported = true;
  }

  #keepOnly(message: AssignmentsMessage): void {
    const listed = new Set(message.changes.map(({ assignment }) => assignment?.task?.id));
    for (const taskId of this.#tasks.keys()) if (!listed.has(taskId)) this.#tasks.delete(taskId);
  }

  #put(task: Task): void {
    const held = this.#tasks.get(task.id);
    if (held === undefined) {
      // A restored store can have a task whose container was removed long ago.
      const isGone = ["READY", "STARTING", "RUNNING"].includes(task.status.state);
      const state = isGone ? "FAILED" : task.status.state;
      this.#tasks.set(task.id, { task, state, isReported: !isGone });
    } else held.task = task;
  }

  #move(held: HeldTask, chance: number): void {
    const next = this.#nextState(held, chance);
    if (next === undefined) return;
    if (next === "SHUTDOWN" && held.state === "RUNNING") {
      const err = this.refuseStop(held.task);
      if (err !== held.err) Object.assign(held, { err, isReported: false });
      if (err !== undefined) return;
    }
    const answer = this.enter(held.task, next);
    if (answer instanceof Promise) void this.#finishLater(held, next, answer);
    else this.#finish(held, next, answer);
  }

  async #finishLater(
    held: HeldTask,
    next: TaskState,
    answer: Promise<string | undefined>,
  ): Promise<void> {
    held.isEntering = true;
    const err = await answer;
    held.isEntering = false;
    this.hasNews = true;
    if (!isTerminal(held.state)) this.#finish(held, next, err);
  }

  #finish(held: HeldTask, next: TaskState, err: string | undefined): void {
    const failure = next === "RUNNING" ? "FAILED" : "REJECTED";
    Object.assign(held, err === undefined ? { state: next } : { state: failure, err });
    held.hasContainer ||= held.state === "RUNNING";
    held.isReported = false;
  }

  #nextState({ task, state, isEntering }: HeldTask, chance: number): TaskState | undefined {
    if (isEntering || isTerminal(state)) return undefined;
    if (compareTaskStates(task.desiredState, "COMPLETE") > 0) {
      return this.conduct.isStubborn ? undefined : "SHUTDOWN";
    }
    if (chance < this.conduct.failureShare) {
      return compareTaskStates(state, "STARTING") < 0 ? "REJECTED" : "FAILED";
    }
    if (state === "READY" && compareTaskStates(task.desiredState, "RUNNING") < 0) return undefined;
    if (state === "STARTING" && this.conduct.ailing.has(task.serviceAnnotations.name)) {
      return undefined;
    }
    if (state === "STARTING" && this.isProving(task)) return undefined;
    if (state === "RUNNING" && (!task.jobIteration || this.isJobRunning(task))) return undefined;
    if (state === "RUNNING") return this.isJobBroken(task) ? "FAILED" : "COMPLETE";
    return path[path.indexOf(state) + 1] ?? "RUNNING";
  }
}
