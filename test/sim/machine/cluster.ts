// Creates and tracks the machines of a run, and initializes the swarm.

import type { ClusterInit } from "../../../packages/swarmd/src/core/model/new-cluster.ts";
import { testEpoch } from "../../../packages/swarmd/src/testing/builders.ts";
import type { Checks } from "../check/checks.ts";
import type { History } from "../check/history.ts";
import { type Endpoint, Network } from "../engine/network.ts";
import { Random } from "../engine/random.ts";
import type { World } from "../engine/world.ts";
import type { RunConfig } from "../run-config.ts";
import { SimAgent } from "./agent.ts";
import { Authority } from "./authority.ts";
import { SimClient } from "./client.ts";
import { Cloud } from "./cloud.ts";
import type { SimManager, SimManagerOptions } from "./manager.ts";
import { Operator } from "./operator.ts";
import { firstRoot } from "./roots.ts";
import { Storage } from "./storage.ts";

export type MakeManager = (options: SimManagerOptions) => SimManager;

export interface ClusterOptions {
  readonly world: World;
  readonly config: RunConfig;
  readonly checks: Checks;
  readonly history: History;
  readonly makeManager: MakeManager;
}

const clusterInit: ClusterInit = {
  id: "cluster-1",
  rootCertificatePem: firstRoot,
  rootKeyPem: new Uint8Array([2]),
  rootDigest: "sha256:00",
  joinTokens: { worker: "SWMTKN-worker", manager: "SWMTKN-manager" },
  heartbeatTicks: 1,
  electionTicks: 10,
};

export class Cluster {
  readonly network: Network;
  readonly storage: Storage;
  readonly authority: Authority;
  readonly cloud: Cloud;
  readonly managers: SimManager[] = [];
  readonly agents: SimAgent[] = [];
  readonly clients: SimClient[] = [];
  readonly operator: Operator;
  readonly #options: ClusterOptions;
  readonly #random: Random;
  readonly #byRaftId = new Map<string, SimManager>();
  #lastAddress = -1;
  #skippedMs = 0;

  constructor(options: ClusterOptions) {
    const { world, config } = options;
    this.#options = options;
    this.#random = new Random(config.seed, "cluster");
    this.network = new Network(world, new Random(config.seed, "network"));
    this.storage = new Storage(world, new Random(config.seed, "storage"));
    const now = (): number => testEpoch + world.nowMs + this.#skippedMs;
    this.authority = new Authority(world, new Random(config.seed, "authority"), now);
    this.cloud = new Cloud(world, this, options.checks.groups, new Random(config.seed, "cloud"));
    this.operator = new Operator(this, world, config, this.#takeAddress());
    this.#makeManager(clusterInit).start();
  }

  /** Returns every machine on the network. */
  endpoints(): readonly Endpoint[] {
    return [...this.managers, ...this.agents, ...this.clients, this.operator];
  }

  findManager(raftId: string): SimManager | undefined {
    return this.#byRaftId.get(raftId);
  }

  /** Returns the managers that clients know: all that have started and were not removed, even if they are down. */
  known(): readonly SimManager[] {
    return this.managers.filter(({ isRetired, epoch }) => !isRetired && epoch > 0);
  }

  leader(): SimManager | undefined {
    return this.managers.find((manager) => manager.isUp && manager.core.isLeading);
  }

  /** Moves every clock forward, without simulating the time in between. */
  skipTime(spanMs: number): void {
    const { checks, world } = this.#options;
    world.note("clocks", "skip", spanMs);
    checks.sawSkip(spanMs);
    this.#skippedMs += spanMs;
    for (const { clock, timers } of [...this.managers, ...this.agents]) {
      clock.jump(spanMs, world.nowMs);
      timers.rearm();
    }
  }

  /** Adds a machine for a new manager. It starts after it has requested to join. */
  addManager(): SimManager {
    return this.#makeManager(undefined);
  }

  addAgent(nodeId: string): void {
    const { world, config } = this.#options;
    const agent = new SimAgent({
      world,
      network: this.network,
      storage: this.storage,
      seed: config.seed,
      address: this.#takeAddress(),
      nodeId,
      disks: this.#options.checks.disks,
      skewMs: this.#skippedMs + this.#random.between(-30_000, 30_000),
      managers: () => this.known(),
    });
    agent.executor.observers.push(this.#options.checks.stops, this.#options.checks.releases);
    this.agents.push(agent);
    agent.start();
  }

  addClients(): void {
    const { world, config, history } = this.#options;
    const keys = Array.from({ length: config.keysCount }, (_, number) => `register-${number + 1}`);
    for (let number = 1; number <= config.clientsCount; number += 1) {
      const client = new SimClient({
        world,
        network: this.network,
        history,
        seed: config.seed,
        address: this.#takeAddress(),
        name: `client-${number}`,
        keys,
        pauseMs: config.clientPauseMs,
        valueBytes: config.valueBytes,
        managers: () => this.known(),
      });
      this.clients.push(client);
      client.start();
    }
  }

  #takeAddress(): number {
    this.#lastAddress += 1;
    return this.#lastAddress;
  }

  #makeManager(initOrJoin: ClusterInit | undefined): SimManager {
    const { world, config, checks, makeManager } = this.#options;
    const raftId = String(this.managers.length + 1);
    const manager = makeManager({
      world,
      network: this.network,
      storage: this.storage,
      authority: this.authority,
      cloud: this.cloud,
      checks,
      seed: config.seed,
      address: this.#takeAddress(),
      raftId,
      clusterInit: initOrJoin,
      snapshotIntervalEntries: config.snapshotIntervalEntries,
      keptEntries: config.keptEntries,
      skewMs: this.#skippedMs + this.#random.between(-30_000, 30_000),
      findManager: (id) => this.#byRaftId.get(id),
    });
    this.managers.push(manager);
    this.#byRaftId.set(raftId, manager);
    return manager;
  }
}
