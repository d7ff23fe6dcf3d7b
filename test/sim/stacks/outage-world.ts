// A swarm with a receiver, whose containers behave as the tag of their image says. It knows which containers really
// serve, whatever the leader believes.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { overtimeMsMax, unhealthyMsMax } from "../../../packages/spec/src/health.ts";
import {
  findProblems,
  type Problem,
  toSwarmFacts,
} from "../../../packages/spec/src/problems/index.ts";
import { LeaderJobs } from "../../../packages/swarmd/src/core/leader/leader-jobs.ts";
import type { Delivery, DeliveryResult } from "../../../packages/swarmd/src/core/notify/courier.ts";
import { Notifier } from "../../../packages/swarmd/src/core/notify/notifier.ts";
import { addReceiver } from "../../../packages/swarmd/src/core/notify/receivers.ts";
import type { Notice } from "../../../packages/swarmd/src/core/notify/records.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import { DeployWorld } from "./deploy-world.ts";

export const delayMs = 30_000;
const exitError = "task: non-zero exit (1)";
const lateError = "unhealthy container: HTTP 500";
const graceMs = 190_000;
const engineLabels = { "swarmkit.ts.feature.readiness": "true" };

/** A tag has the form `KIND-NUMBER`. The number of `exit` and `sick` is the seconds for which the container works. */
function behaviorOf({ spec }: Task): readonly [kind: string, seconds: number] {
  const [, kind = "good", seconds] = /:([a-z]+)-(\d+)/.exec(spec.container?.image ?? "") ?? [];
  return [kind, Number(seconds)];
}

