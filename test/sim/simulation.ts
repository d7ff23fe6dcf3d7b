// One run from one seed: initializes a swarm, injects faults for a while, ends them and checks that the swarm recovers.
// Any invariant violation ends the run with a RunFailure.

import type { Task } from "../../packages/proto/gen/types.ts";
import { compareTaskStates } from "../../packages/spec/src/index.ts";
import { Checks } from "./check/checks.ts";
import { findEndpointTrouble } from "./check/endpoint-check.ts";
import { History } from "./check/history.ts";
import { RestCheck } from "./check/rest-check.ts";
import { findStopped } from "./check/steady-check.ts";
import { Violation, World } from "./engine/world.ts";
import { Fencing } from "./fencing.ts";
import { Cluster, type MakeManager } from "./machine/cluster.ts";
import { Faults } from "./machine/faults.ts";
import { findLeftover } from "./machine/leftovers.ts";
import { ElasticService } from "./machine/load.ts";
import { SimManager } from "./machine/manager.ts";
import { findMoveTrouble } from "./machine/moves.ts";
import type { Submit } from "./machine/named-services.ts";
import { Placements } from "./machine/placements.ts";
import { Releases } from "./machine/releases.ts";
import { findRootTrouble } from "./machine/roots.ts";
import { findServiceTrouble } from "./machine/services.ts";
import { findVolumeTrouble } from "./machine/volumes.ts";
import { Witnesses } from "./machine/witnesses.ts";
import { Maintenance, type MaintenanceOptions } from "./maintenance.ts";
import { NodeGroups } from "./node-groups.ts";
import { RunFailure } from "./report.ts";
import { drawConfig, healingMsMax, type RunConfig } from "./run-config.ts";
import { SickHosts } from "./sick-hosts.ts";

export interface RunOptions {
  readonly config?: Partial<RunConfig>;
  /** For planted bugs. */
  readonly makeManager?: MakeManager;
  /** Called for every event. */
  readonly watcher?: World["watcher"];
}

/** The statistics of a run. */
export interface RunResult {
  readonly seed: number;
  readonly steps: number;
  readonly simulatedMs: number;
  readonly faultsCount: number;
  readonly leadersCount: number;
  readonly committedCount: number;
  /** The number of snapshots that managers installed from a leader. */
  readonly snapshotsCount: number;
  readonly operationsCount: number;
  readonly answeredCount: number;
  /** The time from the end of the faults until recovery. */
  readonly healingMs: number;
  /** False if the linearizability check hit its step limit without a result. */
  readonly isJudged: boolean;
}

/** The timeout for the initial managers and agents to join when there are no faults. */
const bootstrapMsMax = 60_000;
const serviceChangeMs = 3000;
const probeMs = 250;
const lastReadsMsMax = 10_000;
/** Allows for tasks that are slow to stop. */
const removalMsMax = 60_000;
const restMsMax = 10_000;
/**
 * The time after recovery within which every node must have its endpoints. A broken stream is detected within 8 s and
 * replaced 3 s later.
 */
const endpointsMsMax = 15_000;

export function runSimulation(seed: number, options: RunOptions = {}): RunResult {
  return new Simulation(drawConfig(seed, options.config), options).run();
}

class Simulation {
  readonly #config: RunConfig;
  readonly #world = new World();
  readonly #checks = new Checks(() => this.#world.nowMs);
  readonly #rest = new RestCheck();
  readonly #history: History;
  readonly #cluster: Cluster;
  readonly #faults: Faults;
  readonly #releases: Releases;
  readonly #placements: Placements | undefined;
  readonly #elastic: ElasticService | undefined;
  readonly #witnesses: Witnesses;
  #isJudged = false;

