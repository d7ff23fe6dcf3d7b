// Randomly kills, pauses, stops and partitions managers while clients read and write through every control socket. The
// history must be linearizable, no acknowledged write may be lost, and all managers must end with identical stores.
import { setTimeout as pause } from "node:timers/promises";
import { expect, type TestOptions } from "vitest";
import { seededRandom } from "../../../scripts/lib/base/random.ts";
import { describeError } from "../../../scripts/lib/base/run.ts";
import { between, type Cut } from "../../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-swarm.ts";
import { ServiceHistory } from "../linearizability/service-history.ts";
import { findContradiction } from "../linearizability/service-model.ts";
import type { ManagersWorld } from "../swarm/managers-world.ts";
import { ServiceLoad } from "./service-load.ts";

/** swarmd's default period, so that agents notice a paused or partitioned manager as they do in production. */
export const chaosHeartbeatSeconds = 5;

/** The seed determines the faults and their timing. Failures report it. */
export const chaosSeed: number = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);

export interface ChaosPlan {
  readonly seed: number;
  /** How long to inject faults. */
  readonly durationMs: number;
}

/** Reads the plan from the environment. A run with a custom duration has no time limit, because it can be of any length. */
export function readChaosPlan(defaultDurationMs: number): {
  readonly plan: ChaosPlan;
  readonly testOptions: TestOptions;
} {
  const durationMs = process.env["SWARMKIT_TEST_CHAOS_MS"];
  return {
    plan: { seed: chaosSeed, durationMs: Number(durationMs ?? defaultDurationMs) },
    testOptions: durationMs === undefined ? {} : { timeout: 0 },
  };
}

type Fault = "kill" | "pause" | "stop" | "partition" | "one-way";

const faults: readonly Fault[] = [
  ...(["kill", "stop", "one-way"] as const),
  // These faults can leave an old leader running alongside a new one.
  ...(["pause", "pause", "partition", "partition"] as const),
];
/** How long a killed or stopped process stays down. */
const awayMs = { min: 200, max: 1500 };
/** How long a pause or partition lasts. It should be long enough to elect a new leader. */
const cutMs = { min: 1000, max: 3000 };
/** The quiet period after each fault. */
const calmMs = { min: 300, max: 2000 };
/** The fraction of faults that affect a majority, which loses the quorum. */
const majorityShare = 0.1;
/** The minimum fraction of faults that affect the leader. */
const leaderShare = 0.7;
/** Roughly the duration of a failover. A client that waits longer generates no useful load. */
const callTimeoutMs = 1500;
/** The number of writes that each socket must acknowledge after recovery. */
const changesAfterwards = 10;
const afterwardsTimeoutMs = 20_000;
/** With fewer acknowledged writes, the run proves too little. */
const acknowledgedMin = 100;

export class ChaosRun {
  readonly #world: ManagersWorld;
  readonly #plan: ChaosPlan;
  readonly #random: () => number;
  readonly #history = new ServiceHistory();
  readonly #story: string[] = [];

  constructor(world: ManagersWorld, plan: ChaosPlan) {
    this.#world = world;
    this.#plan = plan;
    this.#random = seededRandom(plan.seed);
  }

