// One of two managers is demoted, and the power fails at some moment of that. At each moment in turn: whoever stays
// has to lead again by itself, and whoever leaves has to hear of it.
import { expect, test } from "vitest";
import { Checks } from "./check/checks.ts";
import { History } from "./check/history.ts";
import { Random } from "./engine/random.ts";
import { World } from "./engine/world.ts";
import { Cluster } from "./machine/cluster.ts";
import { SimDisk } from "./machine/disk.ts";
import { SimManager } from "./machine/manager.ts";
import { drawConfig } from "./run-config.ts";

const bootstrapMsMax = 60_000;
/** More than a demotion takes, and than an election does. */
const demotionMsMax = 20_000;
const downMs = 300;

/** A power failure takes all that it can. */
class UnluckyRandom extends Random {
  override whole(min: number, _max: number): number {
    return min;
  }
}

class UnluckyManager extends SimManager {
  protected override createDisk(): SimDisk {
    return new SimDisk(new UnluckyRandom(this.options.seed, `${this.name} disk`));
  }
}

class Demotion {
  readonly #world = new World();
  readonly #cluster: Cluster;

  constructor(seed: number) {
    const checks = new Checks(() => this.#world.nowMs);
    const config = drawConfig(seed, { latencyMs: 1, snapshotIntervalEntries: 200 });
    this.#cluster = new Cluster({
      world: this.#world,
      config,
      checks,
      history: new History(checks.store),
      makeManager: (options) => new UnluckyManager(options),
    });
    const { operator } = this.#cluster;
    operator.joinManager();
    this.#world.runUntil(bootstrapMsMax, () => operator.isContent);
    operator.demoteManager();
  }

  /** Whether it is the leader that is to go. */
  get isOfLeader(): boolean {
    const { operator } = this.#cluster;
    return !operator.wantedManagers.has(this.#cluster.leader()?.raftId ?? "");
  }

  go(eventsCount: number): void {
    for (let count = 0; count < eventsCount; count += 1) this.#world.step();
  }

  failPower(who: "all" | "the one that stays"): void {
    const { managers, operator } = this.#cluster;
    const isHit = ({ raftId }: SimManager): boolean =>
      who === "all" || operator.wantedManagers.has(raftId);
    for (const manager of managers.filter(isHit)) manager.crash("power");
    this.#world.runUntil(this.#world.nowMs + downMs);
    for (const manager of managers) if (!manager.isUp && !manager.isRetired) manager.start();
  }

  /** Whether it comes to its end without further trouble. */
  finish(): boolean {
    this.#world.runUntil(this.#world.nowMs + demotionMsMax, () => this.isOver());
    return this.isOver();
  }

  isOver(): boolean {
    const leader = this.#cluster.leader();
    const isAlone = leader?.core.members().length === 1;
    return isAlone && this.#cluster.managers.some(({ isRetired }) => isRetired);
  }
}

/** Enough for a demotion, and for a while after it. */
const momentsCount = 150;

test.each([
  { whose: "the leader's", seed: 4, who: "all" },
  { whose: "the leader's", seed: 4, who: "the one that stays" },
  { whose: "the follower's", seed: 2, who: "all" },
  { whose: "the follower's", seed: 2, who: "the one that stays" },
] as const)("$whose demotion survives a power failure of $who at any moment", (given) => {
  const { whose, seed, who } = given;
  expect(new Demotion(seed).isOfLeader).toBe(whose === "the leader's");
  const stuckAt: number[] = [];
  let isOver = false;
  for (let moment = 0; moment <= momentsCount; moment += 1) {
    const demotion = new Demotion(seed);
    demotion.go(moment);
    isOver = demotion.isOver();
    demotion.failPower(who);
    if (!demotion.finish()) stuckAt.push(moment);
  }
  expect(isOver).toBe(true);
  expect(stuckAt).toEqual([]);
});
