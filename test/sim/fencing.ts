// The last phase of some runs. The node of a fenced singleton suffers one fault at a time, while the operator changes the
// service. The checks see only containers, never the store.
import type { Task } from "../../packages/proto/gen/types.ts";
import type { Endpoint } from "./engine/network.ts";
import { Random } from "./engine/random.ts";
import { Violation } from "./engine/world.ts";
import type { SimAgent } from "./machine/agent.ts";
import { deploy, NamedServices, update } from "./machine/named-services.ts";
import type { MaintenanceOptions } from "./maintenance.ts";
import { type FencingFault, healingMsMax } from "./run-config.ts";
import { drainFormerManagers } from "./sick-hosts.ts";

const name = "fenced";
const agentsMin = 3;
/** The fastest clock runs 10% faster than the slowest, which is the documented bound. */
const clockRates = [0.95, 0.95, 1, 1.045, 1.045];
/** Covers an election, the detection of a lost node by a new leader, and the operator's change. */
const failoverMarginMs = 75_000;

export class Fencing {
  readonly #options: MaintenanceOptions;
  readonly #random: Random;
  readonly #services: NamedServices;
  readonly #durationMs: number;
  readonly #graceMs: number;
  #startsCount = 0;

  constructor(options: MaintenanceOptions) {
    const { cluster, seed } = options;
    this.#options = options;
    this.#random = new Random(seed, "fencing");
    this.#services = new NamedServices((label, change) =>
      cluster.operator.requestWrite(label, change),
    );
    this.#durationMs = this.#random.pick([5000, 20_000, 40_000]);
    this.#graceMs = this.#random.pick([0, 2000, 10_000]);
  }

  run(names: readonly FencingFault[]): void {
    const { cluster, world } = this.#options;
    const { operator } = cluster;
    for (let number = cluster.agents.length + 1; number <= agentsMin; number += 1)
      operator.joinAgent(`agent-${number}`);
    this.#awaitOperator();
    drainFormerManagers(cluster);
    for (const { clock, timers } of [...cluster.managers, ...cluster.agents]) {
      clock.setRate(this.#random.pick(clockRates), world.nowMs);
      timers.rearm();
    }
    for (const { executor } of cluster.agents) executor.observers.push(this);
    this.#create();
    for (const fault of names) this.#suffer(fault, this.#settle());
    this.#settle();
  }

  sawStart(task: Task): void {
    if (task.serviceAnnotations.name !== name) return;
    this.#startsCount += 1;
    const hosts = this.#listHosts().map((agent) => agent.name);
    if (hosts.length > 1)
      throw new Violation("fencing", `with ${task.id}, ${name} runs on ${hosts}`);
  }

  /** Lists an agent once for each live container of the service. */
  #listHosts(): readonly SimAgent[] {
    return this.#options.cluster.agents.flatMap((agent) =>
      agent.executor
        .running()
        .flatMap((task) => (task.serviceAnnotations.name === name ? agent : [])),
    );
  }

  #create(): void {
    const stopGracePeriod = { seconds: this.#graceMs / 1000, nanos: 0 };
    this.#services.create(name, {
      policies: { "stop-after": `${this.#durationMs}ms` },
      replicated: { replicas: 1 },
      task: { container: { image: "fenced:0", stopGracePeriod } },
    });
  }

  #suffer(fault: FencingFault, holder: SimAgent): void {
    const { cluster } = this.#options;
    const limitMs = 2 * (this.#durationMs + this.#graceMs) + failoverMarginMs;
    const startsCount = this.#startsCount;
    this.#inject(fault, holder, limitMs);
    if (fault === "brief faults") {
      this.#wait(this.#durationMs + this.#graceMs + 10_000);
      const isKept = this.#startsCount === startsCount && this.#listHosts().length === 1;
      if (isKept || this.#durationMs < 20_000) return;
      throw new Violation("healthy tasks stay", `brief faults have fenced ${name}`);
    }
    if (this.#random.chance(0.5)) this.#change();
    // Otherwise the fault ends at any stage of the failover.
    if (this.#random.chance(0.75))
      this.#expect("failover", limitMs, () => this.#listHosts().some((it) => it !== holder));
    else this.#wait(this.#random.between(0, 2 * this.#durationMs));
    cluster.network.healAll();
    holder.setEngine("healthy");
    if (!holder.isUp) holder.start();
    this.#wait(holder.pausedUntilMs - this.#options.world.nowMs);
  }

  #inject(fault: FencingFault, holder: SimAgent, limitMs: number): void {
    const { cluster, world } = this.#options;
    const leader = cluster.leader();
    const mostMs = this.#durationMs * this.#random.between(0.5, 0.75);
    world.note("fencing", fault, holder.name);
    const causes: Record<FencingFault, () => void> = {
      cut: () => this.#isolate([holder]),
      pause: () => holder.pause(world.nowMs + limitMs),
      kill: () => holder.crash("killed"),
      "power failure": () => holder.crash("power"),
      "hung engine": () => {
        holder.setEngine("hung");
        this.#update();
      },
      "new leader": () => {
        this.#isolate([holder]);
        this.#wait(this.#random.between(0, mostMs));
        leader?.crash("power");
        this.#wait(2000);
        leader?.start();
      },
      "deposed leader": () => {
        const canElect = leader !== undefined && cluster.operator.wantedManagers.size >= 3;
        this.#isolate(canElect ? [holder, leader] : [holder]);
        leader?.pause(world.nowMs + mostMs);
      },
      "late response": () => {
        const { requestsCount } = holder.leases;
        world.runUntil(world.nowMs + limitMs, () => holder.leases.requestsCount > requestsCount);
        holder.pause(world.nowMs + mostMs);
        this.#wait(500);
        this.#isolate([holder]);
      },
      "lost quorum": () => {
        for (const manager of cluster.known()) this.#isolate([manager]);
        this.#wait(this.#random.between(0, 2 * this.#durationMs));
        cluster.network.healAll();
        this.#isolate([holder]);
      },
      "brief faults": () => {
        holder.crash("killed");
        leader?.crash("killed");
        this.#wait(2000);
        holder.start();
        leader?.start();
      },
    };
    causes[fault]();
  }

  #change(): void {
    this.#wait(this.#random.between(0, this.#durationMs));
    const change = this.#random.pick(["update", "recreate", "scale"]);
    if (change === "update") this.#update();
    else if (change === "recreate") {
      this.#services.remove(name);
      this.#awaitOperator();
      this.#create();
    } else {
      for (const replicas of [0, 1]) {
        this.#services.request("scale", name, (service, tx, context) =>
          update(service, { replicated: { replicas } })(tx, context),
        );
        this.#awaitOperator();
      }
    }
  }

  #update(): void {
    const image = `fenced:${Math.floor(this.#options.world.nowMs)}`;
    this.#services.request("update", name, (service, tx, context) =>
      deploy(service, image)(tx, context),
    );
  }

  #isolate(group: readonly Endpoint[]): void {
    const { cluster } = this.#options;
    for (const other of cluster.endpoints().filter((it) => !group.includes(it))) {
      for (const { address } of group) {
        cluster.network.cut(address, other.address);
        cluster.network.cut(other.address, address);
      }
    }
  }

  /** Waits until one container has outlived any lease that the last fault has affected, and returns its agent. */
  #settle(): SimAgent {
    for (let round = 0; round < 4; round += 1) {
      this.#expect("failover", healingMsMax, () => this.#listHosts().length === 1);
      const startsCount = this.#startsCount;
      this.#wait(this.#graceMs + this.#random.between(15_000, 20_000));
      const [holder] = this.#listHosts();
      if (holder !== undefined && this.#startsCount === startsCount) return holder;
    }
    throw new Violation("healthy tasks stay", `${name} keeps restarting without a fault`);
  }

  #awaitOperator(): void {
    this.#expect("progress", healingMsMax, () => this.#options.cluster.operator.isContent);
  }

  #expect(invariant: string, limitMs: number, isDone: () => boolean): void {
    const { world } = this.#options;
    const untilMs = world.nowMs + limitMs;
    while (!isDone()) {
      if (world.nowMs >= untilMs)
        throw new Violation(invariant, `${name} still waits after ${limitMs} ms`);
      this.#wait(250);
    }
  }

  #wait(spanMs: number): void {
    const { world } = this.#options;
    if (spanMs > 0) world.runUntil(world.nowMs + spanMs);
  }
}
