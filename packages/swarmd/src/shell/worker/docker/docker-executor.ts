import { statfs } from "node:fs/promises";
import { hostname, totalmem } from "node:os";
import { join } from "node:path";
import type { GenericResource, Node, Task } from "@swarmkit/proto/types";
import { withMeshCallers } from "@swarmkit/spec";
import { isContainerAttachment } from "@swarmkit/spec/container-attachment";
import type { HostFault } from "@swarmkit/spec/fitness";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import type { Permission } from "@swarmkit/spec/policies";
import type { ContainerInfo, NetworkInspectInfo, PluginInfo } from "dockerode";
import type { FileSystemSize } from "../../../core/agent/pressure.ts";
import type { PullOutcome, PullRequest } from "../../../core/model/pull-request.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { type Revision, RevisionCache } from "../../base/revision-cache.ts";
import type { LogRecords } from "../../log-search/records.ts";
import { listTasksWithFiles, removeFiles } from "../executor/memory-files.ts";
import type {
  Controller,
  Executor,
  ExecutorDescription,
  FetchBlob,
  JudgeImages,
  LogKeeper,
  OutputOptions,
  OutputPiece,
  ProjectHost,
  PullProgress,
  TaskPorts,
  TaskReadings,
  TaskTrace,
} from "../executor/port.ts";
import type { KeepFiles } from "../executor/volume-engine.ts";
import { keepsMarkers, seesHostPaths, type VolumeEngine } from "../executor/volume-engine.ts";
import type { NetworkedEngine } from "../network/networked-engine.ts";
import type { OverlayNetworks } from "../network/overlay-networks.ts";
import { ReservedNames } from "./adoption/reserved-names.ts";
import { SuspendedProjects } from "./adoption/suspended-projects.ts";
import { AttachGate } from "./attach-gate.ts";
import type { CdiDevices } from "./cdi-devices.ts";
import { taskLabels } from "./container-config.ts";
import { isRunning } from "./container-state.ts";
import { ContainerUsage } from "./container-usage.ts";
import { DockerController } from "./docker-controller.ts";
import { Engine } from "./engine.ts";
import {
  composeEvents,
  configNetworksKey,
  containerNameEvents,
  EngineEvents,
  type EngineEventsOptions,
  resourceEvents,
  stackEvents,
} from "./engine-events.ts";
import type { DockerInfo } from "./engine-info.ts";
import { EngineMonitor } from "./engine-monitor.ts";
import { canFence } from "./fencing-cgroups.ts";
import { ImageCollector } from "./images/image-collector.ts";
import { ImageLedger } from "./images/image-ledger.ts";
import { ImagePuller } from "./images/image-puller.ts";
import { findLayerDirectory } from "./images/layer-directory.ts";
import { pullAhead } from "./images/pull-ahead.ts";
import { DatabaseCopies } from "./local-data/database-copies.ts";
import { KeeperContainer } from "./local-data/keeper-container.ts";
import { stopComposeTwin } from "./local-data/rival-containers.ts";
import { listTasksWithVolumes, removeVolumes } from "./local-data/task-volumes.ts";
import { inspectForLogs, readContainerLogs, readContainerRecords } from "./logs/container-logs.ts";
import { LogRetention } from "./logs/log-retention.ts";
import { AttachmentController } from "./networks/attachment-controller.ts";
import { configOnlyDriver, describeConfigNetworks } from "./networks/config-networks.ts";
import { listSandboxes, readContainerNames } from "./networks/container-names.ts";
import { readHostAddresses } from "./networks/host-addresses.ts";
import { removeHostsFile, taskIdOfDirectory } from "./networks/hosts-file.ts";
import { LocalNetworks } from "./networks/local-networks.ts";
import { reconnect } from "./networks/lost-endpoints.ts";
import { createTaskPorts } from "./networks/task-ports.ts";
import { toDescription, withFeatures } from "./node-description.ts";
import { SidecarFinder } from "./pods/sidecar-finder.ts";
import { SharedEngine } from "./shared-engine.ts";
import { SocketMounts } from "./socket-mounts.ts";
import { StandaloneController } from "./standalone-controller.ts";
import { StartCheck } from "./start-check.ts";

