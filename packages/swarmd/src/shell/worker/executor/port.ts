// The interfaces for running tasks. The docker, process and fake executors implement them, and one contract suite
// (`testing/executor-contract.ts`) tests all three.
//
// Any call can be repeated after a swarmd crash, so all calls are idempotent: if the desired state already holds, the
// call succeeds.

import type { Socket } from "node:net";
import type {
  AttachNetworkRequest,
  AttachNetworkResponse,
  AwaitDrainedRequest,
  ContainerStatus,
  DetachNetworkRequest,
  EncryptionKey,
  EndpointsMessage,
  FetchBlobRequest,
  FollowEndpointsRequest,
  FollowGatewayRequest,
  GatewayMessage,
  LogLimits,
  LogSource,
  Node,
  NodeDescription,
  PortStatus,
  PulledImage,
  ReportContainerNamesRequest,
  ReportDrainedRequest,
  Task,
  Timestamp,
} from "@swarmkit/proto/types";
import type { HostFault } from "@swarmkit/spec/fitness";
import type { ProjectResult } from "@swarmkit/spec/local-data-operations";
import type { TaskFile } from "../../../core/container/task-files.ts";
import type { PullOutcome, PullRequest } from "../../../core/model/pull-request.ts";
import type { UsageCounters } from "../../../core/usage/usage.ts";
import type { NetworkFacts } from "../../base/metrics/metrics.ts";
import type { Revision } from "../../base/revision-cache.ts";
import type { ExecutorKind } from "../../base/swarmd-flags.ts";
import type { LogEntry, LogRecords } from "../../log-search/records.ts";
import type { KeepFiles, NameKeeper, VolumeEngine, VolumeKeeper } from "./volume-engine.ts";

export type { TaskFile };

/** The part of the node description that the executor provides. */
export type ExecutorDescription = Pick<
  NodeDescription,
  "hostname" | "platform" | "resources" | "engine"
>;

/** Evidence of a task on the host, running or not: a container, a process or its directory. */
export interface TaskTrace {
  readonly taskId: string;
  /** Whether any part of the task is running. */
  readonly isRunning: boolean;
}

/** Evidence of another node's task. */
export interface ForeignTrace extends TaskTrace {
  readonly nodeId: string;
}

/** A resource that several nodes share, such as a host's Docker Engine. */
export interface SharedHost {
  /** Lists the tasks of other nodes, except those of a node that is known to be active. */
  list(): Promise<readonly ForeignTrace[]>;
  /** Stops and removes an orphaned task. Succeeds if it is already gone. */
  remove(trace: ForeignTrace): Promise<void>;
  /** Returns the command with which an operator can stop a node's tasks gracefully, without deleting their data. */
  stopCommand(nodeId: string): string;
}

/** Selects part of a task's logs. */
export interface OutputOptions {
  /** stdout, stderr or both. */
  readonly streams: readonly OutputStream[];
  /** Follow the logs until the task exits, waiting for it to start if necessary. */
  readonly isFollowed: boolean;
  /** The number of existing lines to return from the end, counted across both streams. Infinity means all. */
  readonly linesMax: number;
  /** Omit entries older than this. */
  readonly since: Timestamp | undefined;
  /** The container of a pod. The main one by default. */
  readonly container?: string;
  /** Aborts when the task has terminated, so that a container that has not started never will. */
  readonly terminated?: AbortSignal;
}

export type OutputStream = "LOG_STREAM_STDOUT" | "LOG_STREAM_STDERR";

/** A timestamped log entry: a line including its newline, or part of a long line. */
export type OutputPiece = LogEntry;

export const wholeLog: OutputOptions = {
  streams: ["LOG_STREAM_STDOUT", "LOG_STREAM_STDERR"],
  isFollowed: false,
  linesMax: Infinity,
  since: undefined,
};

/** Keeps the logs of removed tasks. */
export interface LogKeeper {
  readonly limits: LogLimits;
  /** Saves a stopped task's log. Rejects only if it is canceled, because a lost log must not block the removal. */
  save(
    source: LogSource,
    read: (signal: AbortSignal) => LogRecords,
    signal?: AbortSignal,
  ): Promise<void>;
}

/** The manager RPCs that overlay networks use. Managers that lack one of them return `unimplemented`. */
export interface EndpointSource {
  /** Streams the endpoints of the node's overlay networks. */
  followEndpoints(
    request: FollowEndpointsRequest,
    signal: AbortSignal,
  ): AsyncIterable<EndpointsMessage>;
  /** Streams the configuration of the gateway's proxy. */
  followGateway(request: FollowGatewayRequest, signal: AbortSignal): AsyncIterable<GatewayMessage>;
  /** Allocates an endpoint for a standalone container on this node. */
  attachNetwork(request: AttachNetworkRequest): Promise<AttachNetworkResponse>;
  detachNetwork(request: DetachNetworkRequest): Promise<unknown>;
  /** Publishes the DNS names of a container that was created through the Docker API. */
  reportContainerNames(request: ReportContainerNamesRequest): Promise<unknown>;
  /** Reports that this node no longer routes new connections to these tasks. */
  reportDrained(request: ReportDrainedRequest): Promise<unknown>;
  /** Resolves when no node routes new connections to a local task. */
  awaitDrained(request: AwaitDrainedRequest): Promise<unknown>;
}

