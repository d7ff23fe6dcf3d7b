// Directed runs in which managers fall behind or lose their quorum.
import { expect, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import { succeed } from "../../packages/swarmd/src/core/lib/outcome.ts";
import { Checks } from "./check/checks.ts";
import { History } from "./check/history.ts";
import { World } from "./engine/world.ts";
import { Cluster } from "./machine/cluster.ts";
import { SimManager } from "./machine/manager.ts";
import { drawConfig } from "./run-config.ts";

/** Enough for several elections. */
const settleMs = 20_000;
const snapshotIntervalEntries = 50;

class Managers {
  readonly world = new World();
  readonly checks = new Checks(() => this.world.nowMs);
  readonly #cluster: Cluster;
  readonly #acknowledged: string[] = [];
  #requestsCount = 0;

  constructor(count: number) {
    const { checks, world } = this;
    this.#cluster = new Cluster({
      world,
      config: drawConfig(1, { snapshotIntervalEntries, keptEntries: 10 }),
      checks,
      history: new History(checks.store),
      makeManager: (options) => new SimManager(options),
    });
    for (let number = 2; number <= count; number += 1) this.#cluster.operator.joinManager();
    this.settle();
    expect(this.leader?.core.members()).toHaveLength(count);
  }

  get leader(): SimManager | undefined {
    return this.#cluster.leader();
  }

  get followers(): readonly SimManager[] {
    return this.#cluster.managers.filter((manager) => manager !== this.leader);
  }

  settle(): void {
    this.world.runUntil(this.world.nowMs + settleMs);
  }

  /** Creates a config through a manager, once. Returns whether the write was acknowledged. */
  write(manager = this.leader): boolean {
    if (manager === undefined) return false;
    this.#requestsCount += 1;
    const id = `config-${this.#requestsCount}`;
    const config = getCodec("Config").create({ id, spec: { annotations: { name: id } } });
    let isAcknowledged: boolean | undefined;
    manager.core.store.write(
      manager.now(),
      (tx) => succeed(tx.create("config", config)),
      ({ ok }) => {
        isAcknowledged = ok;
      },
    );
    manager.afterStep();
    this.world.runUntil(this.world.nowMs + settleMs, () => isAcknowledged !== undefined);
    if (isAcknowledged) this.#acknowledged.push(id);
    return isAcknowledged === true;
  }

  /** Checks that every running manager has the same configs, including all acknowledged ones. */
  expectNothingLost(): void {
    this.settle();
    const [first, ...others] = this.#cluster.managers
      .filter(({ isUp }) => isUp)
      .map((manager) => manager.view().find("config", { by: "all" }));
    expect(first?.map(({ id }) => id)).toEqual(expect.arrayContaining(this.#acknowledged));
    for (const configs of others) expect(configs).toEqual(first);
  }
}

test.each([
  { fault: "killed", writes: 20, source: "the log" },
  { fault: "paused", writes: 20, source: "the log" },
  { fault: "killed", writes: 3 * snapshotIntervalEntries, source: "a snapshot" },
])("a follower that was $fault catches up from $source", ({ fault, writes, source }) => {
  const managers = new Managers(3);
  const [lagging, other] = managers.followers;
  const snapshotsBefore = managers.checks.store.snapshotsCount;
  if (fault === "killed") lagging?.crash("killed");
  else lagging?.pause(managers.world.nowMs + settleMs / 2);
  for (let count = 0; count < writes; count += 1) expect(managers.write()).toBe(true);
  expect(lagging?.isUp && lagging.view().count("config") > 0).toBe(false);
  if (fault === "killed") lagging?.start();
  managers.settle();
  expect(managers.checks.store.snapshotsCount > snapshotsBefore).toBe(source === "a snapshot");

  // From here on, nothing commits without the follower that lagged.
  other?.crash("killed");
  expect(managers.write()).toBe(true);
  managers.expectNothingLost();
});

test.each([
  { count: 2, tolerated: 0 },
  { count: 3, tolerated: 1 },
  { count: 4, tolerated: 1 },
  { count: 5, tolerated: 2 },
])(
  "$count managers accept writes with $tolerated down, and only with a quorum",
  ({ count, tolerated }) => {
    const managers = new Managers(count);
    const { leader, followers } = managers;
    for (const follower of followers.slice(0, tolerated)) follower.crash("killed");
    expect(managers.write()).toBe(true);

    followers[tolerated]?.crash("killed");
    expect(managers.write(leader)).toBe(false);
    managers.settle();
    expect(managers.leader).toBeUndefined();

    followers[0]?.start();
    managers.settle();
    expect(managers.write()).toBe(true);
    managers.expectNothingLost();
  },
);
