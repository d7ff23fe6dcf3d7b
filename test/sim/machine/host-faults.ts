// The faults of a host that is sick but not dead. They last long enough for the swarm to react to them.
import type { EventTarget } from "../engine/event-queue.ts";
import { Random } from "../engine/random.ts";
import type { World } from "../engine/world.ts";
import type { HostFaultName } from "../run-config.ts";
import type { SimAgent } from "./agent.ts";
import type { Cluster } from "./cluster.ts";
import type { EngineState } from "./executor.ts";
import type { SimManager } from "./manager.ts";

export class HostFaults implements EventTarget {
  readonly name = "host faults";
  readonly epoch = 0;
  readonly pausedUntilMs = 0;
  readonly #world: World;
  readonly #cluster: Cluster;
  readonly #random: Random;

  readonly #causes: Readonly<Record<HostFaultName, (lastsMs: number, agent: SimAgent) => void>> = {
    "engine stopped": (lastsMs, agent) => this.#spoilEngine(agent, "stopped", lastsMs, "all"),
    "live restore": (lastsMs, agent) => this.#spoilEngine(agent, "stopped", lastsMs, "some"),
    "engine hung": (lastsMs, agent) => this.#spoilEngine(agent, "hung", lastsMs, "some"),
    "starts fail": (lastsMs, agent) => this.#spoilEngine(agent, "cannot start", lastsMs, "some"),
    "leader's disk hung": (lastsMs) => this.#hangDisk(this.#cluster.leader(), lastsMs),
    "follower's disk hung": (lastsMs) => {
      const leader = this.#cluster.leader();
      const followers = this.#cluster.known().filter((manager) => manager !== leader);
      this.#hangDisk(this.#random.pick(followers), lastsMs);
    },
    "node cut": (lastsMs, agent) => this.#cut(agent, lastsMs),
    "all nodes cut": (lastsMs) => {
      const staggerMs = lastsMs * this.#random.pick([0.01, 0.1, 0.5]);
      for (const agent of this.#cluster.agents)
        this.#cut(agent, lastsMs - this.#random.between(0, staggerMs));
    },
    flapping: (lastsMs, agent) => this.#flap(agent, lastsMs),
  };

  constructor(world: World, cluster: Cluster, seed: number) {
    this.#world = world;
    this.#cluster = cluster;
    this.#random = new Random(seed, this.name);
  }

  /** The fault clears itself within `lastsMs`. */
  inject(name: HostFaultName, lastsMs: number): void {
    const { agents } = this.#cluster;
    if (agents.length === 0) return;
    this.#world.note(this.name, name, Math.round(lastsMs));
    this.#causes[name](lastsMs, this.#random.pick(agents));
  }

  handle(_: string, action: unknown): boolean {
    (action as () => void)();
    return true;
  }

  #later(delayMs: number, label: string, action: () => void): void {
    this.#world.post(delayMs, this, label, action);
  }

  #spoilEngine(agent: SimAgent, state: EngineState, lastsMs: number, dying: "all" | "some"): void {
    if (agent.executor.engine !== "healthy") return;
    agent.setEngine(state);
    for (const { id } of agent.executor.running()) {
      if (dying === "all") agent.killContainer(id);
      else if (this.#random.chance(0.4))
        this.#later(this.#random.between(0, lastsMs / 3), "kill", () => agent.killContainer(id));
    }
    this.#later(lastsMs, "repair", () => agent.setEngine("healthy"));
  }

  #hangDisk(manager: SimManager | undefined, lastsMs: number): void {
    if (manager === undefined) return;
    this.#world.note(manager.name, "disk hangs");
    manager.disk.hungUntilMs = Math.max(manager.disk.hungUntilMs, this.#world.nowMs + lastsMs);
  }

  #cut({ address, name }: SimAgent, lastsMs: number): void {
    const { network } = this.#cluster;
    const managers = [...this.#cluster.managers];
    const change = (verb: "cut" | "heal"): void => {
      this.#world.note(name, verb);
      for (const manager of managers) {
        network[verb](address, manager.address);
        network[verb](manager.address, address);
      }
    };
    change("cut");
    this.#later(lastsMs, "reconnect", () => change("heal"));
  }

  /** Some outages are shorter than the heartbeat timeout, and some are longer. */
  #flap(agent: SimAgent, lastsMs: number): void {
    const offMs = Math.min(lastsMs, this.#random.between(3000, 25_000));
    const periodMs = offMs + this.#random.between(2000, 15_000);
    this.#cut(agent, offMs);
    if (periodMs < lastsMs)
      this.#later(periodMs, "flap", () => this.#flap(agent, lastsMs - periodMs));
  }
}
