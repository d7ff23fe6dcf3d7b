// What runs tasks: the docker, process and fake executors stand behind these two interfaces, and one
// contract suite (`testing/executor-contract.ts`) holds all of them to what is written here.
//
// Every call may come again after a crash of swarmd, so each asks for an end state instead of an act:
// what is already so is success.
import type {
  AttachNetworkRequest,
  AttachNetworkResponse,
  AwaitDrainedRequest,
  ContainerStatus,
  DetachNetworkRequest,
  EncryptionKey,
  EndpointsMessage,
  FollowEndpointsRequest,
  LogMessage,
  Node,
  NodeDescription,
  PortStatus,
  ReportDrainedRequest,
  Task,
  Timestamp,
} from "@swarmkit/proto/types";
import type { TaskFile } from "../../../core/container/task-files.ts";
import type { NetworkFacts } from "../../base/metrics/metrics.ts";
import type { ExecutorKind } from "../../base/swarmd-flags.ts";

export type { TaskFile };

/** The part of a node's description that its executor knows. */
export type ExecutorDescription = Pick<
  NodeDescription,
  "hostname" | "platform" | "resources" | "engine"
>;

/** A trace of a task on the host: a container, a process or its directory, running or not. */
export interface TaskTrace {
  readonly taskId: string;
  /** Whether anything of it runs. */
  readonly isRunning: boolean;
}

/** A trace of another node's task. */
export interface ForeignTrace extends TaskTrace {
  readonly nodeId: string;
}

/** What several nodes have in common, as the engine of a host. */
export interface SharedHost {
  /** All that tasks of other nodes have there, but for a node that is certainly at work. */
  list(): Promise<readonly ForeignTrace[]>;
  /** Stops a task that has lost its node, and removes all of it. Gone already: success. */
  remove(trace: ForeignTrace): Promise<void>;
  /** What an operator types to end a node's tasks in order; what they have written stays. */
  stopCommand(nodeId: string): string;
}

/** Which part of a task's output is wanted. */
export interface OutputOptions {
  /** One of them, or both. */
  readonly streams: readonly OutputStream[];
  /** Go on until the task has ended; wait for it if it has not been started. */
  readonly isFollowed: boolean;
  /** Of what is there already, the last lines of both streams together; Infinity is all. */
  readonly linesMax: number;
  /** Nothing older. */
  readonly since: Timestamp | undefined;
}

export type OutputStream = "LOG_STREAM_STDOUT" | "LOG_STREAM_STDERR";

/** A line with its end, or a part of a long one, and when it was written. */
export type OutputPiece = Pick<LogMessage, "timestamp" | "stream" | "data" | "attrs">;

/** A manager that tells who is in the node's overlay networks. */
export interface EndpointSource {
  followEndpoints(
    request: FollowEndpointsRequest,
    signal: AbortSignal,
  ): AsyncIterable<EndpointsMessage>;
  /** Gives a container of this node, which is no task of a service, a place on a network. */
  attachNetwork(request: AttachNetworkRequest): Promise<AttachNetworkResponse>;
  detachNetwork(request: DetachNetworkRequest): Promise<void>;
  /** This node leads no new connections to these tasks. */
  reportDrained(request: ReportDrainedRequest): Promise<void>;
  /** Resolves when no node does so for a task of this one. */
  awaitDrained(request: AwaitDrainedRequest): Promise<void>;
}

/** Overlay networks, as far as this host can carry them. */
export interface HostNetworks {
  /** For whoever watches the node. */
  readonly facts: NetworkFacts;
  /** A task of this node is new, or has another status. */
  taskChanged(task: Task): void;
  /** The node has nothing more to do with the task. */
  taskGone(taskId: string): void;
  /** Listens to this manager from now on. `keys` are the swarm's, which managers renew. */
  follow(source: EndpointSource, keys: readonly EncryptionKey[]): void;
  /** What is known goes on to count: tasks talk to each other without managers. */
  sourceLost(): void;
  /** Resolves when no node leads new connections to the task. Rejects when nobody can tell. */
  drained(taskId: string): Promise<void>;
  /** The node has left its swarm: nothing of the networks stays. */
  leave(): Promise<void>;
  /** Calls `listener` when the executor's description is another, as the host can carry networks now, or no more. */
  watch(listener: () => void): void;
}

