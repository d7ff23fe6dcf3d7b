// A host of the volume sequences: a simulated node, whose tasks write to all of their mounts and tell the oracles.
import type { Task, TaskState } from "../../../packages/proto/gen/types.ts";
import type { ListedContainer } from "../../../packages/spec/src/local-data/read-model/writers.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import type { Files, Share } from "../node/memory-files.ts";
import { SimulatedNode } from "../node/simulated-node.ts";
import {
  type Access,
  type DataOracle,
  type OracleHost,
  type Write,
  writePattern,
} from "./data-oracle.ts";
import { singleFile } from "./stack-steps.ts";
import type { StopOracle } from "./stop-oracle.ts";
import { isHostPath, isStaging, mountsOf, projectDirs, sharePath } from "./task-mounts.ts";

export interface HostWorld {
  readonly swarm: SwarmWorld;
  readonly oracle: DataOracle;
  readonly stops: StopOracle;
  /** The command that is running. */
  readonly line: string;
  isSticky(task: Task): boolean;
  noteAvailability(): void;
  noteDisturbances(): void;
  /** Runs the step, and reports its error instead of letting the product take it for a failure of its own. */
  guard(step: () => void): void;
  activated(activation: Activation): void;
}

/** A node has put a staging volume in the place of a volume or a directory. */
export interface Activation {
  readonly host: VolumeHost;
  readonly source: string;
  readonly staging: string;
  /** The slot that the request names as the writer, or 0. */
  readonly slot: number;
  readonly replaced: Write | undefined;
  readonly keptAs: string | undefined;
}

export class VolumeHost implements OracleHost {
  readonly name: string;
  readonly node: SimulatedNode;
  agent!: FakeAgent;
  unavailableAt = Number.NEGATIVE_INFINITY;
  isKnown = true;
  powerOffCount = 0;
  earlierIds: readonly string[] = [];
  /** While true, tasks write to their volumes and then fail their health check. */
  isUnhealthy = false;
  /** Makes the next activation fail: before the node acts, or when only its response is left. */
  activationFault: "request" | "response" | undefined;
  readonly #world: HostWorld;
  /** The writable mounts of each container, by task ID. */
  readonly #writers = new Map<string, readonly Access[]>();
  readonly #writtenPaths = new Set<string>();
  /** The last write of each source before the request that is replacing it. */
  readonly #replaced = new Map<string, Write | undefined>();

  constructor(world: HostWorld, name: string, share: Share, keepsMarkers: boolean) {
    this.#world = world;
    this.name = name;
    this.node = new SimulatedNode({ hostname: name, now: () => world.swarm.now, keepsMarkers });
    this.node.mount(sharePath, share);
    for (const dir of Object.values(projectDirs))
      this.node.write(`${dir}/${singleFile}`, { "": "unwritten" });
    this.#watchCommands();
    this.#watchTransfers();
  }

  get isConnected(): boolean {
    return !this.agent.isCutOff && this.agent.sessionId !== "";
  }

