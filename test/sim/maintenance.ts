// The last phase of some runs. It covers the leader's decisions that take minutes or hours: removing down nodes,
// collecting and replicating images, saving backups and ordering certificates. To stay short, it moves all clocks
// forward every few seconds.
import { featureLabel } from "../../packages/spec/src/policies/index.ts";
import { findCluster } from "../../packages/spec/src/swarm-state.ts";
import { succeed } from "../../packages/swarmd/src/core/lib/outcome.ts";
import { toPolicyLabels } from "../../packages/swarmd/src/testing/stateful-world.ts";
import { backupIntervalMs } from "./check/backup-check.ts";
import type { Checks } from "./check/checks.ts";
import { downNodeMs } from "./check/down-node-check.ts";
import { Random } from "./engine/random.ts";
import { Violation, type World } from "./engine/world.ts";
import type { Cluster } from "./machine/cluster.ts";
import type { Faults } from "./machine/faults.ts";
import { PushedImages } from "./machine/pushed-images.ts";
import { Routes } from "./machine/routes.ts";
import { healingMsMax } from "./run-config.ts";

const minuteMs = 60_000;
const stepMs = 2000;
const stepsCount = 12;
const skipsMs = [0, 0.5, 0.5, 1, 1, 3, 6, 12].map((minutes) => minutes * minuteMs);
const agentsMin = 3;
/** The longest back-off of an order, which also outlasts a blob's lease and the grace period of an untagged image. */
const backOffMsMax = 6 * 60 * minuteMs;

export interface MaintenanceOptions {
  readonly world: World;
  readonly cluster: Cluster;
  readonly checks: Checks;
  readonly faults: Faults;
  readonly seed: number;
  /** Describes why the Raft group has not recovered yet, or returns undefined if it has. */
  readonly findManagerTrouble: () => string | undefined;
}

export class Maintenance {
  readonly #options: MaintenanceOptions;
  readonly #random: Random;
  readonly #images: PushedImages;
  readonly #routes: Routes;

  constructor(options: MaintenanceOptions) {
    const { cluster, seed } = options;
    this.#options = options;
    this.#random = new Random(seed, "maintenance");
    this.#images = new PushedImages(cluster, seed);
    this.#routes = new Routes(cluster, seed);
  }

  run(): void {
    const { cluster, faults } = this.#options;
    this.#prepare();
    cluster.authority.troubleShare = this.#random.pick([0, 0.05, 0.2]);
    faults.start(stepsCount * stepMs);
    for (let step = 0; step < stepsCount; step += 1) this.#suffer();
    faults.heal();
    cluster.authority.troubleShare = 0;
    this.#await(() => this.#findRequestTrouble());
    // The gateway needs a node, and all others may have been removed.
    this.#addAgents(cluster.agents.length + 1);
    cluster.skipTime(backOffMsMax);
    // An order that became invalid during the faults may fail only now, which starts one more back-off.
    this.#await(() => this.#routes.findUnfinished(cluster.leader()?.view()), 6 * minuteMs);
    cluster.skipTime(backOffMsMax);
    this.#await(() => this.#findTrouble(), 6 * minuteMs);
  }

  #prepare(): void {
    const labels = toPolicyLabels({
      "remove-down-nodes-after": `${downNodeMs / minuteMs}m`,
      "backup-interval": `${backupIntervalMs / minuteMs}m`,
    });
    this.#options.cluster.operator.requestWrite("set the policies", (tx) => {
      const cluster = findCluster(tx);
      if (cluster === undefined) throw new Error("there is no cluster object");
      const annotations = { ...cluster.spec.annotations, labels };
      return succeed(tx.update("cluster", { ...cluster, spec: { ...cluster.spec, annotations } }));
    });
    this.#images.start();
    this.#routes.start();
    this.#addAgents(agentsMin);
  }

  #addAgents(count: number): void {
    const { agents, operator } = this.#options.cluster;
    for (let number = agents.length + 1; number <= count; number += 1)
      operator.joinAgent(`agent-${number}`);
    this.#await(() => this.#findRequestTrouble());
    for (const agent of agents) agent.setLabels({ [featureLabel("pushed-images")]: "true" });
  }

  #suffer(): void {
    const { cluster, world } = this.#options;
    const random = this.#random;
    this.#images.change();
    this.#routes.change();
    for (const agent of cluster.agents) {
      if (agent.isUp && random.chance(0.1)) agent.crash("killed");
      else if (!agent.isUp && random.chance(0.5)) agent.start();
    }
    // Orders and backups are in flight soon after the changes.
    const pauseMs = random.between(0, stepMs);
    world.runUntil(world.nowMs + pauseMs);
    if (random.chance(0.2)) cluster.operator.transferLeadership();
    world.runUntil(world.nowMs + stepMs - pauseMs);
    cluster.skipTime(random.pick(skipsMs));
  }

  /** Runs until there is no trouble. After each look that finds some, the clocks skip `skipMs`. */
  #await(findTrouble: () => string | undefined, skipMs = 0): void {
    const { cluster, world } = this.#options;
    const untilMs = world.nowMs + healingMsMax;
    for (;;) {
      world.runUntil(world.nowMs + (skipMs > 0 ? 2 * stepMs : 250));
      const trouble = findTrouble();
      if (trouble === undefined) return;
      if (world.nowMs >= untilMs) throw new Violation("progress", `maintenance: ${trouble}`);
      if (skipMs > 0) cluster.skipTime(skipMs);
    }
  }

  #findRequestTrouble(): string | undefined {
    const { cluster, findManagerTrouble } = this.#options;
    return cluster.operator.isContent ? findManagerTrouble() : "a request does not succeed";
  }

  #findTrouble(): string | undefined {
    const { checks, cluster } = this.#options;
    const leader = cluster.leader();
    if (leader === undefined) return "nobody leads";
    const view = leader.view();
    const agentIds = new Set(cluster.agents.map(({ name }) => name));
    const down = view
      .find("node", { by: "role", role: "WORKER" })
      // A simulated manager has no agent, and a node that has never registered stays UNKNOWN until the next election.
      .filter(
        ({ description, id, status }) =>
          (description !== undefined && agentIds.has(id)) || status.state !== "UNKNOWN",
      )
      .find(({ status }) => status.state !== "READY");
    if (down !== undefined) return `${down.id} is neither ready nor removed`;
    const backupAgeMs = leader.now() - (checks.backups.latestAt ?? 0);
    if (backupAgeMs > backupIntervalMs) return `the latest backup is ${backupAgeMs} ms old`;
    return this.#images.findTrouble(view) ?? this.#routes.findTrouble(view);
  }
}