  constructor(config: RunConfig, { makeManager, watcher }: RunOptions) {
    this.#config = config;
    this.#world.watcher = watcher;
    this.#history = new History(this.#checks.store);
    this.#cluster = new Cluster({
      world: this.#world,
      config,
      checks: this.#checks,
      history: this.#history,
      makeManager: makeManager ?? ((managerOptions) => new SimManager(managerOptions)),
    });
    this.#faults = new Faults(this.#world, this.#cluster, config);
    const submit: Submit = (label, change) => this.#cluster.operator.requestWrite(label, change);
    this.#witnesses = new Witnesses(submit);
    this.#releases = new Releases(config.seed, this.#checks.releases, submit);
    const { agentsCount, hasPlacements, hasServices, seed } = config;
    this.#placements =
      hasPlacements && hasServices && agentsCount > 1
        ? new Placements(seed, agentsCount, submit)
        : undefined;
    this.#elastic = config.hasAutoscaling ? new ElasticService(submit) : undefined;
    this.#checks.log.momentFound = (moment, raftId) => this.#faults.momentFound(moment, raftId);
  }

  run(): RunResult {
    try {
      this.#bootstrap();
      this.#suffer();
      const healingMs = this.#heal();
      this.#finish();
      this.#runLastPhase();
      return this.#result(healingMs);
    } catch (error) {
      const { nowMs, steps, trace } = this.#world;
      throw new RunFailure({ config: this.#config, nowMs, steps, trace, error });
    }
  }

  get #hasReleases(): boolean {
    const { agentsCount, hasReleases, hasServices } = this.#config;
    return hasReleases && hasServices && agentsCount > 0;
  }

  #bootstrap(): void {
    const { managersCount, agentsCount } = this.#config;
    const { operator } = this.#cluster;
    for (let count = 1; count < managersCount; count += 1) operator.joinManager();
    for (let count = 1; count <= agentsCount; count += 1) operator.joinAgent(`agent-${count}`);
    // For every fifth seed, faults begin while nodes are still joining.
    if (this.#config.seed % 5 === 0) return;
    this.#world.runUntil(bootstrapMsMax, () => operator.isContent);
    this.#expect(operator.isContent, "the managers and agents did not come together");
  }

  #suffer(): void {
    const { faultsMs, hasServices, rotationsCount } = this.#config;
    let rotationsLeft = rotationsCount;
    if (hasServices && "sick host" in this.#config.faults) {
      this.#witnesses.addEachKind();
      this.#world.runUntil(this.#world.nowMs + 1500);
    }
    this.#cluster.addClients();
    this.#faults.start();
    const untilMs = this.#world.nowMs + faultsMs;
    while (this.#world.nowMs < untilMs) {
      if (hasServices) this.#changeServices();
      this.#elastic?.change(this.#world.nowMs);
      if (rotationsLeft > 0) this.#cluster.operator.rotateRoot();
      rotationsLeft -= 1;
      this.#world.runUntil(Math.min(untilMs, this.#world.nowMs + serviceChangeMs));
      this.#checks.forget(Math.min(...this.#cluster.known().map((known) => known.forgottenIndex)));
    }
  }

  #changeServices(): void {
    const { managers, operator } = this.#cluster;
    operator.changeNetworksAndVolumes();
    operator.changeServices();
    if (this.#config.hasStateful) operator.changeStateful();
    if (this.#hasReleases) this.#releases.change();
    this.#placements?.change();
    for (const manager of managers) this.#rest.look(manager, this.#world.nowMs);
  }

  #heal(): number {
    const { clients } = this.#cluster;
    this.#faults.heal();
    this.#world.note("faults", "end");
    const sinceMs = this.#world.nowMs;
    for (const client of clients) client.hurry();
    const before = clients.map(({ doneCount }) => doneCount);
    for (;;) {
      this.#world.runUntil(this.#world.nowMs + probeMs);
      const isServed = clients.every(({ doneCount }, at) => doneCount > (before[at] ?? 0));
      const trouble = isServed ? this.#findTrouble() : "a client gets no answer";
      const healingMs = this.#world.nowMs - sinceMs;
      if (trouble === undefined) return healingMs;
      this.#expect(healingMs < healingMsMax, `after ${healingMs} ms without faults: ${trouble}`);
    }
  }

  /** Lets the swarm become idle, reads every key once more and runs the final checks. */
  #finish(): void {
    const { clients, managers } = this.#cluster;
    for (const client of clients) client.stop();
    if (this.#hasReleases) this.#releases.removeCronJobs();
    const running = this.#listRunning();
    this.#world.runUntil(this.#world.nowMs + 5000);
    if (isSameList(running, this.#listRunning())) this.#changeLeader();
    this.#expectEndpoints();
    const unread = new Set<string>();
    for (let number = 1; number <= this.#config.keysCount; number += 1) {
      unread.add(`register-${number}`);
    }
    const untilMs = this.#world.nowMs + lastReadsMsMax;
    for (const key of unread) this.#readUntilAnswered(key, unread);
    this.#world.runUntil(untilMs, () => unread.size === 0);
    this.#expect(unread.size === 0, "a read at the very end was not answered");
    this.#isJudged = this.#history.judge(this.#config.historyStepsMax);
    for (const manager of managers) {
      if (manager.isUp) this.#checks.store.compareView(manager, manager.view());
    }
    if (this.#placements !== undefined) this.#rebalanceTwice(this.#placements);
    if (this.#config.hasServices || this.#config.hasAutoscaling) this.#removeAll();
  }

  #runLastPhase(): void {
    const { fencing, hasMaintenance, hasNodeGroups, sickHosts } = this.#config;
    const options: MaintenanceOptions = {
      world: this.#world,
      cluster: this.#cluster,
      checks: this.#checks,
      faults: this.#faults,
      seed: this.#config.seed,
      findManagerTrouble: () => this.#findManagerTrouble(),
    };
    if (hasMaintenance) new Maintenance(options).run();
    else if (hasNodeGroups) new NodeGroups(options).run();
    else if (sickHosts.length > 0) new SickHosts(options).run(sickHosts);
    else if (fencing.length > 0) new Fencing(options).run(fencing);
  }

  #rebalanceTwice(placements: Placements): void {
    // The first pass only waits until the other workloads are idle.
    for (let count = 0; count < 3; count += 1) {
      if (count > 0) placements.rebalanceAll();
      const untilMs = this.#world.nowMs + healingMsMax;
      for (
        let trouble = this.#findTrouble();
        trouble !== undefined;
        trouble = this.#findTrouble()
      ) {
        this.#expect(this.#world.nowMs < untilMs, `after a rebalance: ${trouble}`);
        this.#world.runUntil(this.#world.nowMs + probeMs);
      }
    }
    const view = this.#cluster.leader()?.view();
    const [unbalanced] = view === undefined ? [] : placements.listUnbalanced(view);
    if (unbalanced !== undefined) throw new Violation("second rebalance", unbalanced);
  }

  /** Transfers leadership and checks that the new leader leaves running tasks alone. */
  #changeLeader(): void {
    const before = this.#cluster.leader();
    if (before?.core.handOver() !== true) return;
    const viewBefore = before.view();
    before.afterStep();
    this.#world.runUntil(this.#world.nowMs + restMsMax, () => {
      const leader = this.#cluster.leader();
      return leader !== undefined && leader !== before;
    });
    this.#world.runUntil(this.#world.nowMs + 1000);
    this.#expectRest();
    const view = this.#cluster.leader()?.view();
    const stopped = view === undefined ? [] : findStopped(viewBefore, view);
    if (stopped.length === 0) return;
    const ids = stopped.map(({ id }) => id);
    throw new Violation("steady tasks", `a change of leaders costs the tasks ${ids}`);
  }

  #listRunning(): readonly string[] {
    const view = this.#cluster.leader()?.view();
    return (view?.find("task", { by: "task-state", state: "RUNNING" }) ?? []).map(({ id }) => id);
  }

  /** Removes all services, networks and volumes, and checks that nothing remains. */
  #removeAll(): void {
    const { operator } = this.#cluster;
    this.#expectRest();
    operator.removeAll();
    if (this.#hasReleases) this.#releases.removeAll();
    this.#placements?.removeAll();
    this.#elastic?.remove();
    this.#witnesses.removeAll();
    const untilMs = this.#world.nowMs + removalMsMax;
    const findTrouble = (): string | undefined =>
      operator.isContent ? findLeftover(this.#cluster) : "services or networks cannot be removed";
    while (this.#world.nowMs < untilMs && findTrouble() !== undefined) {
      this.#world.runUntil(this.#world.nowMs + probeMs);
    }
    const trouble = findTrouble();
    if (trouble !== undefined) throw new Violation("nothing left over", trouble);
    this.#expectEndpoints();
    this.#expectRest();
  }

  #expectRest(): void {
    const isAtRest = (): boolean => {
      const leader = this.#cluster.leader();
      return leader !== undefined && this.#rest.look(leader, this.#world.nowMs);
    };
    const untilMs = this.#world.nowMs + restMsMax;
    while (!isAtRest()) {
      this.#expect(this.#world.nowMs < untilMs, "the leader does not come to rest");
      this.#world.runUntil(this.#world.nowMs + 10);
    }
  }

  /** Checks that every node's endpoint map converges, regardless of earlier faults. */
  #expectEndpoints(): void {
    const findTrouble = (): string | undefined => {
      const view = this.#cluster.leader()?.view();
      return view && findEndpointTrouble(view, this.#cluster.agents);
    };
    const untilMs = this.#world.nowMs + endpointsMsMax;
    let trouble = findTrouble();
    while (trouble !== undefined && this.#world.nowMs < untilMs) {
      this.#world.runUntil(this.#world.nowMs + probeMs);
      trouble = findTrouble();
    }
    if (trouble !== undefined) throw new Violation("endpoints", trouble);
  }

  /** Retries, because a removed manager that does not know of its removal cannot serve the read. */
  #readUntilAnswered(key: string, unread: Set<string>): void {
    this.#cluster.clients[0]?.run(key, { kind: "read" }, (output) => {
      if (output === undefined) this.#readUntilAnswered(key, unread);
      else unread.delete(key);
    });
  }

  #expect(condition: boolean, message: string): void {
    if (!condition) throw new Violation("progress", message);
  }

  /** Describes why the swarm has not recovered yet, or returns undefined if it has. */
  #findTrouble(): string | undefined {
    const { operator } = this.#cluster;
    if (!operator.isContent) return "the operator's requests are not fulfilled";
    return (
      this.#findManagerTrouble() ??
      this.#settleWorkloads() ??
      this.#findAgentTrouble() ??
      this.#findRootTrouble()
    );
  }

  #settleWorkloads(): string | undefined {
    const leader = this.#cluster.leader();
    const agents = this.#cluster.agents.map(({ name }) => name);
    if (leader === undefined) return undefined;
    return (
      this.#releases.settle(leader.view(), leader.now(), agents) ??
      this.#elastic?.findTrouble(leader.view(), agents) ??
      this.#placements?.findTrouble(leader.view(), agents)
    );
  }

  #findManagerTrouble(): string | undefined {
    const { managers, operator } = this.#cluster;
    const leading = managers.filter((manager) => manager.isUp && manager.core.isLeading);
    const [leader] = leading;
    if (leader === undefined || leading.length > 1) return `${leading.length} managers lead`;
    const members = leader.replica.membership.members().map(({ raftId }) => raftId);
    const wanted = [...operator.wantedManagers];
    if (members.length !== wanted.length) return `${members.length} members, not ${wanted.length}`;
    for (const raftId of wanted) {
      const manager = this.#cluster.findManager(raftId);
      if (manager?.isUp !== true) return `manager ${raftId} is not up`;
      if (!members.includes(raftId)) return `manager ${raftId} is no member`;
      if (manager.replica.leader !== leader.raftId) return `manager ${raftId} follows another`;
      const lag = leader.replica.appliedIndex - manager.replica.appliedIndex;
      if (lag > 50) return `manager ${raftId} is ${lag} entries behind`;
    }
    return this.#findRoleTrouble(leader);
  }

  /** A demoted manager's node must have the worker role, whether or not the machine has learned of the demotion. */
  #findRoleTrouble(leader: SimManager): string | undefined {
    const { managers, operator } = this.#cluster;
    const view = leader.view();
    for (const { epoch, nodeId, raftId } of managers) {
      if (epoch === 0 || this.#checks.downNodes.removed.has(nodeId)) continue;
      const expected = operator.wantedManagers.has(raftId) ? "MANAGER" : "WORKER";
      const role = view.get("node", nodeId)?.role;
      if (role !== expected) return `the role of ${nodeId} is ${role}`;
    }
    return undefined;
  }

  #findRootTrouble(): string | undefined {
    const view = this.#cluster.leader()?.view();
    return view && findRootTrouble(view, this.#cluster.operator.wantedRoot);
  }

  #findAgentTrouble(): string | undefined {
    const { agents, operator } = this.#cluster;
    const view = this.#cluster.leader()?.view();
    if (view === undefined) return "nobody leads";
    for (const { name } of agents) {
      const state = view.get("node", name)?.status.state;
      if (state !== "READY") return `${name} is ${state}`;
    }
    if (agents.length === 0) return undefined;
    const volumeTrouble = findVolumeTrouble(view) ?? findMoveTrouble(view);
    if (volumeTrouble !== undefined) return volumeTrouble;
    const names = agents.map(({ name }) => name);
    for (const [name, wanted] of operator.services) {
      const trouble = findServiceTrouble(view, name, wanted, names);
      if (trouble !== undefined) return trouble;
    }
    const running = view.find("task", { by: "task-state", state: "RUNNING" }).filter(isRunning);
    const lost = running.find((task) => !this.#isReallyRunning(task));
    return lost && `task ${lost.id} is not running on ${lost.nodeId}`;
  }

  #isReallyRunning({ id, nodeId }: Task): boolean {
    const agent = this.#cluster.agents.find(({ name }) => name === nodeId);
    return agent?.executor.isRunning(id) === true;
  }

  #result(healingMs: number): RunResult {
    return {
      seed: this.#config.seed,
      steps: this.#world.steps,
      simulatedMs: this.#world.nowMs,
      faultsCount: this.#faults.count,
      leadersCount: this.#checks.log.leadersCount,
      committedCount: this.#checks.log.committedCount,
      snapshotsCount: this.#checks.store.snapshotsCount,
      operationsCount: this.#history.operations.length,
      answeredCount: this.#history.answeredCount,
      healingMs,
      isJudged: this.#isJudged,
    };
  }
}

function isSameList(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((id, at) => id === right[at]);
}

function isRunning({ desiredState, status }: Task): boolean {
  return desiredState === "RUNNING" && compareTaskStates(status.state, "RUNNING") === 0;
}
