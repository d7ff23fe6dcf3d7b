// The hosts of the volume sequences and a backup repository, with containers that tell the replica oracle what they see.

import type { CheckChangesRequest, Service, Task } from "../../../packages/proto/gen/types.ts";
import {
  type AdmittedRpc,
  listNewPaths,
  listNewPorts,
  listUnusedData,
  readIntent,
  toAdmittedChange,
} from "../../../packages/spec/src/admission/index.ts";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { findHome } from "../../../packages/spec/src/local-data/directories.ts";
import { isMoveOver, moveRecords } from "../../../packages/spec/src/local-data/index.ts";
import { ownerIdOf } from "../../../packages/spec/src/releases/runs.ts";
import { findRecord } from "../../../packages/spec/src/swarm-state.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { enableBackups } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import type { RepositoryJob } from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import type { Clock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { inspectPorts } from "../../../packages/swarmd/src/shell/manager/local-data/inspect-ports.ts";
import {
  inspectPaths,
  requestReports,
} from "../../../packages/swarmd/src/shell/manager/local-data/request-reports.ts";
import { present } from "../engine/present.ts";
import { Random } from "../engine/random.ts";
import { LeaderLink } from "../volumes/leader-link.ts";
import { RepositoryHost, type RepositoryWorld } from "../volumes/repository-host.ts";
import { TaskCommands } from "../volumes/task-commands.ts";
import { isStaging, projectDirs } from "../volumes/task-mounts.ts";
import type { VolumeHost } from "../volumes/volume-host.ts";
import { VolumeWorld } from "../volumes/volume-world.ts";
import { checkoutHost, imageVolume, isNamedByUser, rolesLabel, stack } from "./changes.ts";
import { HostDisks } from "./host-disks.ts";
import { IdentityOracle } from "./identity-oracle.ts";
import { ReplicaOracle, slotsMax } from "./replica-oracle.ts";
import type { Container, Mounted, Sight } from "./sights.ts";

/** Containers write here only when a step says so, and to their other paths all the time. */
const quietPath = "/c";
/** A dump has the files at this path, and fails unless they are data. */
const databasePath = "/a";

const reviewedMethods = [
  "ApplyChanges",
  "CheckChanges",
  "CreateService",
  "PlanChanges",
  "RestoreService",
  "StageService",
  "UpdateNode",
  "UpdateService",
] as const;

