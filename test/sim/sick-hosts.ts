// The last phase of some runs. An otherwise healthy swarm suffers one long host fault at a time, so that an oracle can
// say what must run while the fault lasts.
import { judgeFitness } from "../../packages/spec/src/fitness/index.ts";
import { HealingCheck } from "./check/healing-check.ts";
import { Random } from "./engine/random.ts";
import { Violation } from "./engine/world.ts";
import type { Cluster } from "./machine/cluster.ts";
import { Witnesses } from "./machine/witnesses.ts";
import type { MaintenanceOptions } from "./maintenance.ts";
import { type HostFaultName, healingMsMax } from "./run-config.ts";

const lookMs = 500;
const agentsMin = 3;
/** Longer than a node needs to reconnect and act on its assignments, because the recovery can do the damage. */
const aftermathMs = 20_000;

export class SickHosts {
  readonly #options: MaintenanceOptions;
  readonly #random: Random;
  readonly #witnesses: Witnesses;
  readonly #check: HealingCheck;

  constructor(options: MaintenanceOptions) {
    const { cluster, seed } = options;
    this.#options = options;
    this.#random = new Random(seed, "sick hosts");
    this.#witnesses = new Witnesses((label, change) =>
      cluster.operator.requestWrite(label, change),
    );
    this.#check = new HealingCheck(cluster, this.#witnesses.wanted, options.checks.stops);
  }

  run(names: readonly HostFaultName[]): void {
    const { cluster } = this.#options;
    for (let number = cluster.agents.length + 1; number <= agentsMin; number += 1)
      cluster.operator.joinAgent(`agent-${number}`);
    this.#watch(2000);
    drainFormerManagers(cluster);
    this.#witnesses.addEachKind();
    this.#converge();
    for (const { executor } of cluster.agents) executor.observers.push(this.#check);
    for (const [index, name] of names.entries()) this.#suffer(name, index);
  }

  #suffer(name: HostFaultName, index: number): void {
    const { cluster, faults, world } = this.#options;
    const random = this.#random;
    this.#watch(random.between(1000, 5000));
    const lastsMs = 60_000 + 60_000 * random.pick([0, 0, 0.2, 1]);
    faults.hosts.inject(name, lastsMs);
    // New work arrives before or after the swarm has noticed the fault.
    const quietMs = random.between(0, lastsMs - 48_000);
    this.#watch(quietMs);
    this.#witnesses.add({ name: `late-${index}`, replicas: random.whole(1, 4) });
    const agent = random.pick(cluster.agents);
    for (const { id } of agent.executor.running()) if (random.chance(0.3)) agent.killContainer(id);
    const restMs = lastsMs - quietMs;
    const transferMs = random.between(0, restMs);
    this.#watch(transferMs);
    if (random.chance(0.3)) {
      cluster.operator.transferLeadership();
      this.#check.sawTransfer(world.nowMs);
    }
    this.#watch(restMs - transferMs + aftermathMs);
    this.#converge();
    this.#check.forgetLosses();
  }

  #watch(spanMs: number): void {
    const { world } = this.#options;
    const untilMs = world.nowMs + spanMs;
    while (world.nowMs < untilMs) {
      this.#check.look(world.nowMs);
      world.runUntil(Math.min(untilMs, world.nowMs + lookMs));
    }
  }

  #converge(): void {
    const { cluster, findManagerTrouble, world } = this.#options;
    const untilMs = world.nowMs + healingMsMax;
    for (;;) {
      const trouble = cluster.operator.isContent
        ? (findManagerTrouble() ?? this.#check.findTrouble() ?? findOutage(cluster))
        : "a request does not succeed";
      if (trouble === undefined) return;
      if (world.nowMs >= untilMs) throw new Violation("progress", `sick hosts: ${trouble}`);
      this.#watch(lookMs);
    }
  }
}

/** The leader still waits for stragglers when the last agent has returned, which would delay its response to the next fault. */
function findOutage(cluster: Cluster): string | undefined {
  const nodes = cluster.leader()?.view().find("node", { by: "all" }) ?? [];
  const awaited = nodes.find((node) => judgeFitness(node).contact === "outage");
  return awaited && `${awaited.id} is still awaited`;
}

/** Simulated managers have no agents. Unless the demoted ones are drained, one more silent worker makes an outage. */
export function drainFormerManagers(cluster: Cluster): void {
  const workers = cluster.leader()?.view().find("node", { by: "role", role: "WORKER" }) ?? [];
  for (const { id } of workers)
    if (cluster.managers.some(({ nodeId }) => nodeId === id))
      cluster.operator.setAvailability(id, "DRAIN");
}
