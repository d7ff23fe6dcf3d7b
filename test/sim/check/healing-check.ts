// The oracle of the sick-host phase. It reads only containers, engines, disks and links, and never the store or the
// swarm's opinion of a node. The exceptions come from stop-check.ts. It assumes one fault at a time.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { Violation } from "../engine/world.ts";
import type { SimAgent } from "../machine/agent.ts";
import type { Cluster } from "../machine/cluster.ts";
import type { ContainerObserver } from "../machine/executor.ts";
import { instanceOf, type Witness } from "../machine/witnesses.ts";
import type { StopCheck } from "./stop-check.ts";

/** How long a replica may be missing while a fit node could run it. */
const missingMsMax = 45_000;
/** Three heartbeat periods with their jitter, after which a silent node is down. */
const downMsMax = 16_500;
/** A new leader waits six heartbeat periods for a silent node, however long its predecessor has waited. */
const afterElectionMsMax = 35_000;
/** How long the swarm may distrust a host after its engine has recovered: the hold of a fault that keeps recurring. */
const distrustMsMax = 120_000;
/** Nodes that return within this time of the majority count as returning with it. */
const togetherMs = 2000;

export class HealingCheck implements ContainerObserver {
  readonly #cluster: Cluster;
  readonly #witnesses: readonly Witness[];
  readonly #stops: StopCheck;
  readonly #sickAtMs = new Map<SimAgent, number>();
  /** The tasks whose node has been cut off while most were not. No manager can tell that from a dead host. */
  readonly #replaceable = new Set<string>();
  #lost: readonly SimAgent[] = [];
  #outageAtMs = -Infinity;
  #transferAtMs = -Infinity;
  #missingSinceMs: ReadonlyMap<string, number> = new Map();

  constructor(cluster: Cluster, witnesses: readonly Witness[], stops: StopCheck) {
    this.#stops = stops;
    this.#cluster = cluster;
    this.#witnesses = witnesses;
  }

  /** Called several times a second. */
  look(nowMs: number): void {
    const { agents } = this.#cluster;
    const cut = agents.filter((agent) => this.#isCut(agent));
    if (2 * cut.length > agents.length) this.#outageAtMs = nowMs;
    const lost = nowMs - this.#outageAtMs > togetherMs ? cut : [];
    this.#lost = lost;
    for (const { id } of listLive(lost)) this.#replaceable.add(id);
    for (const agent of agents) {
      if (agent.executor.engine !== "healthy") this.#sickAtMs.set(agent, nowMs);
    }
    const fit = agents.filter(
      (agent) =>
        !cut.includes(agent) && nowMs - (this.#sickAtMs.get(agent) ?? -Infinity) > distrustMsMax,
    );
    // During a general outage, the swarm waits instead of moving everything to the first node that returns.
    const canAct = this.#hasQuorum(nowMs) && this.#outageAtMs < nowMs;
    const serving = listLive(agents.filter((agent) => !lost.includes(agent)));
    this.#expectSoon(canAct ? this.#listMissing(serving, fit) : [], nowMs);
  }

  /** Returns undefined if every replica has exactly one container. */
  findTrouble(): string | undefined {
    const { agents } = this.#cluster;
    const live = listLive(agents);
    const [missing] = this.#listMissing(live, agents);
    if (missing !== undefined) return `${missing} does not run`;
    const surplus = live.length - this.#listWanted(agents).length;
    return surplus === 0 ? undefined : `${surplus} containers too many`;
  }

  /** Called between faults, so that one fault does not excuse what happens during the next. */
  forgetLosses(): void {
    this.#replaceable.clear();
  }

  sawTransfer(nowMs: number): void {
    this.#transferAtMs = nowMs;
  }

  sawStart(task: Task): void {
    // A lost node restarts its tasks, and cannot know whether they have been replaced.
    if (this.#lost.some(({ name }) => name === task.nodeId)) this.#replaceable.add(task.id);
    if (this.#isReplaceable(task)) return;
    for (const other of listLive(this.#cluster.agents)) {
      if (other.id !== task.id && instanceOf(other) === instanceOf(task))
        this.#expectReplaceable(other, `gets a twin on ${task.nodeId}`);
    }
  }

  sawStop(task: Task): void {
    // The leader cannot know whether a replacement that it withdraws has just started.
    if (!this.#stops.isWithdrawn(task)) this.#expectReplaceable(task, "is stopped");
  }

  #isReplaceable(task: Task): boolean {
    return this.#replaceable.has(task.id) || this.#stops.isWrittenOff(task);
  }

  #expectReplaceable(task: Task, what: string): void {
    if (this.#isReplaceable(task)) return;
    const message = `${instanceOf(task)} (${task.id}) ${what}, although ${task.nodeId} was never lost`;
    throw new Violation("healthy tasks stay", message);
  }

  #expectSoon(missing: readonly string[], nowMs: number): void {
    const before = this.#missingSinceMs;
    this.#missingSinceMs = new Map(missing.map((name) => [name, before.get(name) ?? nowMs]));
    for (const [name, sinceMs] of this.#missingSinceMs) {
      if (nowMs - sinceMs <= missingMsMax) continue;
      const isWaitRestarted = this.#transferAtMs - sinceMs <= downMsMax;
      if (isWaitRestarted && nowMs - this.#transferAtMs <= afterElectionMsMax) continue;
      const message = `${name} has not run for ${missingMsMax} ms, although a fit node could run it`;
      throw new Violation("self-healing", message);
    }
  }

  #listMissing(live: readonly Task[], nodes: readonly SimAgent[]): readonly string[] {
    const instances = new Set(live.map(instanceOf));
    return this.#listWanted(nodes).filter((instance) => !instances.has(instance));
  }

  /** Lists the instances that could run on these nodes. */
  #listWanted(nodes: readonly SimAgent[]): readonly string[] {
    return this.#witnesses.flatMap(({ name, nodeId, replicas }) => {
      if (replicas === undefined) return nodes.map((node) => `${name}.${node.name}`);
      if (!nodes.some((node) => nodeId === undefined || node.name === nodeId)) return [];
      return Array.from({ length: replicas }, (_, index) => `${name}.${index + 1}`);
    });
  }

  #isCut({ address }: SimAgent): boolean {
    const { managers, network } = this.#cluster;
    return managers.every((manager) => network.isCut(address, manager.address));
  }

  #hasQuorum(nowMs: number): boolean {
    const { managers, operator } = this.#cluster;
    const members = managers.filter(({ raftId }) => operator.wantedManagers.has(raftId));
    return 2 * members.filter(({ disk }) => disk.hungUntilMs <= nowMs).length > members.length;
  }
}

function listLive(agents: readonly SimAgent[]): readonly Task[] {
  return agents.flatMap(({ executor }) => executor.running());
}
