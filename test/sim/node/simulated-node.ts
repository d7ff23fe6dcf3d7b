// A node that runs swarmd's real volume code (requests, markers, directory checks, reports and sweepers) on a disk and an
// engine in memory. It uses no real timers or I/O, so whatever it has begun is complete after one `setImmediate`.

import { dirname } from "node:path";
import type { Task, TaskState } from "../../../packages/proto/gen/types.ts";
import { readRequestName } from "../../../packages/spec/src/local-data/directories.ts";
import { repeatableActivationFeature } from "../../../packages/spec/src/local-data/index.ts";
import type { ListedContainer } from "../../../packages/spec/src/local-data/read-model/writers.ts";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { featureLabel } from "../../../packages/spec/src/policies/node-features.ts";
import { type CopyMarker, toMarker } from "../../../packages/spec/src/records/index.ts";
import { readKeepLabel } from "../../../packages/swarmd/src/core/container/keep-volumes.ts";
import { reportCopies } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import {
  readVolumeQuery,
  readVolumeRequest,
  type VolumeOperation,
  type VolumeQuery,
  type VolumeResult,
} from "../../../packages/swarmd/src/core/local-data/volume-request.ts";
import type { Clock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { messageOf } from "../../../packages/swarmd/src/shell/base/message-of.ts";
import { orAborted } from "../../../packages/swarmd/src/shell/base/or-aborted.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { ExecutorError } from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
import type { VolumeKeeper } from "../../../packages/swarmd/src/shell/worker/executor/volume-engine.ts";
import type { CopyIndex } from "../../../packages/swarmd/src/shell/worker/local-data/copy-reporter.ts";
import type { Disk } from "../../../packages/swarmd/src/shell/worker/local-data/disk.ts";
import { markerPath } from "../../../packages/swarmd/src/shell/worker/local-data/marker-file.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import { createMemoryDisk, type MemoryHost } from "./memory-disk.ts";
import { MemoryEngine } from "./memory-engine.ts";
import { type Files, MemoryFiles, type Share } from "./memory-files.ts";
import { readText, toBytes } from "./memory-programs.ts";
import { NodeProcess } from "./node-process.ts";
import { TaskContainers, type TaskData } from "./task-containers.ts";

export interface SimulatedNodeOptions {
  readonly hostname: string;
  readonly now: () => number;
  /** False for a swarmd that cannot write to its engine's data directory, or is older than markers. */
  readonly keepsMarkers?: boolean;
}

export interface SeenRequest<Name extends VolumeOperation> {
  /** A volume's name, or a path of the host. */
  readonly volume: string;
  readonly query: VolumeQuery<Name>;
}

/** A hook may be asynchronous. If it throws, the call fails as if the connection were lost. */
type Before = { [Name in VolumeOperation]?: (request: SeenRequest<Name>) => unknown };
/** Runs after a success. A stream has no result. If the hook returns a plain object, the caller gets that instead. */
type After = {
  [Name in VolumeOperation]?: (request: SeenRequest<Name>, result: VolumeResult<Name>) => unknown;
};

export class SimulatedNode implements MemoryHost {
  readonly hostname: string;
  readonly keepsMarkers: boolean;
  readonly clock: Clock;
  /** How long the engine takes to create the container that guards a volume. */
  guardMs = 0;
  readonly before: Before = {};
  readonly after: After = {};
  /** Called when a client removes a volume through the engine's API. */
  onRemove: (name: string, files: Files) => void = () => undefined;
  /** Called before each change that swarmd makes to the disk or the engine. */
  beforeChange: () => void = () => undefined;
  /** The volumes that the keeper protects from a prune. */
  readonly kept = new Set<string>();
  /** Those that it protects during an operation. */
  readonly guarded = new Set<string>();
  moved = "";
  copyError = "";
  lacksRsync = false;
  staleTaskIds: readonly string[] = [];
  listeners: MemoryHost["listeners"] = [];
  readonly #files: MemoryFiles;
  readonly #engine: MemoryEngine;
  readonly #disk: Disk;
  readonly #containers: TaskContainers;
  readonly #timers = new Set<{ readonly atMs: number; readonly fire: () => void }>();
  #process: NodeProcess;
  #changesUntilCrash = Infinity;
  #agent: FakeAgent | undefined;
  #index: CopyIndex | undefined;
  #isConnected = false;

  tickCount = 0;

  constructor({ hostname, now, keepsMarkers = true }: SimulatedNodeOptions) {
    this.hostname = hostname;
    this.keepsMarkers = keepsMarkers;
    const setTimer: Clock["setTimer"] = (atMs, fire) => {
      const timer = { atMs, fire };
      this.#timers.add(timer);
      return () => this.#timers.delete(timer);
    };
    this.clock = { now, setTimer };
    this.#files = new MemoryFiles(now);
    this.#engine = new MemoryEngine(this.#files);
    this.#disk = createMemoryDisk(this.#files, this);
    this.#containers = new TaskContainers(this.#engine, this.#files, hostname);
    this.#engine.refresh = () => this.#agent && this.#containers.follow(this.#agent.tasks);
    this.#containers.stopped = (task) => this.#process.volumes.guard.stopped(task);
    this.#containers.release = (taskId) => this.#release(taskId);
    this.#engine.onEvent = (name) => this.#process.volumes.changed(name);
    this.#process = this.#start();
  }

  get engineLabels(): Readonly<Record<string, string>> {
    return {
      "swarmkit.ts.version": "1",
      "swarmkit.ts.features": [...leaderFeatures, repeatableActivationFeature].join(),
      [featureLabel("volume-markers")]: String(this.keepsMarkers),
      [featureLabel("host-paths")]: String(this.keepsMarkers),
    };
  }

  /** By image, as the spec names it, the paths that its VOLUME instructions declare. */
  get imageVolumes(): Map<string, readonly string[]> {
    return this.#containers.imageVolumes;
  }

  get imageEnv(): Map<string, readonly string[]> {
    return this.#containers.imageEnv;
  }

  keepExitedContainers(): void {
    this.#containers.keepsExited = true;
  }

  /** The host's own disk. */
  get disk(): { isFull: boolean; freeBlocks: number | undefined } {
    return this.#files.own;
  }

  /** Makes the agent's tasks this node's. Call it again after a rejoin. */
  attach(swarm: SwarmWorld, agent: FakeAgent): void {
    this.#disconnect();
    this.#agent = agent;
    const write: <T>(change: Parameters<typeof swarm.write<T>>[0]) => Promise<T> = async (
      change,
    ) => {
      if (agent.isCutOff) throw new Error("the node is not connected to a manager");
      const outcome = swarm.write(change);
      swarm.settle();
      return unwrap(outcome);
    };
    this.#index = {
      reportCopies: (request) => write((tx) => reportCopies(request, tx, agent.nodeId)),
    };
    agent.beforeSession = () => this.connect();
    agent.enter = (task, state) => {
      if (state === "SHUTDOWN") return this.#shutDown(task.id);
      return state === "READY" || state === "RUNNING" ? this.enter(task, state) : undefined;
    };
  }

  /** Resolves when the node may register. */
  async connect(): Promise<void> {
    if (this.#index === undefined) return;
    this.#isConnected = true;
    const { signal, volumes } = this.#process;
    await orAborted(volumes.reporter.connected(this.#index), signal).catch(() => undefined);
  }

  /** Resolves when the leader knows the node's data as it is now. */
  report(): Promise<void> {
    return this.#process.volumes.reporter.report();
  }

  /** An agent acts on its assignments at once, even if the node's timers are late. */
  followTasks(): void {
    this.#engine.refresh();
    this.#watchChanged();
  }

  /** Fires the timers that are due, and notices what has become of the agent and its tasks. */
  tick(): void {
    this.tickCount += 1;
    this.followTasks();
    if (this.#agent?.isCutOff) this.#disconnect();
    else if (this.#agent?.sessionId && !this.#isConnected) void this.connect();
    const now = this.clock.now();
    for (const timer of [...this.#timers])
      if (timer.atMs <= now && this.#timers.delete(timer)) timer.fire();
  }

  /** Creates or starts the task's container. Returns why the node refuses. */
  async enter(given: Task, state: TaskState): Promise<string | undefined> {
    const { signal, volumes } = this.#process;
    const containers = this.#containers;
    try {
      const task = await orAborted(volumes.guard.redirect(containers.expand(given)), signal);
      const create = async () => containers.create(task);
      const remove = () => containers.remove(task.id);
      if (state === "READY")
        await orAborted(volumes.guard.prepare(task, signal, create, remove), signal);
      if (state !== "RUNNING") return undefined;
      await orAborted(volumes.guard.start(task, signal), signal);
      const started = containers.start(task);
      if (started) volumes.guard.watch(task, started.exit.promise);
      return undefined;
    } catch (error) {
      if (error instanceof TypeError) throw error;
      if (error instanceof ExecutorError && error.retryable && this.#agent?.tasks.has(given.id)) {
        await new Promise<void>((fire) => this.clock.setTimer(0, fire));
        return await this.enter(given, state);
      }
      // The next swarmd takes the task over.
      return signal.aborted ? await this.enter(given, state) : messageOf(error);
    }
  }

  /** Serves swarmd's volume requests, and the engine's requests that clients use for volumes. */
  async call(call: EngineCall, signal = new AbortController().signal): Promise<EngineReply> {
    const [route = "", search] = call.path.split("?");
    const query = new URLSearchParams(search);
    const request = readVolumeRequest(call.method, decodeURIComponent(route));
    if (request === undefined) return this.#answer(call.method, decodeURIComponent(route), query);
    const volume = readRequestName(request.volume) ?? request.volume;
    return await this.#serve(request.operation, volume, query, () =>
      this.#process.call(call, signal),
    );
  }

  dataOf(task: Task): readonly TaskData[] {
    return this.#containers.dataOf(task);
  }

  /** `source` is a volume's name, or a path of the host. Returns undefined if it does not exist. */
  read(source: string): Files | undefined {
    const path = this.pathOf(source);
    if (this.#files.find(path) !== undefined) return this.#files.read(path);
    return this.#engine.volumes.has(source) ? {} : undefined;
  }

  /** Adds or overwrites files, even on a full disk, and creates the volume or the directory if necessary. */
  write(source: string, files: Files, Labels: Record<string, string> | null = null): void {
    const system = this.#files.fileSystemOf(this.pathOf(source));
    const { isFull } = system;
    system.isFull = false;
    if (!source.startsWith("/")) this.#engine.add(source, { Labels });
    this.#files.write(this.pathOf(source), files);
    system.isFull = isFull;
  }

  clear(source: string): void {
    this.#files.list(this.pathOf(source)).clear();
  }

  remove(source: string): void {
    this.kept.delete(source);
    this.guarded.delete(source);
    if (source.startsWith("/")) this.#files.remove(source);
    else this.#engine.delete(source);
  }

  /** The directory keeps its identity. */
  rename(from: string, to: string): void {
    this.#files.makeDirectory(dirname(to));
    this.#files.rename(from, to);
  }

  listVolumes(): readonly string[] {
    return [...this.#engine.volumes.keys()];
  }

  listContainers(): readonly ListedContainer[] {
    return this.#engine.containers;
  }

  /** Returns undefined if the volume has no marker file. */
  markerOf(name: string): CopyMarker | undefined {
    const text = this.#files.find(markerPath(this.#engine.pathOf(name)))?.content;
    return typeof text === "string" ? toMarker(JSON.parse(text)) : undefined;
  }

  mount(path: string, share: Share): void {
    this.#files.makeDirectory(path);
    this.#files.mounts.set(path, share);
  }

  unmount(path: string): Share | undefined {
    const share = this.#files.mounts.get(path);
    this.#files.mounts.delete(path);
    return share;
  }

  get deadPaths(): Set<string> {
    return this.#files.deadPaths;
  }

  /** swarmd crashes and starts again. For a power loss, also let the agent lose its tasks. */
  restart(): void {
    this.#changesUntilCrash = Infinity;
    this.#process.crash();
    this.#isConnected = false;
    this.#process = this.#start();
    for (const { task, exit } of this.#containers.running)
      this.#process.volumes.guard.watch(task, exit.promise);
  }

  /** swarmd restarts instead of making its `count`-th next change to the disk or the engine. */
  crashAfter(count: number): void {
    this.#changesUntilCrash = count;
  }

  /** The host's own `docker volume prune --all`. Returns what it has removed. */
  prune(): ReadonlyMap<string, Files> {
    const unused = this.listVolumes().filter(
      (it) => !this.kept.has(it) && !this.guarded.has(it) && !this.#engine.isUsed(it),
    );
    const removed = new Map(unused.map((name) => [name, this.read(name) ?? {}]));
    for (const name of unused) this.remove(name);
    return removed;
  }

  /** Starts a container that the swarm does not manage. */
  runContainer(name: string, source: string, isWritable = true, changes: object = {}): void {
    if (this.read(source) === undefined) this.write(source, {});
    const mount = { Source: this.pathOf(source), Destination: "/data", RW: isWritable };
    const Mounts = [source.startsWith("/") ? mount : { ...mount, Name: source }];
    this.#engine.addContainer({
      Id: name,
      Names: [`/${name}`],
      State: "running",
      Labels: null,
      Mounts,
      ...changes,
    });
  }

  removeContainer(name: string): void {
    this.#engine.removeContainer(name);
  }

  #start(): NodeProcess {
    return new NodeProcess({
      disk: this.#disk,
      engine: this.#engine,
      clock: this.clock,
      keeper: this.#createKeeper(),
      tasks: () => [...(this.#agent?.tasks.values() ?? [])].map(({ task }) => task),
      beforeChange: () => {
        this.beforeChange();
        if (--this.#changesUntilCrash === 0) this.restart();
      },
    });
  }

  async #shutDown(taskId: string): Promise<undefined> {
    const { signal, volumes } = this.#process;
    await orAborted(volumes.guard.stopping(taskId), signal).catch(() => undefined);
    await this.#containers.remove(taskId);
    return undefined;
  }

  #createKeeper(): VolumeKeeper {
    const { clock } = this;
    const keeper = createKeeper(this.kept, this.guarded);
    const slowly: VolumeKeeper["guard"] = async (...given) => {
      await new Promise<void>((fire) => clock.setTimer(clock.now() + this.guardMs, fire));
      await keeper.guard(...given);
    };
    return { ...keeper, guard: (...given) => (this.guardMs > 0 ? slowly : keeper.guard)(...given) };
  }

  /** An agent waits for a running task again after each change to it. */
  #watchChanged(): void {
    for (const container of this.#containers.running) {
      const task = this.#agent?.tasks.get(container.task.id)?.task;
      if (task === undefined || readKeepLabel(task) === readKeepLabel(container.task)) continue;
      container.task = task;
      this.#process.volumes.guard.watch(task, container.exit.promise);
    }
  }

  /** An agent repeats a task's removal until it succeeds. */
  async #release(taskId: string): Promise<void> {
    const { signal, volumes } = this.#process;
    await orAborted(volumes.guard.release(taskId), signal).catch(async (error: unknown) => {
      if (error instanceof TypeError) throw error;
      if (!signal.aborted) await new Promise<void>((fire) => this.clock.setTimer(0, fire));
      await this.#release(taskId);
    });
  }

  #disconnect(): void {
    if (this.#isConnected) this.#process.volumes.reporter.disconnected();
    this.#isConnected = false;
  }

  pathOf(source: string): string {
    return source.startsWith("/") ? source : this.#engine.pathOf(source);
  }

  async #serve<Name extends VolumeOperation>(
    operation: Name,
    volume: string,
    parameters: URLSearchParams,
    send: () => Promise<EngineReply>,
  ): Promise<EngineReply> {
    const query = readVolumeQuery(operation, (name) => parameters.getAll(name));
    if (!query.ok) return await send();
    const request = { volume, query: query.value };
    await this.before[operation]?.(request);
    const reply = await send();
    const after = this.after[operation];
    if (reply.status !== 200 || after === undefined) return reply;
    const text = await readText(reply.body);
    const changed = await after(request, text.startsWith("{") ? JSON.parse(text) : undefined);
    const isResult = changed?.constructor === Object;
    return { ...reply, body: toBytes(() => (isResult ? JSON.stringify(changed) : text)) };
  }

  #answer(method: string, route: string, query: URLSearchParams): EngineReply {
    const reply = (body: object, status = 200): EngineReply => ({
      status,
      headers: {},
      body: toBytes(() => JSON.stringify(body)),
    });
    const path = route.replace(/^\/v[\d.]+/, "");
    if (path === "/version") return reply({ ApiVersion: "1.41" });
    if (path === "/networks") return reply([]);
    if (/^\/containers\/[^/]+\/top$/.test(path)) return reply({ Processes: null });
    if (path === "/volumes" || path === "/system/df")
      return reply({ Volumes: [...this.#engine.volumes.values()] });
    if (path === "/containers/json") {
      const { volume } = JSON.parse(query.get("filters") ?? "{}");
      const listed = this.listContainers()
        .filter(({ State }) => State !== "created" || /^(1|true)$/.test(query.get("all") ?? ""))
        .filter(({ Mounts }) => !volume || Mounts?.some(({ Name }) => volume.includes(Name)));
      return reply(listed);
    }
    const [, name] = /^\/volumes\/([^/]+)$/.exec(path) ?? [];
    if (name === undefined) throw new TypeError(`${method} ${route} is not simulated`);
    const found = this.#engine.volumes.get(name);
    if (found === undefined) return reply({ message: "no such volume" }, 404);
    if (method !== "DELETE") return reply(found);
    if (this.#engine.isUsed(name)) return reply({ message: "volume is in use" }, 409);
    const files = this.read(name) ?? {};
    this.remove(name);
    this.onRemove(name, files);
    return reply({});
  }
}

function createKeeper(kept: Set<string>, guarded: Set<string>): VolumeKeeper {
  return {
    async update(names, released) {
      for (const name of names) kept.add(name);
      for (const name of released) kept.delete(name);
    },
    inherit: async (name, heir) => void (kept.has(name) && kept.add(heir)),
    guard: async (name) => void guarded.add(name),
    unguard: async (name) => void guarded.delete(name),
    without: async (name, remove) => {
      guarded.delete(name);
      await remove();
    },
    remove: async () => kept.clear(),
  };
}
