// Removes hosts from their swarm: drains them, demotes managers one at a time, and finally removes the nodes from what
// remains of the swarm.
import { inTurns } from "../../base/in-turns.ts";
import {
  demoteStep,
  drainStep,
  leaveStep,
  readTasks,
  removeNodesStep,
  tasksStep,
} from "../down/down-steps.ts";
import type { DownPlan } from "../down/plan-down.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import { isManagerNow, type SurveyedHost } from "../up/survey.ts";
import type { Failure } from "./host-error.ts";
import { HostRunner, type RunContext } from "./host-runner.ts";
import type { Progress } from "./progress.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";

/** How long to wait for tasks to stop on drained nodes before leaving anyway. */
const drainMsMax = 60_000;
const pollIntervalMs = 1000;

export interface DownOptions {
  readonly plan: DownPlan;
  /** The manager that drains, demotes and removes the nodes. Undefined if none is reachable. */
  readonly helper: DesiredHost | undefined;
  readonly purges: boolean;
  readonly progress: Progress;
}

export class DownRun {
  readonly #context: RunContext;
  readonly #options: DownOptions;
  readonly #runner: HostRunner;
  /** The IDs of nodes that left but are still listed in the swarm. */
  readonly listed: string[] = [];

  constructor(context: RunContext, options: DownOptions) {
    this.#context = context;
    this.#options = options;
    this.#runner = new HostRunner(context, options.progress);
  }

  get failures(): readonly Failure[] {
    return this.#runner.failures;
  }

  async run(): Promise<void> {
    const { plan, helper } = this.#options;
    const members = plan.hosts.filter(({ facts }) => facts.certificate !== undefined);
    if (helper !== undefined && !plan.endsSwarm && members.length > 0) {
      await this.#runner.guard(helper.name, () => this.#release(helper, members));
      if (this.failures.length > 0) return;
    }
    // The helper manager leaves last. Workers leave before managers, which they need for a graceful shutdown.
    const waves = [
      plan.hosts.filter((host) => !isManagerNow(host) && host.wanted !== helper),
      plan.hosts.filter((host) => isManagerNow(host) && host.wanted !== helper),
    ];
    for (const wave of waves) await inTurns(wave, hostsAtOnceMax, (host) => this.#leave(host));
    const last = plan.hosts.find(({ wanted }) => wanted === helper);
    if (!plan.endsSwarm) await this.#removeNodes(helper, members, last);
    const hasFailed = this.failures.some(({ host }) => host === last?.wanted.name);
    if (last !== undefined && !hasFailed) await this.#leave(last);
  }

  /** Drains the nodes and demotes the managers among them. */
  async #release(helper: DesiredHost, members: readonly SurveyedHost[]): Promise<void> {
    const nodeIds = members.map(nodeIdOf);
    await this.#runner.run(helper, "drain", drainStep(nodeIds));
    const { now, pause, signal } = this.#context;
    const endMs = now() + drainMsMax;
    while (now() < endMs && !signal.aborted) {
      const output = await this.#runner.run(helper, "wait for tasks", tasksStep(nodeIds));
      if (!readTasks(output).some(({ status }) => status.state === "RUNNING")) break;
      await pause(pollIntervalMs, signal);
    }
    for (const host of members.filter(isManagerNow)) {
      // The helper must stay a manager until the end.
      if (host.wanted === helper) continue;
      await this.#runner.run(helper, "demote", demoteStep(nodeIdOf(host)));
    }
  }

  async #removeNodes(
    helper: DesiredHost | undefined,
    members: readonly SurveyedHost[],
    last: SurveyedHost | undefined,
  ): Promise<void> {
    const failed = new Set(this.failures.map(({ host }) => host));
    const left = members.filter((host) => host !== last && !failed.has(host.wanted.name));
    if (helper === undefined) this.listed.push(...left.map(nodeIdOf));
    else if (left.length > 0) {
      const step = removeNodesStep(left.map(nodeIdOf));
      await this.#runner.guard(
        helper.name,
        async () => void (await this.#runner.run(helper, "remove the nodes", step)),
      );
    }
    if (last === undefined) return;
    await this.#runner.guard(last.wanted.name, async () => {
      await this.#runner.run(last.wanted, "demote", demoteStep(nodeIdOf(last)));
      this.listed.push(nodeIdOf(last));
    });
  }

  async #leave(host: SurveyedHost): Promise<void> {
    const { plan, progress, purges } = this.#options;
    const { name } = host.wanted;
    await this.#runner.guard(name, async () => {
      const step = leaveStep({ isForced: plan.endsSwarm, purges });
      await this.#runner.run(host.wanted, "leave", step);
      progress.say(name, "removed");
      progress.finish(name);
    });
  }
}

function nodeIdOf({ facts }: SurveyedHost): string {
  return facts.certificate?.nodeId ?? "";
}