/** This host's overlay networks. */
export interface HostNetworks {
  /** Counters for monitoring. */
  readonly facts: NetworkFacts;
  /** Whether the kernel has the routing mesh, possibly from an earlier swarmd. Undefined until that is known. */
  readonly isRouting?: boolean | undefined;
  /** The number of nodes that this one probes, if none has answered for a second. Otherwise 0. */
  readonly silentNodes?: number;
  /** The data path address, if this node shares an unencrypted network with another. */
  readonly plaintextAddress?: string | undefined;
  /** Resolves when the DNS queries that waited for this swarmd have been released, or after a few seconds. */
  namesResumed?(): Promise<void>;
  /** Called when a task is added to this node or its status changes. */
  taskChanged(task: Task): void;
  /** Called when a task has been removed from this node. */
  taskGone(taskId: string): void;
  /** Starts receiving updates from this manager. `keys` are the swarm's network keys, which managers rotate. */
  follow(source: EndpointSource, keys: readonly EncryptionKey[]): void;
  /** Called when the manager is lost. The last known state stays in effect, so tasks can still communicate. */
  sourceLost(): void;
  /** Resolves when no node routes new connections to the task. Rejects if that cannot be confirmed. */
  drained(taskId: string): Promise<void>;
  /** Removes all networks after the node has left the swarm. */
  leave(): Promise<void>;
  /** Calls `listener` when the node description changes, for example when overlay networks become available. */
  watch(listener: () => void): void;
}

/** Downloads a blob of a pushed image from the managers. Throws a `RefusalError`. */
export type FetchBlob = (
  request: FetchBlobRequest,
  signal: AbortSignal,
) => AsyncIterable<Uint8Array>;

/** Returns the IDs of the images that the leader lets this node remove. Rejects if it does not answer. */
export type JudgeImages = (images: readonly PulledImage[]) => Promise<readonly string[]>;

/** How far the engine is with the layers that it lacks. swarmctl reads these fields. */
export interface PullProgress {
  readonly layers: number;
  readonly completeLayers: number;
  /** The compressed bytes that have been downloaded. */
  readonly bytes: number;
  /** 0 until the size of every layer is known. */
  readonly totalBytes: number;
}

/** The resource usage of running tasks. */
export interface TaskReadings {
  /** By task ID, or `TASK/NAME` for a sidecar. A task that has just exited is missing. */
  readonly counters: ReadonlyMap<string, UsageCounters>;
  /** Why other tasks are missing. Users see it after the node's name. */
  readonly problem?: string | undefined;
}

/**
 * Opens a TCP connection to a port inside a task's container. Returns the reason if the port cannot be reached, and
 * throws if the container is not serving, in which case its replacement may be. `hosts` are the addresses to try from
 * there, by default the container's own.
 */
export type TaskPorts = (
  container: string,
  port: number,
  signal: AbortSignal,
  hosts?: readonly string[],
) => Promise<Socket | string>;

/** Hands the Compose projects of this host over to the stacks of the same names. Every operation is idempotent. */
export interface ProjectHost {
  /** Lists the files that the containers have outside their mounts. */
  files(project: string): Promise<ProjectResult>;
  /** Fetches an image that the stack needs, while the project is still running. */
  pull(image: string, registryAuth: string): Promise<void>;
  /** Stops the project and frees its networks, in a way that `resume` can undo. */
  suspend(project: string): Promise<void>;
  renew(project: string): Promise<void>;
  resume(project: string): Promise<void>;
  /** Removes the project's containers, keeps their volumes and their own files, and reserves their names. Warns of what has failed. */
  remove(project: string): Promise<ProjectResult>;
  /** Frees the names of a removed stack now, instead of after the node's next report. */
  release(project: string): Promise<void>;
}