  /** Prints a one-line summary to stderr. Errors include the seed. */
  async run(): Promise<void> {
    try {
      await this.#run();
    } catch (error) {
      const how = `rerun with SWARMKIT_TEST_SEED=${this.#plan.seed}`;
      const said = [...this.#history.notes].map(([text, count]) => `${count} × ${text}`);
      const parts = [`${how}: ${describeError(error)}`, "Faults:", ...this.#story];
      throw new Error([...parts, "Said to clients:", ...said].join("\n"), { cause: error });
    }
  }

  async #run(): Promise<void> {
    const load = new ServiceLoad({
      history: this.#history,
      managers: this.#world.managers,
      connect: (node) => this.#world.caller(node, callTimeoutMs),
      seed: this.#plan.seed,
    });
    load.start();
    try {
      const { durationMs } = this.#plan;
      const start = performance.now();
      // On a busy machine the clients need more time to complete enough writes.
      const isEnough = (spentMs: number): boolean =>
        spentMs > 2 * durationMs || (spentMs > durationMs && load.acknowledged > acknowledgedMin);
      while (!isEnough(performance.now() - start)) {
        await this.#makeFault();
        await this.#pause(calmMs);
        await this.#world.expectSteady();
      }
      await this.#world.local.waitUntilReachable();
      await this.#expectProgress();
    } finally {
      await load.stop();
    }
    const { done, refused, unknown } = this.#history.counts;
    process.stderr.write(
      `chaos: ${this.#world.managers.length} managers, seed ${this.#plan.seed}: ` +
        `${this.#story.length} faults; ${load.acknowledged} changes acknowledged, ` +
        `${done} calls done, ${refused} refused, ${unknown} without an answer\n`,
    );
    expect(load.acknowledged, "changes acknowledged").toBeGreaterThan(acknowledgedMin);
    await this.#check();
  }

  /** Checks that every socket accepts writes again. */
  async #expectProgress(): Promise<void> {
    const deadline = performance.now() + afterwardsTimeoutMs;
    for (const [position, node] of this.#world.managers.entries()) {
      const client = { number: 100 + position, caller: this.#world.caller(node) };
      for (let made = 0; made < changesAfterwards;) {
        const name = `after-${position}-${made}`;
        if ((await this.#history.create(client, name)) !== undefined) made += 1;
        if (performance.now() > deadline) throw new Error(`${node.name} takes no changes again`);
      }
    }
  }

  async #check(): Promise<void> {
    await this.#world.expectSteadyKnown();
    for (const [position, node] of this.#world.managers.entries()) {
      await this.#history.readAll({ number: 200 + position, caller: this.#world.caller(node) });
    }
    const contradiction = findContradiction(this.#history.operations);
    if (contradiction !== undefined) throw new Error(contradiction);
    await this.#world.expectSameStores();
  }

  async #makeFault(): Promise<void> {
    const fault = this.#choose(faults);
    const victims = await this.#chooseVictims();
    const names = victims.map(({ name }) => name).join(", ");
    this.#story.push(`${performance.now().toFixed(0)} ms: ${fault} ${names}`);
    switch (fault) {
      case "kill":
        await this.#world.kill(...victims);
        await this.#pause(awayMs);
        for (const node of victims) node.start();
        break;
      case "stop":
        await Promise.all(victims.map((node) => node.stop()));
        await this.#pause(awayMs);
        for (const node of victims) node.start();
        break;
      case "pause":
        for (const node of victims) node.pause();
        await this.#pause(cutMs);
        for (const node of victims) node.resume();
        break;
      case "partition":
      case "one-way":
        await this.#world.lab?.cut(this.#chooseCuts(fault, victims));
        await this.#pause(cutMs);
        await this.#world.lab?.heal();
        break;
    }
  }

  /** Usually chooses a minority of the managers. */
  async #chooseVictims(): Promise<readonly LocalNode[]> {
    const { managers } = this.#world;
    const minority = Math.floor((managers.length - 1) / 2);
    const count =
      this.#random() < majorityShare
        ? minority + 1 + Math.floor(this.#random() * (managers.length - minority))
        : 1 + Math.floor(this.#random() * minority);
    const leader = this.#random() < leaderShare ? await this.#findLeader() : undefined;
    const ranks = new Map(managers.map((node) => [node, node === leader ? -1 : this.#random()]));
    return [...managers]
      .sort((left, right) => (ranks.get(left) ?? 0) - (ranks.get(right) ?? 0))
      .slice(0, count);
  }

  /** Partitions the victims from the other nodes. The worker is placed on a random side. */
  #chooseCuts(fault: Fault, victims: readonly LocalNode[]): readonly Cut[] {
    const names = this.#world.local.nodes.map(({ name }) => name);
    const inside = victims.map(({ name }) => name);
    if (this.#random() < 0.5) inside.push("worker-1");
    const outside = names.filter((name) => !inside.includes(name));
    const cuts = between(inside, outside);
    if (fault === "partition") return cuts;
    const isDeaf = this.#random() < 0.5;
    return cuts.filter(({ to }) => inside.includes(to) === isDeaf);
  }

  async #findLeader(): Promise<LocalNode | undefined> {
    for (const node of this.#world.managers) {
      const end = await this.#world.caller(node, 500).call("ListNodes", {});
      if (end.kind !== "ok") continue;
      const leader = end.value.nodes.find(({ managerStatus }) => managerStatus?.leader === true);
      const name = leader?.description?.hostname;
      return this.#world.managers.find((manager) => manager.name === name);
    }
    return undefined;
  }

  async #pause({ min, max }: { readonly min: number; readonly max: number }): Promise<void> {
    await pause(min + this.#random() * (max - min));
  }

  #choose<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random() * items.length)] as Item;
  }
}