export interface DockerExecutorOptions {
  /** The engine's Unix socket. */
  readonly socketPath: string;
  readonly clock: Clock;
  readonly log: Logger;
  /** The host access that tasks may have. None by default. */
  readonly allowed?: readonly Permission[];
  /** If there are any, only images that are signed with one of these keys can run. */
  readonly signatureKeys?: readonly string[];
  /** Creates this host's overlay network support. If omitted, tasks cannot join overlay networks. */
  readonly overlays?: (engine: NetworkedEngine) => OverlayNetworks;
}

type EngineFacts = readonly [
  info: DockerInfo,
  configNetworks: readonly NetworkInspectInfo[],
  layerDirectory: string | undefined,
  plugins: readonly PluginInfo[],
];

/** Runs tasks as containers on this host's Docker Engine. */
export class DockerExecutor implements Executor {
  readonly kind = "docker";
  readonly engineSocket: string;
  readonly shared: SharedEngine;
  readonly networks?: OverlayNetworks;
  readonly volumeEngine: VolumeEngine;
  readonly volumeKeeper: KeeperContainer;
  readonly nameKeeper: ReservedNames;
  readonly connectToTask: TaskPorts;
  dataDirectories: readonly string[] = [];
  readonly #engine: Engine;
  readonly #events: EngineEvents;
  /** Connects to the engine only when the first container is watched. */
  readonly #standaloneEvents: EngineEvents;
  readonly #composeEvents: EngineEvents;
  readonly #stackEvents: EngineEvents;
  readonly #resourceEvents: EngineEvents;
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #images: ImagePuller;
  readonly #logRetention: LogRetention;
  readonly #localNetworks: LocalNetworks;
  readonly #socketMounts: SocketMounts;
  readonly #attachGate = new AttachGate();
  readonly #usage: ContainerUsage;
  readonly #sidecars: SidecarFinder;
  readonly #allowed: readonly Permission[];
  readonly #signatureKeys: readonly string[];
  readonly #facts = new RevisionCache<EngineFacts>();
  readonly #cleanup = new RevisionCache<true | undefined>();
  readonly #closing = new AbortController();
  readonly #monitor: EngineMonitor;
  readonly #startCheck: StartCheck;
  #strayListener: (() => void) | undefined;
  #canFence = false;
  #databaseCopies: DatabaseCopies | undefined;
  #cdi: CdiDevices | undefined;
  #layerDirectory: string | undefined;
  #nodeId: string | undefined;