/** Runs tasks on this host. */
export interface Executor {
  /** Called before the first task, if the executor can run pushed images. */
  connectImages?(fetchBlob: FetchBlob): void;
  /** Called before the first task. From then on, pulled images are recorded in the file, and removed if the disk fills. */
  collectImages?(ledgerPath: string, judge: JudgeImages): Promise<void>;
  /** Pulls an image that a task will probably need, unless that would hold up a task or fill the disk. Never rejects. */
  pullAhead?(request: PullRequest, signal: AbortSignal): Promise<PullOutcome>;
  /** Returns the progress of the pull that the task is waiting for, if any. */
  findPull?(taskName: string): PullProgress | undefined;
  /** Called before the first task. From then on, a task's log is saved before it is removed. */
  keepLogs?(keeper: LogKeeper): void;
  /** Called once. The directory records the suspended projects. */
  openProjects?(directory: string, keepFiles: KeepFiles): Promise<ProjectHost>;
  readonly kind: ExecutorKind;
  /** Undefined where tasks cannot join networks. */
  readonly networks?: HostNetworks;
  /** The Unix socket of the Docker Engine that runs the tasks, if any. */
  readonly engineSocket?: string;
  /** Undefined if tasks have no containers. */
  readonly connectToTask?: TaskPorts;
  /** Undefined if tasks have no local volumes. */
  readonly volumeEngine?: VolumeEngine;
  readonly volumeKeeper?: VolumeKeeper;
  readonly nameKeeper?: NameKeeper;
  /** The directories that hold the images and volumes. Empty until the host has been described. */
  readonly dataDirectories?: readonly string[];
  /** Undefined if the executor shares nothing with other nodes. */
  readonly shared?: SharedHost;
  /** The engine's current faults, without debouncing. */
  readonly faults?: readonly HostFault[];
  /** Starts to look for `faults`, and calls `listener` when they change. */
  watchFaults?(listener: () => void): void;
  /** Describes this host. Throws a retryable `ExecutorError` while the engine is unreachable. */
  describe(): Promise<ExecutorDescription>;
  /** Called when the node object changes. The first call precedes any call to `list` without an ID. */
  configure(node: Node): Promise<void>;
  /** Returns a controller for one task. Creating it has no side effects. */
  controller(task: Task): Controller;
  /** Lists this node's tasks on the host, so that orphaned tasks can be found. */
  list(nodeId?: string): Promise<readonly TaskTrace[]>;
  /**
   * Calls `listener` when an untracked task may be running, such as a container that an operator started. The agent
   * should then call `list`. Executors whose tasks cannot be started externally omit this method.
   */
  watch?(listener: () => void): void;
  /** Calls `listener` when a volume is created, mounted, unmounted or removed, and without a name if events were lost. */
  watchVolumes?(listener: (name: string | undefined) => void): void;
  /** Changes with every event of the engine's tasks, networks, volumes and plugins. */
  readonly engineRevision?: Revision;
  /** Calls `listener` after a change that managers should learn of before the next periodic `describe`. */
  watchDescription?(listener: () => void): void;
  /** Called after swarmd has created the unix socket at `path`, so that containers that mount the old file get the new one. */
  socketCreated?(path: string): void;
  /** Called when the engine has accepted a proxied request to attach to the container of this name. */
  attached?(name: string): void;
  /** Removes an orphaned task, which the agent does not know. */
  removeOrphan(taskId: string): Promise<void>;
  /**
   * Streams a task's logs in batches of up to about 100 KiB, reading at most one batch ahead. Throws an `ExecutorError`
   * if the logs are unavailable, and ends early when the signal aborts. Any number of streams can run concurrently with
   * the task's other calls.
   */
  logs(
    task: Task,
    options: OutputOptions,
    signal: AbortSignal,
  ): AsyncIterable<readonly OutputPiece[]>;
  /** A faster form of `logs` for searches, which may return more than `options` selects. */
  logRecords?(task: Task, options: OutputOptions, signal: AbortSignal): LogRecords;
  /** Reads the usage of all running tasks. Costly sources are read only if someone is watching. */
  readUsage?(tasks: readonly Task[], isWatched: boolean): Promise<TaskReadings>;
  /** Releases connections and timers. Tasks keep running. */
  close(): Promise<void>;
}

/** How a task's main process exited. */
export interface TaskExit {
  /** 0 means success. A process killed by a signal has 128 plus the signal number. */
  readonly exitCode: number;
  /** Further details from the executor, if any. */
  readonly cause?: string | undefined;
  /** The engine stopped the task when it shut down: the task has neither completed nor failed. */
  readonly isInterrupted?: boolean;
  /** The task died with its host, or while the engine was shutting down or recovering from a crash. */
  readonly isHostFailure?: boolean;
}

/** Stops a task at a deadline without swarmd or the engine. Times are milliseconds since the host booted. */
export interface TaskFence {
  /** The last deadline, which survives a restart of swarmd but not a reboot. */
  readonly until: number | undefined;
  /** Whether the task still had processes when its lease ended. */
  readonly hasFenced: boolean;
  /** Called between the task's preparation and the first `extend`. */
  prepare(signal: AbortSignal): Promise<void>;
  /** Lets the task run until then. Throws if the lease was revoked or cannot be enforced. */
  extend(until: number): void;
  /** Resolves when the task has no processes and cannot start any. */
  revoke(graceMs: number): Promise<void>;
}