  run(agent: FakeAgent): void {
    const world = this.#world;
    this.agent = agent;
    this.node.attach(world.swarm, agent);
    const { beforeSession, enter } = agent;
    agent.namesContainers = true;
    agent.isJobRunning = isLoader;
    agent.beforeSession = () => {
      if (!this.isKnown) this.earlierIds = this.#listPlacedIds();
      this.isKnown ||= world.swarm.view.get("node", agent.nodeId) !== undefined;
      // The users of the volumes may follow them to a host that has returned.
      if (this.unavailableAt === Number.POSITIVE_INFINITY)
        world.stops.disturbNamed(this.listVolumes(), []);
      return beforeSession();
    };
    agent.enter = async (task, state) => {
      const refusal = await enter(task, state);
      const isLost = agent.tasks.get(task.id)?.state === "FAILED";
      if (refusal !== undefined || isLost || isLoader(task)) return refusal;
      world.guard(() => this.#enter(task, state));
      return state === "RUNNING" && this.isUnhealthy ? "unhealthy container" : undefined;
    };
  }

  /** Hides the host from the world's oracles, and stops its tasks from writing. */
  unwatch(): void {
    const { after, before } = this.node;
    for (const hooks of [before, after])
      for (const name of Object.keys(hooks)) Reflect.deleteProperty(hooks, name);
    this.node.onRemove = () => undefined;
    this.node.attach(this.#world.swarm, this.agent);
  }

  powerOff(): void {
    this.powerOffCount += 1;
    this.agent.isCutOff = true;
    this.agent.loseAll();
    this.node.restart();
  }

  /** Lets every running task write. */
  work(): void {
    for (const { id } of this.listRunning())
      for (const access of this.#writers.get(id) ?? []) this.#world.oracle.write(access);
  }

  read(source: string): Write | undefined {
    return this.#findLast(this.node.read(source));
  }

  write(source: string, text: string): void {
    const files = Object.entries(this.node.read(source) ?? {});
    const [name = "data"] = files.find(([own, old]) => own === "" || writePattern.test(old)) ?? [];
    this.node.write(source, { [name]: text });
    if (isHostPath(source)) this.#writtenPaths.add(source);
  }

  listSources(): readonly string[] {
    return [...this.listVolumes(), ...this.#writtenPaths];
  }

  listVolumes(): readonly string[] {
    return this.node.listVolumes().filter((name) => !isStaging(name));
  }

  listRunning(): readonly Task[] {
    return [...this.agent.tasks.values()].flatMap(({ task, state }) =>
      state === "RUNNING" ? [task] : [],
    );
  }

  findUsers(source: string, access: "write" | "any"): readonly Task[] {
    return this.listRunning().filter((task) =>
      mountsOf(task).some((it) => it.source === source && (it.isWritable || access === "any")),
    );
  }

  /** The host's own `docker volume rm`, which spares a volume that a container has. */
  remove(volume: string): void {
    const isUsed = ({ Mounts }: ListedContainer) => Mounts?.some(({ Name }) => Name === volume);
    if (!this.listVolumes().includes(volume) || this.node.listContainers().some(isUsed)) return;
    const last = this.read(volume);
    this.node.remove(volume);
    this.#world.oracle.removed(this, volume, last, true);
  }

  /** The host's own `docker system prune -a --volumes`, some time after its last periodic report. */
  async prune(): Promise<void> {
    if (!this.isConnected) return;
    await this.node.report();
    for (const [volume, files] of this.node.prune()) this.#removed(volume, files, false);
  }

  #removed(volume: string, files: Files | undefined, isForced: boolean): void {
    if (!isStaging(volume))
      this.#world.oracle.removed(this, volume, this.#findLast(files), isForced);
  }

  #findLast(files: Files | undefined): Write | undefined {
    return this.#world.oracle.find(Object.values(files ?? {}).join());
  }

  #watchCommands(): void {
    const [world, { before, after }] = [this.#world, this.node];
    this.node.onRemove = (volume, files) =>
      world.guard(() => this.#removed(volume, files, world.line.includes("--force")));
    after.export = ({ volume, query }) => {
      // Only a backup has a trailer. Naming the node is a choice.
      if (query.trailer !== undefined || world.line.includes("--node")) return;
      const access = { who: "an export", host: this, source: volume, stream: volume };
      world.guard(() => world.oracle.open({ ...access, isSticky: true }));
    };
    before.import = ({ volume }) => void this.#replaced.set(volume, this.read(volume));
    after.import = ({ volume: source }, { keptAs }) =>
      world.guard(() => {
        const { oracle } = world;
        const replaced = this.#replaced.get(source);
        // The scheduler cannot know of a volume's first data before it exists.
        const concurrentIds = oracle.latestOf(source).length === 0 ? this.#listPlacedIds() : [];
        oracle.arrive({ host: this, source, stream: source, replaced, concurrentIds });
        oracle.kept(this, source, replaced, keptAs);
      });
  }

  #watchTransfers(): void {
    const [world, { before, after }] = [this.#world, this.node];
    before.activate = ({ volume }) => {
      this.#failActivation("request");
      this.#replaced.set(volume, this.read(volume));
    };
    after.activate = ({ volume: source, query: { marker, staging } }, { keptAs }) => {
      const slot = Number(/\d+$/.exec(marker?.writer ?? "")?.[0] ?? 0);
      const replaced = this.#replaced.get(source);
      if (isHostPath(source)) this.#writtenPaths.add(source);
      world.guard(() => world.activated({ host: this, source, staging, slot, replaced, keptAs }));
      this.#failActivation("response");
    };
    after.handover = ({ volume }) => world.oracle.movedFrom(this, volume);
  }

  #failActivation(fault: typeof this.activationFault): void {
    if (this.activationFault !== fault) return;
    this.activationFault = undefined;
    throw new Error("the connection to the node was lost");
  }

  #enter(task: Task, state: TaskState): void {
    const { stops } = this.#world;
    const service = task.serviceAnnotations.name;
    if (state === "RUNNING") {
      stops.disturb(service);
      for (const mount of mountsOf(task)) stops.uses(service, mount, this.name);
      this.#start(task);
    }
    if (state !== "SHUTDOWN" || !this.#writers.delete(task.id)) return;
    this.#world.noteAvailability();
    this.#world.noteDisturbances();
    stops.stopped(service, `${service}.${task.slot} on ${this.name}`);
  }

  #start(task: Task): void {
    const { oracle } = this.#world;
    this.#world.noteAvailability();
    const who = `${task.serviceAnnotations.name}.${task.slot}`;
    const mounts = mountsOf(task);
    const writers = mounts.flatMap(({ source, stream, isWritable }) => {
      const isSticky = this.#world.isSticky(task);
      const access = { who, host: this, source, stream, isSticky, taskId: task.id };
      oracle.open(access);
      if (isWritable) oracle.write(access);
      return isWritable ? [access] : [];
    });
    this.#writers.set(task.id, writers);
    for (const { source } of this.node.dataOf(task))
      if (!mounts.some((it) => it.source === source)) this.node.write(source, { cache: who });
  }

  #listPlacedIds(): readonly string[] {
    const tasks = this.#world.swarm.view.find("task", { by: "all" });
    return tasks.filter(({ nodeId }) => nodeId !== "").map(({ id }) => id);
  }
}

/** A job that runs on staging volumes waits for its commands, and writes nothing by itself. */
function isLoader(task: Task): boolean {
  return mountsOf(task).some(({ source }) => isStaging(source));
}