  constructor({
    socketPath,
    clock,
    log,
    overlays,
    allowed = [],
    signatureKeys = [],
  }: DockerExecutorOptions) {
    this.#allowed = allowed;
    this.#signatureKeys = signatureKeys;
    this.engineSocket = socketPath;
    this.#engine = new Engine(socketPath);
    this.volumeEngine = this.#engine;
    this.connectToTask = createTaskPorts(this.#engine);
    const { signal } = this.#closing;
    this.volumeKeeper = new KeeperContainer({ engine: this.#engine, clock, log, signal });
    this.nameKeeper = new ReservedNames({ engine: this.#engine, clock, log, signal });
    this.#monitor = new EngineMonitor(this.#engine, clock, signal);
    this.#startCheck = new StartCheck({ socketPath, nodeId: () => this.#nodeId, clock, signal });
    const suspect = this.#monitor.suspect.bind(this.#monitor);
    this.#events = new EngineEvents({ engine: this.#engine, suspect, clock, log });
    // The stream of task events already resets the connection.
    const engine: EngineEventsOptions["engine"] = {
      events: (...request) => this.#engine.events(...request),
      connectionLost() {},
    };
    this.#standaloneEvents = new EngineEvents({ subject: containerNameEvents, engine, clock, log });
    this.#resourceEvents = new EngineEvents({ subject: resourceEvents, engine, clock, log });
    this.#composeEvents = new EngineEvents({ subject: composeEvents, engine, clock, log });
    this.#stackEvents = new EngineEvents({ subject: stackEvents, engine, clock, log });
    this.#log = log;
    this.#clock = clock;
    this.#usage = new ContainerUsage(socketPath, clock);
    this.#sidecars = new SidecarFinder(this.#engine);
    this.#images = new ImagePuller(this.#engine, clock, log);
    this.#logRetention = new LogRetention(this.#engine);
    this.#socketMounts = new SocketMounts({ engine: this.#engine, clock, log });
    const networks = overlays?.({
      socketPath,
      findDriver: (name) => this.#engine.findNetworkDriver(name),
      removeUnused: (driver) => this.#removeUnusedNetworks(driver),
      reconnect: (endpoints) => reconnect(this.#engine, endpoints),
      readHostAddresses: () => readHostAddresses(this.#engine),
      listSandboxes: () => listSandboxes(this.#engine),
      readContainerNames: (network, id) => readContainerNames(this.#engine, network, id),
    });
    if (networks !== undefined) this.networks = networks;
    this.#localNetworks = new LocalNetworks(this.#engine, networks);
    this.shared = new SharedEngine(
      this.#engine,
      () => this.#nodeId,
      () => this.engineRevision,
    );
  }

  findPull(taskName: string): PullProgress | undefined {
    return this.#images.findPull(taskName);
  }

  pullAhead(request: PullRequest, signal: AbortSignal): Promise<PullOutcome> {
    const [clock, log, images, signatureKeys] = [
      this.#clock,
      this.#log,
      this.#images,
      this.#signatureKeys,
    ];
    const measureDisk = (): Promise<FileSystemSize> => this.#measureImageDisk();
    return pullAhead(request, { clock, images, log, measureDisk, signatureKeys }, signal);
  }

  async #measureImageDisk(): Promise<FileSystemSize> {
    return await statfs(this.#layerDirectory ?? (await this.#engine.setup()).DockerRootDir);
  }

  get faults(): readonly HostFault[] {
    const kind = this.#monitor.fault;
    return [kind ? { kind, detail: "" } : [], this.#startCheck.fault ?? []].flat();
  }

  get engineRevision(): Revision {
    const revisions = [this.#events.revision, this.#resourceEvents.revision];
    return revisions.includes(undefined) ? undefined : revisions.join();
  }

  watchFaults(listener: () => void): void {
    this.#startCheck.listener = listener;
    void this.#monitor.run(listener);
  }

  async describe(): Promise<ExecutorDescription> {
    const [info, networks, layers, plugins] = await this.#readFacts();
    this.#monitor.info = info;
    this.#layerDirectory = layers ?? this.#layerDirectory;
    this.dataDirectories = [...new Set([info.DockerRootDir, this.#layerDirectory ?? []].flat())];
    const hasOverlays = (await this.networks?.isOffered()) ?? false;
    const finder = { clock: this.#clock, managed: async () => plugins };
    const configured = await describeConfigNetworks(networks, finder);
    const overlays = {
      hasOverlays,
      hindrance: this.networks?.unavailableReason,
      pathFaults: this.networks?.pathFaults,
      hostFaults: this.networks?.hostFaults,
      tunnelKey: this.networks?.tunnelKey,
      takenPorts: this.networks?.takenPorts,
      problems: this.networks?.problems.all,
    };
    const plain = toDescription(info, plugins, overlays, configured);
    const markers = (await keepsMarkers(this.#engine)) ? (["volume-markers"] as const) : [];
    const paths = (await seesHostPaths(this.#engine)) ? (["host-paths"] as const) : [];
    this.#canFence ||= await canFence(this.#engine);
    const fencing = this.#canFence ? (["fencing"] as const) : [];
    const features = [...this.#allowed, ...paths, ...markers, ...fencing];
    const description = withFeatures(plain, features, await this.#findCdiDevices(info));
    return this.networks?.preservesSourceIps ? withMeshCallers(description) : description;
  }

  /** The engine runs several programs to answer `/info`. It sends no event for a new host name or memory size. */
  async #readFacts(): Promise<EngineFacts> {
    const { revision } = this.#resourceEvents;
    return await this.#facts.get(revision && `${revision} ${hostname()} ${totalmem()}`, () => {
      const info = this.#engine.info();
      return Promise.all([
        info,
        this.#engine.listNetworksOf(configOnlyDriver),
        info.then(findLayerDirectory),
        this.#engine.plugins(),
      ]);
    });
  }

  /** Once all networks are in use, that holds until a container or a network changes. */
  async #removeUnusedNetworks(driver: string): Promise<void> {
    await this.#cleanup.get(
      this.engineRevision,
      async () => (await this.#localNetworks.removeUnused(driver)) === 0 || undefined,
    );
  }

  async #findCdiDevices({ CDISpecDirs }: DockerInfo): Promise<readonly GenericResource[]> {
    if (!this.#allowed.includes("cdi")) return [];
    // Loaded on demand, so that other nodes do not pay for a YAML parser.
    this.#cdi ??= new (await import("./cdi-devices.ts")).CdiDevices(this.#log);
    return await this.#cdi.discover(CDISpecDirs ?? []);
  }

  async configure(node: Node): Promise<void> {
    this.#nodeId = node.id;
    this.volumeKeeper.configure(node.id);
    this.nameKeeper.configure(node.id);
    this.networks?.configure(node);
  }

  controller(task: Task): Controller {
    if (isContainerAttachment(task)) {
      return new StandaloneController(task, {
        engine: this.#engine,
        events: this.#standaloneEvents,
        networks: this.#localNetworks,
        overlays: this.networks,
        log: this.#log,
      });
    }
    if (task.spec.attachment !== undefined && this.networks !== undefined) {
      const containers = this.networks.attached;
      return new AttachmentController(task, { containers, networks: this.#localNetworks });
    }
    this.networks?.meet(task);
    return new DockerController(task, {
      engine: this.#engine,
      events: this.#events,
      clock: this.#clock,
      log: this.#log,
      images: this.#images,
      logs: this.#logRetention,
      allowed: this.#allowed,
      signatureKeys: this.#signatureKeys,
      monitor: this.#monitor,
      startCheck: this.#startCheck,
      bypassed: () => this.#strayListener?.(),
      attachGate: this.#attachGate,
      names: this.nameKeeper,
      copies: this.#databaseCopies,
      networks: this.#localNetworks,
      proxy: isGatewayTask(task) ? this.networks?.gateway : undefined,
    });
  }

  /** Lists only this node's tasks, because several nodes can share one engine. */
  async list(nodeId: string | undefined = this.#nodeId): Promise<readonly TaskTrace[]> {
    if (nodeId === undefined) return [];
    const labels = [taskLabels.mark, `${taskLabels.nodeId}=${nodeId}`];
    const containers = await this.#engine.listContainers(labels);
    const idOf = ({ Labels }: ContainerInfo): string => Labels[taskLabels.taskId] ?? "";
    const taskIds = new Set([
      ...containers.map(idOf),
      ...(await listTasksWithVolumes(this.#engine, nodeId)),
      ...listTasksWithFiles(nodeId).map(taskIdOfDirectory),
    ]);
    const running = new Set(containers.filter(({ State }) => isRunning(State)).map(idOf));
    return [...taskIds].map((taskId) => ({ taskId, isRunning: running.has(taskId) }));
  }

  connectImages(fetchBlob: FetchBlob): void {
    this.#images.fetchBlob = fetchBlob;
  }

  async collectImages(ledgerPath: string, judge: JudgeImages): Promise<void> {
    const [clock, engine, log] = [this.#clock, this.#engine, this.#log];
    const ledger = await ImageLedger.open({ path: ledgerPath, clock, log });
    this.#images.ledger = ledger;
    const measureDisk = (): Promise<FileSystemSize> => this.#measureImageDisk();
    const collector = new ImageCollector({ clock, engine, judge, ledger, log, measureDisk });
    void collector.run(this.#closing.signal);
  }

  async openProjects(directory: string, keepFiles: KeepFiles): Promise<ProjectHost> {
    this.#composeEvents.watchAll((id) => {
      if (id === undefined) return;
      stopComposeTwin(this.#engine, id, this.#log, this.#closing.signal).catch((error: unknown) =>
        this.#log.warn("cannot check a Compose container", { container: id, error: String(error) }),
      );
    });
    await this.nameKeeper.open(join(directory, "reserved-names"));
    this.#stackEvents.watchAll(() => void this.nameKeeper.changed());
    const [clock, engine, keeper, log] = [this.#clock, this.#engine, this.volumeKeeper, this.#log];
    const keeping = { clock, engine, keeper, keepFiles, log };
    this.#databaseCopies = new DatabaseCopies({
      ...keeping,
      directory: join(directory, "databases"),
    });
    return await SuspendedProjects.open({
      ...keeping,
      names: this.nameKeeper,
      directory,
      images: this.#images,
      signal: this.#closing.signal,
    });
  }

  keepLogs(keeper: LogKeeper): void {
    this.#logRetention.keeper = keeper;
  }

  watch(listener: () => void): void {
    this.#strayListener = listener;
    this.#events.watchStarts(listener);
  }

  watchVolumes(listener: (name: string | undefined) => void): void {
    this.#resourceEvents.watchAll((key) => {
      if (key !== configNetworksKey) listener(key);
    });
  }

  watchDescription(listener: () => void): void {
    this.#resourceEvents.watchAll((key) => {
      if (key === configNetworksKey) listener();
    });
  }

  attached(name: string): void {
    this.#attachGate.open(name);
  }

  socketCreated(path: string): void {
    this.#socketMounts.refresh(path);
  }

  async removeOrphan(taskId: string): Promise<void> {
    const containers = await this.#engine.listContainers([`${taskLabels.taskId}=${taskId}`]);
    for (const container of containers) {
      // The engine uses the grace period that the container was created with.
      await this.#engine.stopContainer(container.Id, undefined);
      await this.#databaseCopies?.keep(taskId, this.#closing.signal);
      const info = await this.#engine.findContainer(container.Id);
      if (info !== undefined) await this.#logRetention.archive(info);
      await this.#engine.removeContainer(container.Id);
      await this.#localNetworks.releaseOf(container);
    }
    if (this.#nodeId === undefined) return;
    const owner = { id: taskId, nodeId: this.#nodeId };
    await removeVolumes(this.#engine, owner);
    removeFiles(owner);
    removeHostsFile(owner);
  }

  logs(
    task: Task,
    wanted: OutputOptions,
    signal: AbortSignal,
  ): AsyncIterable<readonly OutputPiece[]> {
    const options = { engine: this.#engine, events: this.#events, signal };
    return readContainerLogs(task, wanted, options);
  }

  async *logRecords(task: Task, wanted: OutputOptions, signal: AbortSignal): LogRecords {
    const info = await inspectForLogs(this.#engine, task, wanted, signal);
    yield* readContainerRecords(this.#engine, info, wanted, signal);
  }

  async readUsage(tasks: readonly Task[], isWatched: boolean): Promise<TaskReadings> {
    return await this.#usage.read(await this.#sidecars.expand(tasks), isWatched);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#startCheck.settled();
    this.#socketMounts.close();
    await this.networks?.close();
    const streams = [
      this.#events,
      this.#standaloneEvents,
      this.#resourceEvents,
      this.#composeEvents,
      this.#stackEvents,
    ];
    await Promise.all(streams.map((stream) => stream.close()));
    this.#engine.close();
  }
}
