// A simulated host with local volumes: its disk, its containers, and the requests that its engine and swarmd answer.
import type { Task } from "../../../packages/proto/gen/types.ts";
import type { EngineCall } from "../../../packages/swarmctl/src/client/engine-call.ts";
import type { FakeEngineReply } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import type { Access, Contents, DataOracle, OracleHost } from "./data-oracle.ts";
import { HostMarkers } from "./host-markers.ts";

/** Each replica has its own data in the volume of this name. All other volumes have one history. */
export const perNodeVolume = "shard";

export interface HostWorld {
  readonly swarm: SwarmWorld;
  readonly oracle: DataOracle;
  /** The command that is running. */
  readonly line: string;
  isSticky(task: Task): boolean;
  noteAvailability(): void;
}

export interface TaskMount extends Pick<Access, "volume" | "stream"> {
  readonly isWritable: boolean;
}

export function mountsOf({ spec, slot }: Pick<Task, "spec" | "slot">): readonly TaskMount[] {
  const named = (spec.container?.mounts ?? []).filter(({ source }) => source !== "");
  return named.map(({ source, readonly }) => {
    const volume = source.replace("{{.Task.Slot}}", String(slot));
    return { volume, stream: streamOf(volume, slot), isWritable: !readonly };
  });
}

/** The volumes of a restored copy of a service have a prefix. */
export function streamOf(volume: string, slot: number): string {
  return volume.endsWith(perNodeVolume) ? `${volume}.${slot}` : volume;
}

export class VolumeHost implements OracleHost {
  readonly name: string;
  readonly volumes = new Map<string, Contents>();
  /** Undefined if the host runs a release that keeps none. */
  readonly markers: HostMarkers | undefined;
  /** The volumes that a container outside the swarm writes to. */
  readonly unmanaged = new Set<string>();
  /** The host paths that such a container writes to. */
  readonly boundPaths: string[] = [];
  agent!: FakeAgent;
  unavailableAt = Number.NEGATIVE_INFINITY;
  isKnown = true;
  earlierIds: readonly string[] = [];
  /** While true, tasks write to their volumes and then fail their health check. */
  isUnhealthy = false;
  readonly #world: HostWorld;
  /** The writable mounts of each container, by task ID. */
  readonly #writers = new Map<string, readonly Access[]>();

  constructor(world: HostWorld, name: string, keepsMarkers: boolean) {
    this.#world = world;
    this.name = name;
    this.markers = keepsMarkers ? new HostMarkers(name, this.volumes) : undefined;
  }

  get isConnected(): boolean {
    return !this.agent.isCutOff && this.agent.sessionId !== "";
  }

