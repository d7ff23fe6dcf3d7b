// A swarm that runs one application under an availability budget, and the oracle for that budget. The oracle takes the
// limit from the test, and shares no code with the leader's count.
import type { Task } from "../../../packages/proto/gen/types.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import { addLeader } from "./add-leader.ts";
import type { Result } from "./deploy-world.ts";
import { OutageWorld } from "./outage-world.ts";

export interface Application {
  /** Replica counts, by service. */
  readonly services: Readonly<Record<string, number>>;
  /** Further keys of each service, and of its `deploy`. */
  readonly keys?: (name: string) => object;
  readonly deploy?: (name: string) => object;
}

const isWanted = ({ desiredState }: Task): boolean => ["READY", "RUNNING"].includes(desiredState);
const replicaOf = (task: Task): string => `${task.serviceAnnotations.name}.${task.slot}`;

export class BudgetWorld extends OutageWorld {
  /** How many replicas may be down after a voluntary stop. */
  limit = 1;
  /** Whether a drain may exceed the limit for a minority that is all on its node, as in a cluster that states no budget. */
  drainsWholeNodes = false;
  readonly violations: string[] = [];
  /** How long a node takes to prepare a task. */
  pullMs = 0;
  readonly #application: Application;
  /** Each replica's last node. One that has never had any has lost nothing. */
  readonly #placed = new Map<string, string>();
  readonly #pulls = new Map<() => void, number>();

  constructor(seed: number, nodeCount: number, application: Application) {
    super(seed, nodeCount);
    this.#application = application;
    for (const agent of this.swarm.agents.values()) this.#slowPulls(agent);
    addLeader(this.swarm);
    const notify = this.onCommit;
    this.onCommit = (commit) => {
      notify(commit);
      this.#check(commit);
    };
    this.onSecond = () => {
      for (const [finish, at] of this.#pulls) if (at <= this.swarm.now) finish();
    };
    this.advance(2000);
  }

  ctl(line: string): Promise<Result> {
    return this.run({ line, answer: true });
  }

  deploy(
    tag: string,
    flags = "",
    environment: Readonly<Record<string, string>> = {},
  ): Promise<Result> {
    const { deploy, keys, services: counts } = this.#application;
    const services = Object.entries(counts).map(([name, replicas]) => [
      name,
      {
        image: `app:${tag}`,
        environment,
        ...keys?.(name),
        deploy: { replicas, ...deploy?.(name) },
      },
    ]);
    const names = Object.keys(counts);
    const volumes = names.map((name) => [name, { name: `${name}-{{.Task.Slot}}` }]);
    const file = { services: Object.fromEntries(services), volumes: Object.fromEntries(volumes) };
    const files = { "compose.yaml": JSON.stringify(file) };
    return this.run({ line: `stack deploy ${flags}`.trim(), files, answer: true });
  }

  /** The tasks that are meant to run, in the order of their replicas. */
  listWanted(): readonly Task[] {
    const tasks = this.view.find("task", { by: "all" }).filter(isWanted);
    return tasks.sort((left, right) => replicaOf(left).localeCompare(replicaOf(right)));
  }

  /** The tag that each replica serves, or `-`. */
  listTags(): string {
    return [...Map.groupBy(this.listWanted(), replicaOf).values()]
      .map((tasks) => tasks.find((it) => this.#serves(it))?.spec.container?.image.slice(4) ?? "-")
      .join(" ");
  }

  nodeOf(replica: string): string {
    return this.listWanted().find((task) => replicaOf(task) === replica)?.nodeId ?? "";
  }

  listStatuses(field: "state" | "message" = "state"): readonly (string | undefined)[] {
    return Object.keys(this.#application.services).map(
      (name) =>
        this.view.find("service", { by: "name", name: `shop_${name}` })[0]?.updateStatus?.[field],
    );
  }

  #slowPulls(agent: FakeAgent): void {
    const { enter } = agent;
    agent.enter = (task, state) => {
      if (state !== "READY" || this.pullMs === 0) return enter(task, state);
      return new Promise((resolve) => {
        const finish = (): void => {
          this.#pulls.delete(finish);
          resolve(enter(task, state));
        };
        this.#pulls.set(finish, this.swarm.now + this.pullMs);
      });
    };
  }

  #serves(task: Task): boolean {
    const { message, state } = task.status;
    const isUp = this.view.get("node", task.nodeId)?.status.state !== "DOWN";
    return isWanted(task) && state === "RUNNING" && message !== "unhealthy" && isUp;
  }

  #isDrainedMinority(down: readonly string[]): boolean {
    const [nodeId = "", other] = new Set(down.map((replica) => this.#placed.get(replica)));
    const isDrained = this.view.get("node", nodeId)?.spec.availability === "DRAIN";
    return this.drainsWholeNodes && isDrained && !other && 2 * down.length < this.#placed.size;
  }

  #check({ events }: Commit): void {
    const stopped: string[] = [];
    for (const event of events) {
      if (event.table !== "task") continue;
      const task = event.object;
      if (task.nodeId !== "" && (isWanted(task) || !this.#placed.has(replicaOf(task))))
        this.#placed.set(replicaOf(task), task.nodeId);
      const wasWanted = event.kind === "update" && isWanted(event.old);
      if (
        wasWanted &&
        task.desiredState === "SHUTDOWN" &&
        this.#serves({ ...task, desiredState: "RUNNING" })
      )
        stopped.push(replicaOf(task));
    }
    if (stopped.length === 0) return;
    const serving = this.listWanted()
      .filter((task) => this.#serves(task))
      .map(replicaOf);
    const down = [...this.#placed.keys()].filter((replica) => !serving.includes(replica)).sort();
    const cause = stopped.find((replica) => down.includes(replica));
    if (cause !== undefined && down.length > this.limit && !this.#isDrainedMinority(down))
      this.violations.push(`stopping ${cause} leaves ${down.join(", ")} down`);
  }
}