export class OutageWorld extends DeployWorld {
  /** What the receiver has got, in order. */
  readonly notices: Notice[] = [];
  /** By task ID. */
  readonly #startedAt = new Map<string, number>();
  readonly #sick = new Set<string>();
  /** The slow tasks that have outlasted their start period. */
  readonly #late = new Set<string>();
  readonly #notifier: LeaderJobs<Delivery, DeliveryResult> = new LeaderJobs(
    {
      view: () => this.view,
      batch: (run) => {
        this.swarm.batch(run);
        return true;
      },
    },
    () => new Notifier({ ids: this.swarm.controlContext().ids, wallNow: () => this.swarm.now }),
  );
  onSecond: () => void = () => undefined;

  constructor(seed: number, nodeCount: number, logLines = false) {
    super(
      seed,
      Array.from({ length: nodeCount }, (_, index) => ({ id: `node-${index + 1}`, engineLabels })),
    );
    const { swarm } = this;
    for (const agent of swarm.agents.values()) this.#equip(agent);
    this.onCommit = (commit) => this.#deliver(this.#notifier.handle(commit, swarm.now));
    this.onStep = () => {
      this.#runContainers();
      if ((this.#notifier.nextDeadline() ?? Infinity) <= swarm.now)
        this.#deliver(this.#notifier.tick(swarm.now));
      swarm.settle();
      this.onSecond();
    };
    this.#notifier.start(swarm.now);
    const request = getCodec("AddReceiverRequest").create({
      name: "a",
      format: "json",
      url: "u",
      logLines,
    });
    swarm.write((tx) => addReceiver(request, tx, swarm.controlContext()));
    swarm.settle();
  }

  changeLeader(): void {
    this.swarm.settle();
    this.#notifier.stop();
    this.swarm.changeLeader();
    this.#deliver(this.#notifier.start(this.swarm.now));
  }

  /** A host without power loses its containers. */
  setPower(nodeId: string, isOn: boolean): void {
    const agent = this.swarm.agents.get(nodeId);
    if (agent === undefined) throw new Error(`there is no node ${nodeId}`);
    agent.isCutOff = !isOn;
    if (!isOn) agent.loseAll();
  }

  /** The task's health check fails from now on. */
  makeSick({ id, nodeId }: Task): void {
    this.#sick.add(id);
    this.swarm.agents.get(nodeId)?.setError(id, "unhealthy container");
  }

  /** The containers of the service that would answer a request. */
  listServing(name: string): readonly { isSound: boolean; kill: () => void }[] {
    return [...this.swarm.agents.values()].flatMap((agent) =>
      [...agent.tasks.values()]
        .filter(({ state, task }) => state === "RUNNING" && task.serviceAnnotations.name === name)
        .filter(({ task }) => !agent.isCutOff && !this.#sick.has(task.id))
        .map(({ task }) => ({
          isSound: ["good", "slow"].includes(behaviorOf(task)[0]),
          kill: () => agent.exit(task.id, "FAILED"),
        })),
    );
  }

  listOpen(): readonly Notice[] {
    const latest = new Map(this.notices.map((notice) => [notice.id, notice]));
    return [...latest.values()].filter(({ closedAt }) => closedAt === 0);
  }

  listProblems(): readonly Problem[] {
    const { view: state } = this;
    const nodes = state.find("node", { by: "all" });
    return findProblems(toSwarmFacts({ state, nodes, nowMs: this.swarm.now }));
  }

  #deliver(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      this.notices.push(...delivery.notices);
      this.#deliver(this.#notifier.finished(delivery, { error: "" }, this.swarm.now));
    }
  }

  #equip(agent: FakeAgent): void {
    agent.isJobBroken = (task) => behaviorOf(task)[0] !== "good";
    agent.enter = (task, state) => {
      const [kind] = behaviorOf(task);
      if (kind === "missing" && state === "READY") return "No such image: app";
      return kind === "unhealthy" && state === "RUNNING" ? "unhealthy container" : undefined;
    };
    // The health check of a slow container passes only after its number of seconds.
    const stepAll = agent.stepAll.bind(agent);
    agent.stepAll = (prng) => {
      const starting = [...agent.tasks.values()].filter(({ state }) => state === "STARTING");
      const slow = starting.filter(({ task }) => this.#isWithin(task, "slow"));
      agent.conduct.ailing = new Set(slow.map(({ task }) => task.serviceAnnotations.name));
      stepAll(prng);
    };
    const reports = agent.reports.bind(agent);
    agent.reports = (now) =>
      reports(now).map(({ status, taskId }) => {
        const isSick = this.#sick.has(taskId) && status?.state === "RUNNING";
        if (this.#late.has(taskId) && status && status.state !== "RUNNING") {
          const isStarting = status.state === "STARTING";
          const end = isStarting
            ? { message: "unhealthy" }
            : { state: "FAILED" as const, message: "starting" };
          return { taskId, status: { ...status, ...end, err: lateError } };
        }
        if (isSick) return { taskId, status: { ...status, message: "unhealthy" } };
        // The fake agent reports every error as one of the start.
        const hasRun = status?.err === exitError;
        return { taskId, status: hasRun ? { ...status, message: "started" } : status };
      });
  }

  #isWithin(task: Task, wanted: string): boolean {
    const [kind, seconds] = behaviorOf(task);
    const { now } = this.swarm;
    if (kind !== wanted) return false;
    const startedAt = this.#startedAt.get(task.id) ?? now;
    this.#startedAt.set(task.id, startedAt);
    return now - startedAt < seconds * 1000;
  }

  #runContainers(): void {
    for (const agent of this.swarm.agents.values())
      for (const [id, { state, task }] of agent.tasks) {
        const [kind] = behaviorOf(task);
        if (state === "RUNNING") this.#late.delete(id);
        const hasOvertime = overtimeMsMax(task.annotations.labels) > 0;
        const isLate =
          hasOvertime && this.swarm.now - (this.#startedAt.get(id) ?? Infinity) >= graceMs;
        if (state === "STARTING" && isLate && !this.#late.has(id)) {
          this.#late.add(id);
          agent.setError(id, "");
        }
        if (state !== "RUNNING" || this.#isWithin(task, kind)) continue;
        if (this.#sick.has(id)) {
          if (unhealthyMsMax(task) === 0) agent.exit(id, "FAILED");
          continue;
        }
        if (kind === "exit") {
          agent.setError(id, exitError);
          agent.exit(id, "FAILED");
        } else if (kind === "sick") this.makeSick(task);
      }
  }
}