  run(agent: FakeAgent): void {
    this.agent = agent;
    agent.beforeSession = () => {
      if (!this.isKnown) this.earlierIds = this.#listPlacedIds();
      this.isKnown ||= this.#world.swarm.view.get("node", agent.nodeId) !== undefined;
      this.report();
      return undefined;
    };
    agent.enter = (task, state) => {
      if (state !== "READY" && state !== "RUNNING") return undefined;
      const refusal = this.markers?.admit(task, state === "RUNNING", this.#world.swarm.now);
      if (refusal !== undefined) return refusal;
      for (const { volume } of mountsOf(task))
        this.volumes.set(volume, this.volumes.get(volume) ?? []);
      if (state === "READY") return undefined;
      this.#start(task);
      return this.isUnhealthy ? "unhealthy container" : undefined;
    };
  }

  report(): void {
    this.markers?.report(this.#world.swarm, this.agent.nodeId);
  }

  /** Lets every running task write. */
  work(): void {
    for (const { id } of this.#listRunning())
      for (const access of this.#writers.get(id) ?? []) this.#world.oracle.write(access);
  }

  findUsers(volume: string, access: "write" | "any"): readonly Task[] {
    return this.#listRunning().filter((task) =>
      mountsOf(task).some((it) => it.volume === volume && (it.isWritable || access === "any")),
    );
  }

  /** Returns the volume that keeps the old contents, if there were any. */
  replace(
    volume: string,
    contents: Contents,
    move?: Parameters<HostMarkers["replace"]>[3],
  ): string | undefined {
    const old = this.volumes.get(volume) ?? [];
    const keptAs = `${volume}.replaced-${this.#world.swarm.now}`;
    this.markers?.replace(volume, keptAs, this.#world.swarm.now, move);
    if (old.length > 0) this.volumes.set(keptAs, old);
    this.volumes.set(volume, contents);
    return old.length > 0 ? keptAs : undefined;
  }

  remove(volume: string, isForced: boolean): void {
    const contents = this.volumes.get(volume) ?? [];
    this.volumes.delete(volume);
    this.markers?.remove(volume);
    this.#world.oracle.removed(contents, isForced);
  }

  /** The host's own `docker system prune -a --volumes`, some time after its last periodic report. */
  prune(): void {
    if (!this.isConnected) return;
    this.report();
    for (const volume of [...this.volumes.keys()]) {
      const isUsed = this.markers?.kept.has(volume) || this.findUsers(volume, "any").length > 0;
      if (!isUsed) this.remove(volume, false);
    }
  }

  answer({ method, path }: EngineCall): FakeEngineReply {
    const [route = "", query = ""] = decodeURIComponent(path).split("?");
    const [, volume = "", operation] = /\/volumes\/([^/]+)\/?(.*)/.exec(route) ?? [];
    const Volumes = [...this.volumes.keys()].map((Name) => ({ Name, Labels: null }));
    if (route === "/version") return { body: { ApiVersion: "1.41" } };
    if (route === "/volumes" || route === "/system/df") return { body: { Volumes } };
    if (route === "/containers/json") return { body: this.#listContainers(query) };
    if (operation === "inspect") {
      this.report();
      this.#world.swarm.settle();
      return {
        body: {
          hasFiles: this.volumes.get(volume)?.length !== 0 && this.volumes.has(volume),
          isModified: false,
        },
      };
    }
    if (operation === "import") return this.#import(volume, query === "replace");
    if (!this.volumes.has(volume)) return { status: 404, body: { message: "no such volume" } };
    if (method === "DELETE") this.remove(volume, this.#world.line.includes("--force"));
    // Naming the node is a choice.
    else if (!this.#world.line.includes("--node"))
      this.#world.oracle.open({
        who: "an export",
        host: this,
        volume,
        stream: volume,
        isSticky: true,
      });
    return { body: {} };
  }

  #listContainers(query: string): readonly object[] {
    const users = this.findUsers(/"volume":\["(.+?)"/.exec(query)?.[1] ?? "", "any");
    const Mounts = [...this.unmanaged].map((Name) => ({ Name, Destination: "/a", RW: true }));
    const binders = this.boundPaths.map((Source) => ({
      Id: "binder",
      Mounts: [{ Source, RW: true }],
    }));
    const all = [
      ...users.map(({ id }) => ({ Id: id })),
      ...(Mounts.length > 0 ? [{ Id: "compose", Mounts }] : []),
      ...(query.includes('"volume"') ? [] : binders),
    ];
    return all.map((it) => ({ ...it, Names: [`/${it.Id}`], State: "running", Labels: null }));
  }

  #import(volume: string, replaces: boolean): FakeEngineReply {
    const old = this.volumes.get(volume);
    const refuse = (message: string) => ({ status: 409, body: { message } });
    if (this.findUsers(volume, "any").length > 0) return refuse(`volume ${volume} is in use`);
    if (old?.length && !replaces) return refuse(`volume ${volume} is not empty`);
    const { oracle } = this.#world;
    // The scheduler cannot know of a volume's first data before it exists.
    const isFirst = oracle.latestOf(volume).length === 0;
    const contents = oracle.import(volume, isFirst ? this.#listPlacedIds() : [], old);
    return { body: { keptAs: this.replace(volume, contents) } };
  }

  #start(task: Task): void {
    const { oracle } = this.#world;
    this.#world.noteAvailability();
    const who = `${task.serviceAnnotations.name}.${task.slot}`;
    const writers = mountsOf(task).flatMap(({ volume, stream, isWritable }) => {
      const isSticky = this.#world.isSticky(task);
      const access = { who, host: this, volume, stream, isSticky, taskId: task.id };
      oracle.open(access);
      if (isWritable) oracle.write(access);
      return isWritable ? [access] : [];
    });
    this.#writers.set(task.id, writers);
  }

  #listPlacedIds(): readonly string[] {
    const tasks = this.#world.swarm.view.find("task", { by: "all" });
    return tasks.filter(({ nodeId }) => nodeId !== "").map(({ id }) => id);
  }

  #listRunning(): readonly Task[] {
    return [...this.agent.tasks.values()].flatMap(({ task, state }) =>
      state === "RUNNING" ? [task] : [],
    );
  }
}