export const cannotFence =
  "this node cannot enforce --stop-after: run swarmd as root, directly on its Docker Engine's host";

/**
 * Controls one task. At most one call runs at a time. When its signal aborts, a call rejects promptly and leaves a
 * state in which any call is valid. Failures are `ExecutorError`s.
 */
export interface Controller {
  /** Precedes every other call for a task that has `--stop-after`. Always returns the same fence. */
  openFence?(): Promise<TaskFence>;
  /** Applies a new version of the same task. */
  update(task: Task): Promise<void>;
  /**
   * Prepares the task to start, for example by pulling the image and creating the container. `files` are kept in memory
   * only and are removed when the task exits. Succeeds if the task is already prepared.
   */
  prepare(signal: AbortSignal, files?: readonly TaskFile[]): Promise<void>;
  /**
   * Starts the task and waits for its health check, if any. Succeeds if the task is already running or has exited. A failed
   * check that has overtime stops nothing: the call throws `UnhealthyError`, or keeps waiting if the task `isInOvertime`.
   */
  start(signal: AbortSignal, isInOvertime?: boolean): Promise<void>;
  /**
   * Like `start`, but runs a task that has exited again, and keeps its log. Called on a new controller, and followed by
   * `shutdown` if it fails. Controllers that never run the task of a service omit this method.
   */
  restart?(signal: AbortSignal, files: readonly TaskFile[]): Promise<void>;
  /** Resolves when the task has exited, even if that happened while swarmd was down. */
  wait(signal: AbortSignal): Promise<TaskExit>;
  /**
   * Like `wait`, for an unhealthy task: resolves with undefined when the task is healthy again. Executors that never
   * throw `UnhealthyError` omit this method.
   */
  awaitRecovery?(signal: AbortSignal): Promise<TaskExit | undefined>;
  /** Resolves with the container paths of the mounts whose data a running server has in memory. Never rejects. */
  findUnsaved?(task: Task, signal: AbortSignal): Promise<readonly string[]>;
  /**
   * Resolves with the running task's new error if it has a database in no mount, with "" once that is marked as scratch,
   * or with undefined if its status needs no change. Never rejects.
   */
  watchDatabases?(task: Task, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Precedes `shutdown` and `remove`, and has a protected task's server write the data that it has in memory. Until that has
   * succeeded, and while a database is in no mount, it throws a retryable error, except that a removal gets one attempt.
   * `task` has the current desired state.
   */
  save?(task: Task, signal: AbortSignal, isRemoval?: boolean): Promise<void>;
  /** Stops the task gracefully, and kills it after its grace period. Succeeds if the task does not exist. */
  shutdown(signal: AbortSignal): Promise<void>;
  /** Kills the task immediately. Succeeds if the task does not exist. */
  terminate(signal: AbortSignal): Promise<void>;
  /** Shuts the task down and removes all of its resources. Succeeds if the task does not exist. */
  remove(signal: AbortSignal): Promise<void>;
  /** Returns the status of the task's container, once it exists. */
  containerStatus(): Promise<ContainerStatus | undefined>;
  /** Whether the task may have had a process, even if `start` has failed. */
  readonly mayHaveRun?: boolean;
  /** Ports published on this host, once known. */
  portStatus(): Promise<PortStatus | undefined>;
  /** The TCP ports that the task's image exposes. Empty if a health check says when the task is ready. */
  exposedPorts?(): Promise<readonly number[]>;
  /** Set once a `pre_stop` step has failed, which does not keep the task from stopping. */
  readonly stopFailure?: string | undefined;
  /** Releases timers and listeners. The task keeps running. */
  close(): void;
}

/**
 * - `unavailable`: the engine is down or busy, and a retry may succeed.
 * - `rejected`: the task cannot run on this node as specified.
 * - `failed`: the task or the engine failed permanently.
 */
export type ExecutorErrorCode = "unavailable" | "rejected" | "failed";

/** A failed executor call. Users see the message as the task's error. */
export class ExecutorError extends Error {
  override readonly name = "ExecutorError";
  readonly code: ExecutorErrorCode;

  constructor(code: ExecutorErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }

  /** True if a retry may succeed. */
  get retryable(): boolean {
    return this.code === "unavailable";
  }
}

/**
 * From `wait`: the task has not ended yet. The agent takes it out of load balancing, and then calls `shutdown` or
 * `awaitRecovery`, or `wait` again if the message is that of a host failure. From `start`: the task goes on starting.
 */
export class UnhealthyError extends ExecutorError {
  constructor(message: string) {
    super("failed", message);
  }
}

/** From `logs`: the task's log no longer exists. */
export class LogRemovedError extends ExecutorError {
  constructor(message: string) {
    super("failed", message);
  }
}
