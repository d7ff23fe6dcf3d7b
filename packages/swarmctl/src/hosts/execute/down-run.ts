// Removes hosts from their swarm: drains them, demotes managers one at a time, and finally removes the nodes from what
// remains of the swarm.
import { isGatewayTask } from "@swarmkit/spec/gateway";
import { adviseRefusedStop, describeRefusedStop, placeName } from "@swarmkit/spec/problems";
import { inTurns } from "../../base/in-turns.ts";
import { describeRemains, leaveStep, startSwarmdStep } from "../down/down-steps.ts";
import type { DownPlan } from "../down/plan-down.ts";
import { isLocal } from "../up/desired-host.ts";
import { isManagerNow, type SurveyedHost } from "../up/survey.ts";
import { isManager } from "../up/swarm-node.ts";
import type { DownManager } from "./down-manager.ts";
import { type Failure, HostError } from "./host-error.ts";
import type { HostRunner, RunContext } from "./host-runner.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";

/** How long to wait for tasks to stop on drained nodes before leaving anyway. */
const drainMsMax = 60_000;
const pollIntervalMs = 1000;

export interface DownOptions {
  readonly plan: DownPlan;
  /** The manager that drains, demotes and removes the nodes. Undefined if none is reachable. */
  readonly helper: DownManager | undefined;
  readonly purges: boolean;
  /** `up --local` runs from an installation that the user made, so `down --local` leaves it. */
  readonly keepsOwnPrograms: boolean;
  /** Whether managers leave even though they could not be demoted. */
  readonly isForced: boolean;
}

export class DownRun {
  readonly #context: RunContext;
  readonly #options: DownOptions;
  readonly #runner: HostRunner;
  /** The nodes that left but are still listed in the swarm. */
  readonly listed: { readonly id: string; readonly isManager: boolean }[] = [];
  /** The hosts that have left. */
  readonly removed: Set<SurveyedHost> = new Set();

  constructor(context: RunContext, runner: HostRunner, options: DownOptions) {
    this.#context = context;
    this.#options = options;
    this.#runner = runner;
  }

  get failures(): readonly Failure[] {
    return this.#runner.failures;
  }

  async run(): Promise<void> {
    const { plan, helper } = this.#options;
    const members = plan.hosts.filter(({ facts }) => facts.certificate !== undefined);
    if (helper !== undefined && !plan.endsSwarm && members.length > 0) {
      await inTurns(members, hostsAtOnceMax, (host) => this.#startIfStopped(host));
      if (this.failures.length > 0) return;
      await this.#runner.guard(helper.name, () => this.#release(helper, members));
      if (this.failures.length > 0) return;
    }
    // The helper manager leaves last. Workers leave before managers, which they need for a graceful shutdown.
    const waves = [
      plan.hosts.filter((host) => !isManagerNow(host) && host.wanted !== helper?.host),
      plan.hosts.filter((host) => isManagerNow(host) && host.wanted !== helper?.host),
    ];
    for (const wave of waves) await inTurns(wave, hostsAtOnceMax, (host) => this.#leave(host));
    const last = plan.hosts.find(({ wanted }) => wanted === helper?.host);
    if (!plan.endsSwarm) await this.#removeNodes(helper, members, last);
    const hasFailed = this.failures.some(({ host }) => host === last?.wanted.name);
    if (last !== undefined && !hasFailed) await this.#leave(last);
  }

  async #startIfStopped({ facts, wanted }: SurveyedHost): Promise<void> {
    if (facts.swarmdState === "active") return;
    const runner = this.#runner;
    runner.progress.say(wanted.name, "starting swarmd, so that it can stop its tasks");
    await runner.guard(wanted.name, () => runner.run(wanted, "start swarmd", startSwarmdStep));
  }

  /** Drains the nodes and demotes the managers among them. */
  async #release(helper: DownManager, members: readonly SurveyedHost[]): Promise<void> {
    await helper.drain(members.map(nodeIdOf));
    for (const { wanted } of await this.#awaitDrain(helper, members)) {
      const text = `tasks are still running ${drainMsMax / 1000} s after the drain began; leaving stops them`;
      this.#runner.progress.say(wanted.name, text);
    }
    for (const host of members.filter(isManagerNow)) {
      // The helper must stay a manager until the end.
      if (host.wanted !== helper.host) await helper.demote(nodeIdOf(host));
    }
  }

  /** Returns the hosts that still run tasks when the time is up. Throws HostError if leaving would lose a task's data. */
  async #awaitDrain(
    helper: DownManager,
    members: readonly SurveyedHost[],
  ): Promise<readonly SurveyedHost[]> {
    const endMs = this.#context.now() + drainMsMax;
    for (;;) {
      const tasks = await helper.loadTasks(members.map(nodeIdOf));
      // A drain does not stop the gateway's proxy.
      const running = tasks.filter(
        (task) => task.status.state === "RUNNING" && !isGatewayTask(task),
      );
      const busy = members.filter((host) =>
        running.some(({ nodeId }) => nodeId === nodeIdOf(host)),
      );
      const held = running.find(describeRefusedStop);
      if (held !== undefined) {
        const why = `${placeName(held, held.slot === 0)} ${held.status.err}`;
        throw new HostError({ what: "cannot drain", why, remedy: adviseRefusedStop(held) });
      }
      if (busy.length === 0 || this.#context.now() >= endMs) return busy;
      await this.#runner.pause(pollIntervalMs);
    }
  }

  async #removeNodes(
    helper: DownManager | undefined,
    members: readonly SurveyedHost[],
    last: SurveyedHost | undefined,
  ): Promise<void> {
    const failed = new Set(this.failures.map(({ host }) => host));
    const left = members.filter((host) => host !== last && !failed.has(host.wanted.name));
    const nodeIds = left.map(nodeIdOf);
    if (helper === undefined) {
      this.listed.push(
        ...left.map((host) => ({ id: nodeIdOf(host), isManager: isManagerNow(host) })),
      );
      return;
    }
    const { former } = this.#options.plan;
    this.listed.push(...former.map((node) => ({ id: node.id, isManager: isManager(node) })));
    if (left.length > 0) await this.#runner.guard(helper.name, () => helper.remove(nodeIds));
    if (last === undefined) return;
    await this.#runner.guard(last.wanted.name, async () => {
      await helper.demote(nodeIdOf(last));
      this.listed.push({ id: nodeIdOf(last), isManager: false });
    });
  }

  async #leave(host: SurveyedHost): Promise<void> {
    const { isForced, plan, purges } = this.#options;
    const { progress } = this.#runner;
    const { name } = host.wanted;
    await this.#runner.guard(name, async () => {
      const keepsPrograms = this.#options.keepsOwnPrograms && isLocal(host.wanted);
      const step = leaveStep({ isForced: isForced || plan.endsSwarm, keepsPrograms, purges });
      const remains = describeRemains(await this.#runner.run(host.wanted, "leave", step));
      this.removed.add(host);
      progress.say(name, "removed");
      for (const text of remains) progress.say(name, text);
      progress.finish(name);
    });
  }
}

function nodeIdOf({ facts }: SurveyedHost): string {
  return facts.certificate?.nodeId ?? "";
}