export class ReplicaWorld extends VolumeWorld implements RepositoryWorld {
  readonly disks = new HostDisks(this.hosts.map(({ node }) => node));
  readonly replicas: ReplicaOracle = new ReplicaOracle(
    this.disks,
    (service, path) => this.roleOf(service, path),
    (sight) => this.#stillWrites(sight),
    (source) => this.#isScratchVolume(source),
  );
  readonly repository: RepositoryHost;
  /** Every archive that the repository has received. */
  readonly archives: { readonly service: string; readonly data: string }[] = [];
  /** By `SERVICE SOURCE`, the path at which a spec has last mounted it. */
  readonly lastPaths = new Map<string, string>();
  startCount = 0;
  /** Whether containers write everywhere when they are told to stop. */
  isFlushing = false;
  readonly #commands = new TaskCommands({
    dump: (host, task) => {
      const source = this.#findDatabase(host, task);
      // A running server keeps a directory that has been renamed.
      const mount = this.#containers.get(task.id)?.mounts.find((it) => it.source === source);
      return source && `dump ${this.disks.read(host.name, mount?.location ?? source).join(" ")}`;
    },
    load: (host, task, input) => {
      const source = this.#findDatabase(host, task);
      const files = Object.fromEntries(
        input
          .trim()
          .split(" ")
          .map((it) => [it, it]),
      );
      if (source !== undefined) host.node.write(source, files);
      return source !== undefined;
    },
  });
  readonly #identities = new IdentityOracle(this);
  /** By task ID. */
  readonly #containers = new Map<string, Container>();
  /** By service name, the hosts in the order of the slots that their global tasks stand in for. */
  readonly #standIns = new Map<string, readonly string[]>();
  readonly #lastSpecs = new Map<string, Service["spec"]>();
  readonly #wasScratch = new Map<string, boolean>();
  #scheduled: { readonly atMs: number; readonly event: string }[] = [];

  constructor(seed: number) {
    super(seed);
    this.repository = new RepositoryHost(this, new Random(seed, "repository"));
    const { onCommit, onStep } = this;
    this.onCommit = (commit) => {
      onCommit(commit);
      this.repository.handle(commit);
    };
    this.onStep = () => {
      onStep();
      const due = this.#scheduled.filter(({ atMs }) => atMs <= this.swarm.now);
      this.#scheduled = this.#scheduled.filter((it) => !due.includes(it));
      for (const { event } of due) void this.happen(event);
      this.repository.step();
      this.swarm.settle();
    };
    for (const host of this.hosts) this.#watch(host);
    this.swarm.write((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/backups" }, this.swarm.now));
  }

  get services(): readonly Service[] {
    return this.view
      .find("service", { by: "all" })
      .filter((it) => it.spec.replicatedJob === undefined);
  }

  /** The host that the last deployment has named for relative paths. */
  get homeHost(): string {
    return findHome(this.view, stack)?.hostname || checkoutHost;
  }

  findService(name: string): Service | undefined {
    return this.view.find("service", { by: "name", name })[0];
  }

  /** Returns the mounts of a service's spec, for each slot that it may have. */
  listMounts(service: string): readonly { readonly path: string; readonly source: string }[] {
    const mounts = this.findService(service)?.spec.task.container?.mounts ?? [];
    return mounts.flatMap(({ source, target: path }) =>
      Array.from({ length: slotsMax }, (_, at) => ({
        path,
        source: source.replace("{{.Task.Slot}}", String(at + 1)),
      })),
    );
  }

  /** Whether the replica runs, or its service still has the mount. */
  isMounted({ path, replica, service, source }: Sight): boolean {
    const mounts = this.listMounts(service);
    return (
      this.replicas.isRunning(replica) ||
      mounts.some((it) => (source === "" ? it.path === path : it.source === source))
    );
  }

  roleOf(service: string, path: string): string | undefined {
    // A removed service's containers can still write.
    const spec = this.findService(service)?.spec ?? this.#lastSpecs.get(service);
    if (spec !== undefined) this.#lastSpecs.set(service, spec);
    const [marked, role] = (spec?.annotations.labels[rolesLabel] ?? "").split("=");
    const mounts = spec?.task.container?.mounts ?? [];
    const [own, other] = [path, marked].map((one) => mounts.find(({ target }) => target === one));
    // A read-only view of scratch space is no data either.
    const isView = role === "scratch" && own?.readonly && own.source === other?.source;
    const key = `${service}:${path}`;
    // A scratch mount that is removed together with its mark stays scratch for the container that still has it.
    if (own !== undefined) this.#wasScratch.set(key, marked === path && role === "scratch");
    if (marked === path || isView) return role;
    return this.#wasScratch.get(key) ? "scratch" : undefined;
  }

  /** Whether the volume has writers, and all of them have marked it as scratch. */
  #isScratchVolume(source: string): boolean {
    const ofAnySlot = source.replace(/\d+$/, "{{.Task.Slot}}");
    const roles = this.view.find("service", { by: "all" }).flatMap(({ spec }) =>
      (spec.task.container?.mounts ?? [])
        .filter((it) => it.type === "VOLUME" && !it.readonly)
        .filter((it) => it.source === source || it.source === ofAnySlot)
        .map(({ target }) => this.roleOf(spec.annotations.name, target)),
    );
    return source !== "" && roles.length > 0 && roles.every((it) => it === "scratch");
  }

  /** Includes scratch space, of which the oracle keeps no sight. */
  listRunningMounts(): readonly (Mounted & { host: string })[] {
    return [...this.#containers.values()].flatMap(({ host, mounts }) =>
      mounts.map((it) => ({ ...it, host })),
    );
  }

  /** Lets every running container write. */
  work(isEverywhere: boolean): void {
    this.#noteExits();
    for (const container of this.#containers.values())
      this.replicas.write(container, (path) => isEverywhere || path !== quietPath);
  }

  /** Throws a violation, or else ends the consents to the changes that are complete. */
  judge(): void {
    this.#noteExits();
    this.replicas.releaseScratch(({ path, service, source }) =>
      this.listMounts(service).some((it) => it.path === path && it.source === source),
    );
    this.replicas.judge();
    this.#identities.observe();
    const tasks = this.view
      .find("task", { by: "all" })
      .filter((it) => it.desiredState !== "REMOVE");
    this.replicas.keepOnly(new Set(tasks.map((it) => this.#replicaOf(it))));
    for (const { spec } of this.services)
      for (const { path, source } of this.listMounts(spec.annotations.name))
        this.lastPaths.set(`${spec.annotations.name} ${source}`, path);
    for (const service of this.services)
      for (const replica of this.#listSettled(service).map((it) => this.#replicaOf(it)))
        if (!this.#awaitsMoveWithoutData(replica)) this.replicas.settle(replica);
    for (const service of this.services) this.#acceptWaitingWriter(service);
    const isComplete = (it: Service) => this.isSettled(it) && it.spec.replicated?.replicas !== 0;
    if (this.services.every(isComplete)) this.replicas.settleWriters();
  }

  isSettled(service: Service): boolean {
    return this.#listSettled(service).length === this.countReplicas(service);
  }

  countReplicas({ spec }: Service): number {
    const [constraint] = spec.task.placement?.constraints ?? [];
    return spec.replicated?.replicas ?? (constraint === undefined ? this.hosts.length : 1);
  }

  /** Lets the event happen after some seconds, whichever command is running then. */
  schedule(seconds: number, event: string): void {
    this.#scheduled.push({ atMs: this.swarm.now + seconds * 1000, event });
  }

  get hasScheduled(): boolean {
    return this.#scheduled.length > 0;
  }

  override callNode(nodeId: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    const host = present(this.hostOf(nodeId), nodeId);
    return this.#commands.serve(host, call) ?? super.callNode(nodeId, call, signal);
  }

  begun(): void {}

  saved(job: RepositoryJob, data: string): void {
    if (job.kind === "save") this.archives.push({ service: job.key, data });
  }

  /** The stop oracle does not watch these hosts. */
  override noteDisturbances(): void {}

  protected override async happen(step: string): Promise<boolean> {
    for (const { agent, name } of this.hosts) {
      const isPoweredOff = step === `power-off ${name}`;
      // A rejoin begins with a power cut, unless the host is off already.
      if (isPoweredOff || (step === `rejoin ${name}` && !agent.isCutOff))
        this.replicas.cutOff(this.disks.listLatest(name));
      if (isPoweredOff) agent.hasDeadSession = agent.sessionId !== "";
    }
    if (step.startsWith("rejoin ")) this.replicas.noteRejoin(step.slice(-2));
    const isEvent = super.happen(step);
    if (step === "new-leader") this.repository.changeLeader();
    for (const host of this.hosts) if (step === `rejoin ${host.name}`) this.#watch(host);
    return await isEvent;
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const all = super.extendHandlers({
      ...handlers,
      ListBackups: ({ service }) => ({
        backups: this.repository.catalog.complete.filter(
          (it) => service === "" || it.service === service,
        ),
      }),
    });
    const reviewed = reviewedMethods.map((name) => [
      name,
      async (request: never) => {
        await this.#prepare(name, request);
        return all[name]?.(request);
      },
    ]);
    return { ...all, ...Object.fromEntries(reviewed) };
  }

  /** Does what ControlApi does before a review. */
  async #prepare(
    name: (typeof reviewedMethods)[number],
    request: CheckChangesRequest,
  ): Promise<void> {
    const changes = request.changes ?? [toAdmittedChange(name as AdmittedRpc, request)];
    const intent = readIntent(request);
    const unused = intent?.isReviewed ? [] : listUnusedData(this.view, changes);
    this.silentNodeIds = await requestReports(this.linkToNodes(), unused);
    const paths = intent?.isReviewed ? [] : listNewPaths(this.view, changes, { intent });
    this.pathAnswers = await inspectPaths(this.linkToNodes(), paths);
    const ports = intent?.isReviewed ? [] : listNewPorts(this.view, changes, { intent });
    this.heldPorts = await inspectPorts(this.linkToNodes(), ports);
  }

  /** A simulated node that has not answered at once never will. */
  protected linkToNodes(): Parameters<typeof inspectPaths>[0] {
    const setTimer: Clock["setTimer"] = (_, fire) => {
      const timer = setImmediate(fire);
      return () => clearImmediate(timer);
    };
    const clock = { now: () => this.swarm.now, setTimer };
    return { callNode: new LeaderLink(this, () => false).connect(), clock };
  }

  /** A mark admits a further writer when its service is stored, and that writer may start only after the mark is gone. */
  #acceptWaitingWriter(waiting: Service): void {
    if (this.isSettled(waiting)) return;
    const listWritten = ({ spec }: Service) =>
      (spec.task.container?.mounts ?? []).filter((it) => !it.readonly && it.source !== "");
    const acceptMarked = (marked: Service, partner: Service) => {
      const { name } = marked.spec.annotations;
      for (const { source, target } of listWritten(marked))
        if (
          this.roleOf(name, target) === "shared" &&
          listWritten(partner).some((it) => it.source === source)
        )
          this.replicas.acceptWriters(name, ` ${source}`);
    };
    for (const other of this.services.filter((it) => it !== waiting)) {
      acceptMarked(other, waiting);
      acceptMarked(waiting, other);
    }
  }

  /** Returns the running tasks, unless the service is being updated. */
  #listSettled({ id: serviceId, updateStatus }: Service): readonly Task[] {
    // A global service's update completes without the tasks on nodes that are paused, or still being drained.
    const isActive = ({ nodeId }: Task) =>
      this.view.get("node", nodeId)?.spec.availability === "ACTIVE";
    if (updateStatus !== undefined && !updateStatus.state.endsWith("COMPLETED")) return [];
    return this.view
      .find("task", { by: "service", serviceId })
      .filter((it) => it.desiredState === "RUNNING" && this.#containers.has(it.id))
      .filter((it) => it.slot > 0 || isActive(it));
  }

  /** Whether the replica runs, or its service has kept the mount writable. */
  #stillWrites({ path, replica, service }: Sight): boolean {
    const mounts = this.findService(service)?.spec.task.container?.mounts ?? [];
    return (
      this.replicas.isRunning(replica) || mounts.some((it) => it.target === path && !it.readonly)
    );
  }

  /** Such a move continues after its command has timed out. */
  #awaitsMoveWithoutData(replica: string): boolean {
    const move = findRecord(this.view, moveRecords, replica);
    return move?.skipsCopy === true && !move.isDrain && !isMoveOver(move);
  }

  #findDatabase({ node }: VolumeHost, task: Task): string | undefined {
    if (this.roleOf(task.serviceAnnotations.name, databasePath) === "scratch") return undefined;
    return node.dataOf(task).find((it) => it.target === databasePath && it.isWritable)?.source;
  }

  #watch(host: VolumeHost): void {
    host.unwatch();
    host.node.imageVolumes.set("store", [imageVolume]);
    host.agent.isJobBroken = ({ spec }) => spec.container?.args[0] === "fail";
    const { enter } = host.agent;
    host.agent.enter = async (task, state) => {
      const stopping = state === "SHUTDOWN" && this.isFlushing && this.#containers.get(task.id);
      if (stopping) this.replicas.write(stopping, () => true);
      const refusal = await enter(task, state);
      const isLost = host.agent.tasks.get(task.id)?.state === "FAILED";
      if (state === "RUNNING" && refusal === undefined && !isLost)
        this.guard(() => this.#start(host, task));
      return refusal;
    };
  }

  #start({ name: host, node }: VolumeHost, task: Task): void {
    const isOfStack = task.serviceAnnotations.name.startsWith(`${stack}_`);
    const mounts = node.dataOf(task).map(({ isWritable, source, target: path }) => ({
      path,
      source: isNamedByUser(source) ? source : "",
      location: source,
      isWritable,
      isInCheckout:
        [checkoutHost, this.homeHost].includes(host) &&
        isOfStack &&
        source.startsWith(`${projectDirs.local}/`),
      hasPinnedWriter: this.view
        .find("task", { by: "node", nodeId: task.nodeId })
        .filter((it) => isWanted(it) && it.spec.placement?.constraints.length)
        .some((it) =>
          it.spec.container?.mounts.some((one) => one.source === source && !one.readonly),
        ),
    }));
    const isGlobal = this.view.get("service", task.serviceId)?.spec.global !== undefined;
    const owner = this.view.get(
      "service",
      ownerIdOf({ annotations: task.serviceAnnotations }) ?? "",
    );
    if (owner && task.spec.container?.args[0] === "ok")
      this.replicas.checkHook(owner.spec.annotations.name, host, mounts);
    this.#noteExits();
    this.#identities.start(task, host, mounts);
    // The job that loads a backup is no replica.
    if ((task.slot === 0 && !isGlobal) || mounts.some(({ location }) => isStaging(location)))
      return;
    const { serviceAnnotations, serviceId, spec } = task;
    const isPinned = isGlobal || (spec.placement?.constraints.length ?? 0) > 0;
    const [service, replica] = [serviceAnnotations.name, this.#replicaOf(task)];
    const container = { service, serviceId, replica, host, isPinned, isGlobal, mounts };
    if (!isGlobal) this.#noteSlot(service, task.slot, host);
    this.#containers.set(task.id, container);
    this.startCount += 1;
    this.replicas.start(container);
    this.replicas.write(container, (path) => path !== quietPath);
  }

  #noteExits(): void {
    for (const [id, container] of this.#containers) {
      const states = this.hosts.map(({ agent }) => agent.tasks.get(id)?.state);
      if (states.includes("RUNNING") || states.includes("STARTING")) continue;
      this.#containers.delete(id);
      this.replicas.stop(container);
    }
  }

  /** If the service becomes global, the task on this host succeeds the slot, unless it succeeds a lower one. */
  #noteSlot(service: string, slot: number, host: string): void {
    const hosts = this.#standIns.get(service) ?? this.disks.hosts;
    const [at, other] = [hosts.indexOf(host), hosts[slot - 1]];
    if (at >= slot && other)
      this.#standIns.set(service, hosts.with(at, other).with(slot - 1, host));
  }

  #replicaOf({ nodeId, serviceAnnotations: { name }, slot }: Task): string {
    const hosts = this.#standIns.get(name) ?? this.disks.hosts;
    return `${name}.${slot || hosts.indexOf(this.hostOf(nodeId)?.name ?? "") + 1}`;
  }
}
