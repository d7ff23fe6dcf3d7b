// Checks what the containers get from their agents: a replica with data keeps its hostname and its addresses, a job that
// stands in for it has its hostname, and no two containers that the swarm can reach have one address.

import type { Task } from "../../../packages/proto/gen/types.ts";
import type { ReplicaWorld } from "./replica-world.ts";
import type { Mounted } from "./sights.ts";
import { Violation } from "./violation.ts";

interface Seen {
  readonly taskId: string;
  readonly hostname: string;
  readonly addresses: readonly string[];
  /** Whether the container has run with data under safe defaults. */
  isBinding: boolean;
  /** The locations of its data, under the present roles of its mounts. */
  readonly listData: () => readonly string[];
}

export class IdentityOracle {
  readonly #world: ReplicaWorld;
  /** By `SERVICE.SLOT`, the last container. */
  readonly #last = new Map<string, Seen>();

  constructor(world: ReplicaWorld) {
    this.#world = world;
  }

  start(task: Task, host: string, mounts: readonly Mounted[]): void {
    const addresses = listAddresses(task);
    for (const other of this.#listRunning())
      if (other.id !== task.id && listAddresses(other).some((it) => addresses.includes(it)))
        throw new Violation("address", `${nameOf(task)} on ${host} has that of ${nameOf(other)}`);
    const hostname = task.spec.container?.hostname || task.id.slice(0, 12);
    if (task.jobIteration !== undefined) this.#checkStandIn(task, hostname);
    if (task.slot === 0 || task.jobIteration !== undefined) return;
    const { name } = task.serviceAnnotations;
    const listData = () =>
      mounts
        .filter((it) => it.isWritable && this.#world.roleOf(name, it.path) === undefined)
        .map(({ location }) => location);
    const isBinding = this.#isSafe && listData().length > 0;
    const last = this.#last.get(nameOf(task));
    const [before, after] = [last, { hostname, addresses }].map((it) => it && describe(it));
    const hasSameData = last?.listData().some((it) => listData().includes(it));
    if (isBinding && last?.isBinding && hasSameData && before !== after)
      throw new Violation("identity", `${nameOf(task)} has had ${before}, but has ${after}`);
    // A renamed service has taken the identity over.
    for (const [key, it] of this.#last)
      if (it.hostname === hostname && key !== nameOf(task)) this.#last.delete(key);
    // An image's first VOLUME is known only once its container has a name, which binds from when it serves.
    const isNamed = isBinding && task.spec.container?.hostname !== "";
    const seen = { taskId: task.id, hostname, addresses, isBinding: isNamed, listData };
    this.#last.set(nameOf(task), seen);
  }

  /** A switch to safe defaults binds the containers that are running. A mark on a mount releases them. */
  observe(): void {
    for (const seen of this.#last.values()) {
      const { desiredState, status } = this.#world.view.get("task", seen.taskId) ?? {};
      if (desiredState === "RUNNING" && status?.state === "RUNNING")
        seen.isBinding = this.#isSafe && seen.listData().length > 0;
    }
  }

  #checkStandIn({ serviceAnnotations: { labels, name }, spec }: Task, hostname: string): void {
    const owner = this.#world.view.get("service", labels["swarmkit.ts.run-of"] ?? "");
    const isLoader = /-(restore|verify)-/.test(name) && spec.container?.mounts.length;
    const replicas = [...this.#last].filter(([key]) =>
      key.startsWith(`${owner?.spec.annotations.name}.`),
    );
    if (!isLoader || replicas.length === 0 || !replicas.every(([, it]) => it.isBinding)) return;
    if (!replicas.some(([, it]) => it.hostname === hostname))
      throw new Violation("identity", `${name} has the hostname ${hostname}, which no replica has`);
  }

  get #isSafe(): boolean {
    const [cluster] = this.#world.view.find("cluster", { by: "all" });
    return cluster?.spec.annotations.labels["swarmkit.ts.defaults"] === "safe";
  }

  #listRunning(): readonly Task[] {
    return this.#world.hosts
      .filter(({ isConnected }) => isConnected)
      .flatMap(({ agent }) => [...agent.tasks.values()])
      .flatMap(({ state, task }) => (state === "RUNNING" ? task : []));
  }
}

function nameOf({ serviceAnnotations, slot }: Task): string {
  return `${serviceAnnotations.name}.${slot}`;
}

function describe({ addresses, hostname }: Pick<Seen, "addresses" | "hostname">): string {
  return [hostname, ...addresses].join(" ");
}

function listAddresses({ networks }: Task): readonly string[] {
  return networks.flatMap(({ addresses, network }) => (network?.spec.ingress ? [] : addresses));
}
