// Reads a container's logs. If the engine goes down while they are being followed, reading resumes at the same position
// when it is back.

import type { Task, Timestamp } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { listPodContainers, mainRole, toContainerName } from "@swarmkit/spec/pods";
import type { ContainerInspectInfo } from "dockerode";
import { type LogRecords, toRecords } from "../../../log-search/records.ts";
import {
  ExecutorError,
  LogRemovedError,
  type OutputOptions,
  type OutputPiece,
  wholeLog,
} from "../../executor/port.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine, LogQuery } from "../engine.ts";
import type { ContainerWatch, EngineEvents } from "../engine-events.ts";
import { readLogFiles } from "./log-files.ts";
import { FrameLogParser, type LogParser, TerminalLogParser } from "./log-parser.ts";
import { exactFollowApi, ReplayFilter } from "./replay-filter.ts";

export interface ContainerLogsOptions {
  readonly engine: Engine;
  readonly events: EngineEvents;
}

/** Implements `Executor.logs`. */
export async function* readContainerLogs(
  task: Task,
  wanted: OutputOptions,
  { engine, events, signal }: ContainerLogsOptions & { readonly signal: AbortSignal },
): AsyncGenerator<readonly OutputPiece[], void, undefined> {
  const reader = new ContainerLogs(
    () => inspectForLogs(engine, task, wanted, signal),
    wanted,
    engine,
  );
  // Start watching before the first inspection, so that no event is missed.
  const watch = wanted.isFollowed ? events.watch(task.id) : undefined;
  wanted.terminated?.addEventListener("abort", () => watch?.hint());
  try {
    yield* watch === undefined ? reader.read(signal) : reader.follow(watch, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    watch?.close();
  }
}

/** Reads from the engine's files if possible, where `bytesMax` applies, and otherwise from its API. */
export function readContainerRecords(
  engine: Engine,
  info: ContainerInspectInfo,
  wanted: OutputOptions & { readonly bytesMax?: number },
  signal: AbortSignal,
): LogRecords {
  const reader = new ContainerLogs(async () => info, wanted, engine);
  return readLogFiles(info, wanted.bytesMax ?? Infinity, () => toRecords(reader.read(signal)));
}

/** Empty if the log driver cannot be read. */
export async function readLastLines(
  engine: Engine,
  info: ContainerInspectInfo,
  linesMax: number,
  signal: AbortSignal,
): Promise<string> {
  const reader = new ContainerLogs(async () => info, { ...wholeLog, linesMax }, engine);
  const chunks: Uint8Array[] = [];
  try {
    for await (const pieces of reader.read(signal)) chunks.push(...pieces.map(({ data }) => data));
  } catch {
    signal.throwIfAborted();
  }
  return Buffer.concat(chunks).toString();
}

export async function inspectForLogs(
  engine: Engine,
  task: Task,
  { container }: OutputOptions,
  signal: AbortSignal,
): Promise<ContainerInspectInfo> {
  const member = listPodContainers(task.spec).find(({ name }) => name === container) ?? mainRole;
  const info = await engine.findContainer(toContainerName(taskName(task), member), signal);
  if (info?.Config.Labels[taskLabels.taskId] === task.id) return info;
  throw new LogRemovedError("the task's container has been removed, along with its logs");
}

class ContainerLogs {
  readonly #inspect: () => Promise<ContainerInspectInfo>;
  readonly #wanted: OutputOptions;
  readonly #engine: Engine;
  /** The timestamp of the latest entry read. */
  #newest: Timestamp | undefined;

  constructor(inspect: () => Promise<ContainerInspectInfo>, wanted: OutputOptions, engine: Engine) {
    this.#inspect = inspect;
    this.#wanted = wanted;
    this.#engine = engine;
  }

  /** Reads the existing logs. When following a running container, continues until it stops. */
  async *read(signal: AbortSignal): AsyncGenerator<readonly OutputPiece[], void, undefined> {
    const info = await this.#inspect();
    const parser: LogParser = info.Config.Tty ? new TerminalLogParser() : new FrameLogParser();
    const mayRotate =
      this.#wanted.isFollowed && "max-size" in (info.HostConfig.LogConfig?.Config ?? {});
    const replays =
      mayRotate && !(await this.#engine.hasApi(exactFollowApi)) ? new ReplayFilter() : undefined;
    const stream = await this.#engine.containerLogs(info.Id, this.#query, signal);
    for await (const chunk of stream) {
      const pieces = parser.push(chunk as Buffer);
      yield* this.#note(
        replays ? pieces.filter((piece) => replays.isNew(piece, Date.now())) : pieces,
      );
    }
    yield* this.#note(parser.finish());
  }

  async *follow(
    watch: ContainerWatch,
    signal: AbortSignal,
  ): AsyncGenerator<readonly OutputPiece[], void, undefined> {
    for (;;) {
      try {
        const mayStart = this.#wanted.terminated?.aborted !== true;
        // The engine closes the log stream immediately if the container has not started yet.
        const hasBegun = (await this.#inspect()).State.Status !== "created";
        if (hasBegun) yield* this.read(signal);
        else if (!mayStart) return;
        const { Status } = (await this.#inspect()).State;
        if (hasBegun && (Status === "exited" || Status === "dead")) return;
        // If the stream ends while the container is running, the engine has lost track of it. Retry later.
        if (hasBegun) watch.hintLater();
      } catch (error) {
        if (!isTransient(error)) throw error;
        watch.hintLater();
      }
      await watch.next(signal);
    }
  }

  get #query(): LogQuery {
    const { streams, isFollowed, linesMax, since } = this.#wanted;
    const resumed = this.#newest && justAfter(this.#newest);
    return {
      stdout: streams.includes("LOG_STREAM_STDOUT"),
      stderr: streams.includes("LOG_STREAM_STDERR"),
      follow: isFollowed,
      tail: resumed !== undefined || linesMax === Infinity ? "all" : String(linesMax),
      since: resumed ?? since,
    };
  }

  *#note(pieces: readonly OutputPiece[]): Generator<readonly OutputPiece[], void, undefined> {
    if (pieces.length === 0) return;
    this.#newest = pieces.at(-1)?.timestamp ?? this.#newest;
    yield pieces;
  }
}

/** Whether the error is transient: the engine is down or closed the connection mid-response. */
function isTransient(error: unknown): boolean {
  if (error instanceof ExecutorError) return error.retryable;
  return error instanceof Error && "code" in error && error.code === "ECONNRESET";
}

function justAfter({ seconds, nanos }: Timestamp): Timestamp {
  return nanos === 999_999_999 ? { seconds: seconds + 1, nanos: 0 } : { seconds, nanos: nanos + 1 };
}
