// Restarts swarmd on hosts without losing quorum, and rolls back changed settings after a failure.
import { inTurns } from "../../base/in-turns.ts";
import type { HostPlan } from "../up/plan.ts";
import { withRestartLock } from "../up/restart-lock.ts";
import { workersAtOnceMax } from "../up/restart-order.ts";
import type { Step } from "../up/steps.ts";
import { isManagerNow } from "../up/survey.ts";
import { isReachable } from "../up/swarm-node.ts";
import {
  handshakeStep,
  readSilent,
  readStatus,
  type SwarmdStatus,
  startStep,
  statusStep,
} from "../up/swarmd-steps.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";
import type { SwarmAccess } from "./swarm-access.ts";

export class Restarts {
  readonly #runner: HostRunner;
  readonly #swarm: SwarmAccess;
  /** The status of each host's swarmd after this run last started it. */
  readonly #started = new Map<HostPlan, SwarmdStatus>();
  /** Members whose settings may have changed, in order. */
  readonly #changed: HostPlan[] = [];

  constructor(runner: HostRunner, swarm: SwarmAccess) {
    this.#runner = runner;
    this.#swarm = swarm;
  }

  nodeIdOf(plan: HostPlan): string | undefined {
    return this.#started.get(plan)?.nodeId ?? plan.host.facts.certificate?.nodeId;
  }

  /** Runs `work` on one group of hosts at a time, and stops at the first failure. */
  async inGroups(
    groups: readonly (readonly HostPlan[])[],
    work: (plan: HostPlan) => Promise<void>,
  ): Promise<void> {
    const runner = this.#runner;
    for (const [index, group] of groups.entries()) {
      // A setting that crashes swarmd after a delay shows up first on the host that has had it longest.
      const watched = groups.slice(0, index).flat();
      await this.verify(watched.filter(({ host }, place) => place === 0 || isManagerNow(host)));
      await inTurns(group, hostsAtOnceMax, async (plan) => {
        if (!runner.hasFailed) await runner.guard(plan.host.wanted.name, () => work(plan));
      });
    }
  }

  /**
   * Runs a step that restarts swarmd. For a running manager, first waits until the other managers are all reachable.
   * Returns the step's output.
   */
  async restart(plan: HostPlan, name: string, step: Step): Promise<string> {
    const { host, isRunning, membership } = plan;
    const isReversible = membership === "stay" && host.settingsBytes !== undefined;
    const others = isRunning && isManagerNow(host) ? await this.#awaitOtherManagers(plan) : [];
    const mayChange = isReversible && step.changesSettings === true;
    try {
      const output = await this.#runner.run(host.wanted, name, withRestartLock(step, others));
      this.#started.set(plan, readStatus(output));
      if (mayChange) this.#changed.push(plan);
      return output;
    } catch (error) {
      // A host that reports a failure has rolled back its change. A host whose response was lost completes the change.
      if (mayChange && !(error instanceof HostError && error.isReported)) this.#changed.push(plan);
      throw error;
    }
  }

  /** Fails each host whose swarmd is no longer the process that this run started. */
  async verify(plans: readonly HostPlan[]): Promise<void> {
    if (this.#runner.hasFailed) return;
    const started = plans.filter((plan) => this.#started.has(plan));
    await inTurns(started, hostsAtOnceMax, (plan) =>
      this.#runner.guard(plan.host.wanted.name, async () => {
        if (!this.#hasCrashed(plan, await this.#loadStatus(plan))) return;
        throw new HostError({
          what: "swarmd did not stay running",
          why: "it exited after starting",
          remedy: "run 'journalctl -u swarmd' on that host to find the cause",
        });
      }),
    );
  }

  /** Restores the previous settings on every changed host. Returns the hosts that may still have the new settings. */
  async rollBack(): Promise<readonly string[]> {
    const runner = this.#runner;
    const left = new Set(this.#changed);
    const statuses = await inTurns(this.#changed, hostsAtOnceMax, (plan) =>
      runner.guard(plan.host.wanted.name, () => this.#loadStatus(plan)),
    );
    const pending = this.#changed.flatMap((plan, index) => {
      const status = statuses[index];
      if (status === undefined) return [];
      // Someone else has changed the file since, and that change must not be overwritten.
      const written = this.#started.get(plan)?.settingsDigest ?? status.settingsDigest;
      if (status.settingsDigest !== written) return [];
      if (status.settingsDigest !== plan.host.confirmedDigest) return [{ plan, status }];
      left.delete(plan);
      return [];
    });
    type Item = (typeof pending)[number];
    const restore = ({ plan, status }: Item): Promise<unknown> =>
      runner.guard(plan.host.wanted.name, async () => {
        await this.#restore(plan, status);
        left.delete(plan);
      });
    const crashed = ({ plan, status }: Item): number => Number(this.#hasCrashed(plan, status));
    const managers = pending.filter(({ plan }) => isManagerNow(plan.host));
    // Restore crashed managers first, because healthy ones can be restarted only when all others are up.
    await inTurns(
      managers.toSorted((one, other) => crashed(other) - crashed(one)),
      1,
      restore,
    );
    await inTurns(
      pending.filter((item) => !managers.includes(item)),
      workersAtOnceMax,
      restore,
    );
    return [...left].map(({ host }) => host.wanted.name);
  }

  async #restore(plan: HostPlan, status: SwarmdStatus): Promise<void> {
    const { host } = plan;
    const hasCrashed = this.#hasCrashed(plan, status);
    const isManager = isManagerNow(host);
    const others = isManager && !hasCrashed ? await this.#awaitOtherManagers(plan) : [];
    const level = isManager ? "manager" : "worker";
    const step = startStep({
      settings: host.settingsBytes,
      replacedDigest: status.settingsDigest,
      isMember: true,
      health: { level: hasCrashed ? "process" : level, settles: false },
    });
    await this.#runner.run(
      host.wanted,
      "restore the previous settings",
      withRestartLock(step, others),
    );
    this.#runner.progress.say(host.wanted.name, "previous settings restored");
  }

  #hasCrashed(plan: HostPlan, { pid, state }: SwarmdStatus): boolean {
    return state !== "active" || pid !== (this.#started.get(plan)?.pid ?? pid);
  }

  async #loadStatus({ host }: HostPlan): Promise<SwarmdStatus> {
    return readStatus(await this.#runner.run(host.wanted, "check swarmd", statusStep));
  }

  /** A dead manager stays REACHABLE for a while, so each one is also probed directly. Returns their addresses. */
  async #awaitOtherManagers(plan: HostPlan): Promise<readonly string[]> {
    return await this.#runner.retry(async () => {
      const others = (await this.#swarm.loadNodes()).filter(
        ({ id, managerStatus }) => managerStatus !== undefined && id !== this.nodeIdOf(plan),
      );
      const addresses = others.flatMap(({ managerStatus }) => managerStatus?.addr ?? []);
      const step = handshakeStep(addresses);
      const silent = readSilent(await this.#runner.run(plan.host.wanted, "check managers", step));
      const away = others.filter(
        (node) => !isReachable(node) || silent.includes(node.managerStatus?.addr ?? ""),
      );
      if (away.length === 0) return addresses;
      const names = away.map(({ description, id }) => description?.hostname ?? id).join(", ");
      throw new HostError({
        what: "cannot restart swarmd",
        why: `manager ${names} is unreachable, so a restart could cost the swarm its quorum`,
        remedy: "start or demote that manager, then run the same command again",
      });
    });
  }
}