/** Runs tasks on this host. */
export interface Executor {
  readonly kind: ExecutorKind;
  /** Undefined where tasks cannot join networks. */
  readonly networks?: HostNetworks;
  /** The unix socket of the Docker engine that runs the tasks; undefined where there is none. */
  readonly engineSocket?: string;
  /** Undefined where each node has its tasks for itself. */
  readonly shared?: SharedHost;
  /** What this host offers. Throws a retryable `ExecutorError` while the engine cannot be reached. */
  describe(): Promise<ExecutorDescription>;
  /** Told when the cluster's view of this node changes; the first call precedes any `list`. */
  configure(node: Node): Promise<void>;
  /** A handle on one task; it touches nothing until one of its calls is made. */
  controller(task: Task): Controller;
  /** All that is on the host for this node, so that leftovers of unknown tasks can be found. */
  list(): Promise<readonly TaskTrace[]>;
  /**
   * Calls `listener` whenever something may run that no call waits for, as what an operator has started. It is a hint
   * to `list` soon. An executor whose tasks nobody else can start has none to give.
   */
  watch?(listener: () => void): void;
  /** Called after swarmd has created the unix socket at `path`, so that containers that mount the old file get the new one. */
  socketCreated?(path: string): void;
  /** Removes whatever is left of a task that the agent does not know. */
  removeOrphan(taskId: string): Promise<void>;
  /**
   * What a task has written, in groups of at most about 100 KiB. Nothing is read ahead of the consumer but the
   * next group. Throws an `ExecutorError` when there is no output to be had, and ends early when the
   * signal aborts. Any number of these may run beside the task's other calls.
   */
  logs(
    task: Task,
    options: OutputOptions,
    signal: AbortSignal,
  ): AsyncIterable<readonly OutputPiece[]>;
  /** Lets go of connections and timers. Tasks keep running. */
  close(): Promise<void>;
}

/** How a task's main process ended. */
export interface TaskExit {
  /** 0 is success; 128 + signal when a signal ended it. */
  readonly exitCode: number;
  /** The executor's own words, when it has any beyond the code. */
  readonly cause?: string | undefined;
  /** The engine stopped the task when it shut down: the task has neither completed nor failed. */
  readonly isInterrupted?: boolean;
}

/**
 * One task on the executor. At most one call runs at a time; each observes its signal and then rejects
 * soon, leaving a state from which any call may follow. Failures are `ExecutorError`s.
 */
export interface Controller {
  /** Takes over a changed task (same id). */
  update(task: Task): Promise<void>;
  /**
   * Makes all ready to start, e.g. image and container, with `files` where the task finds them: never on a
   * disk, and gone once the task has ended. Exists already: success.
   */
  prepare(signal: AbortSignal, files?: readonly TaskFile[]): Promise<void>;
  /** Starts it, and waits for its health check if it has one. Runs or has ended already: success. */
  start(signal: AbortSignal): Promise<void>;
  /** Resolves when the task has ended, also when that was while swarmd was away. */
  wait(signal: AbortSignal): Promise<TaskExit>;
  /** Asks the task to stop, and kills it after its grace period. Gone or never there: success. */
  shutdown(signal: AbortSignal): Promise<void>;
  /** Kills it at once. Gone or never there: success. */
  terminate(signal: AbortSignal): Promise<void>;
  /** Shuts down, then removes all that belongs to the task. Gone already: success. */
  remove(signal: AbortSignal): Promise<void>;
  /** What to report as the task's container, once there is one. */
  containerStatus(): Promise<ContainerStatus | undefined>;
  /** Ports published on this host, once known. */
  portStatus(): Promise<PortStatus | undefined>;
  /** Lets go of timers and listeners. The task keeps running. */
  close(): void;
}

/**
 * - `unavailable`: the engine is away or busy; the same call may succeed later.
 * - `rejected`: this task cannot run here as it is specified.
 * - `failed`: the task or the engine failed for good.
 */
export type ExecutorErrorCode = "unavailable" | "rejected" | "failed";

/** Refusal or failure of an executor's call; the message is shown to users as the task's error. */
export class ExecutorError extends Error {
  override readonly name = "ExecutorError";
  readonly code: ExecutorErrorCode;

  constructor(code: ExecutorErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }

  /** True when repeating the call may help. */
  get retryable(): boolean {
    return this.code === "unavailable";
  }
}

/** From `wait`: the task is still running. The agent takes it out of load balancing, and then calls `shutdown`. */
export class UnhealthyError extends ExecutorError {
  constructor(message: string) {
    super("failed", message);
  }
}
