// Executes an `up` plan in phases and stops at the first failure. Existing members are changed before new hosts join.

import type { Node } from "@swarmkit/proto/types";
import { resticDownloadAdvice } from "@swarmkit/spec/backups";
import { inTurns } from "../../base/in-turns.ts";
import type { Release } from "../../operations/command/host-access.ts";
import { readFactLines } from "../facts/fact-lines.ts";
import { findVersion } from "../facts/host-facts.ts";
import type { Role } from "../up/desired-host.ts";
import { packageStep } from "../up/package-step.ts";
import type { HostPlan, UpPlan } from "../up/plan.ts";
import { needsLibatomic, type ReleasePlan } from "../up/plan-release.ts";
import { orderRestarts } from "../up/restart-order.ts";
import { checkReleaseStep } from "../up/restore.ts";
import {
  formatJoinSettings,
  formatPoolSettings,
  formatSettings,
  readSettings,
  restoreLine,
  toJoinAddress,
} from "../up/settings-file.ts";
import { installStep, type NodeChange } from "../up/steps.ts";
import { isManagerNow } from "../up/survey.ts";
import { isManager, isReachable } from "../up/swarm-node.ts";
import {
  type HealthCheck,
  removeJoinSettingsStep,
  settleSeconds,
  startStep,
} from "../up/swarmd-steps.ts";
import { restartStep, upgradeStep } from "../up/upgrade.ts";
import { isDowngrade } from "../up/versions.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { Restarts } from "./restarts.ts";
import { hostsAtOnceMax } from "./survey-hosts.ts";
import type { SwarmAccess } from "./swarm-access.ts";

export interface UpRunOptions {
  readonly plan: UpPlan;
  readonly releases: ReadonlyMap<HostPlan, ReleasePlan>;
  /** The package of each host that gets new files. */
  readonly packages: ReadonlyMap<HostPlan, Release>;
  readonly swarm: SwarmAccess;
  /** Changes the swarm's settings before hosts join, so that no task can leave its data in between. */
  readonly configure?: ((nodes: readonly Node[]) => Promise<void>) | undefined;
  /** Whether a new swarm gets safe defaults although no flag asks for them. */
  readonly impliesSafeDefaults?: boolean | undefined;
}

export class UpRun {
  readonly #runner: HostRunner;
  readonly #options: UpRunOptions;
  readonly #restarts: Restarts;
  /** The hosts that have been upgraded, with the version that each one reported afterward. */
  readonly upgraded: Map<HostPlan, string | undefined> = new Map();

  constructor(runner: HostRunner, options: UpRunOptions) {
    this.#runner = runner;
    this.#options = options;
    this.#restarts = new Restarts(runner, options.swarm);
  }

  /**
   * Failures are recorded in the runner. Returns the hosts whose previous settings could not be restored after a
   * failure.
   */
  async run(): Promise<readonly string[]> {
    const { plan, releases } = this.#options;
    const { hosts } = plan;
    const upgraded = hosts.filter((host) => {
      const action = releases.get(host)?.action;
      return action === "replace" || action === "restart";
    });
    const stopped = hosts.filter(
      ({ isRunning, membership }) => membership === "stay" && !isRunning,
    );
    const changing = hosts.filter(({ isRunning, starts }) => isRunning && starts);
    const start = (host: HostPlan): Promise<void> => this.#start(host, checkOf(host));
    const upgrade = (host: HostPlan): Promise<void> => this.#upgrade(host);
    await this.#restarts.inGroups([hosts], (host) => this.#prepare(host));
    // Start stopped managers first, because the others need them for quorum.
    const stoppedManagers = stopped.filter(({ host }) => isManagerNow(host));
    await this.#restarts.inGroups(orderRestarts(stoppedManagers, []), start);
    await this.#roll(
      stopped.filter(({ host }) => !isManagerNow(host)),
      start,
    );
    // Upgrade first, because new settings may require the new release.
    await this.#roll(
      upgraded.filter(({ membership }) => membership === "stay"),
      upgrade,
    );
    await this.#roll(changing, start);
    await this.#addHosts();
    await this.#roll(
      upgraded.filter(({ membership }) => membership !== "stay"),
      upgrade,
    );
    await this.#restarts.verify(hosts);
    if (this.#runner.hasFailed) return await this.#restarts.rollBack();
    await this.#withNodes((nodes) => this.#changeNodes(nodes));
    return [];
  }

  async #prepare(plan: HostPlan): Promise<void> {
    const { host, installs, starts } = plan;
    const { progress } = this.#runner;
    if (needsLibatomic(plan, this.#options.releases.get(plan))) {
      const step = packageStep("libatomic", { isRequired: true });
      await this.#runner.run(host.wanted, "install libatomic, which Node.js needs", step);
      progress.say(host.wanted.name, "installed libatomic");
    }
    if (installs) {
      const release = this.#releaseOf(plan);
      if (release.format === "deb" && host.isDpkgLocked) {
        progress.say(host.wanted.name, "waiting for another program to release the dpkg lock");
      }
      await this.#runner.run(host.wanted, "install", installStep(release));
      progress.say(host.wanted.name, "installed");
      if (this.#options.plan.kit)
        await this.#runner.run(host.wanted, "use the kit", checkReleaseStep);
    }
    if (plan.installsRestic) await this.#install(plan, "restic");
    if (plan.installsKeepalived) await this.#install(plan, "keepalived");
    if (starts) return;
    if (host.hasJoinSettings) await this.#runner.run(host.wanted, "finish", removeJoinSettingsStep);
    progress.finish(host.wanted.name);
  }

  /** A swarm works without either package, but a recovery needs restic. */
  async #install({ host: { wanted } }: HostPlan, name: "keepalived" | "restic"): Promise<void> {
    const isRequired = name === "restic" && this.#options.plan.kit !== undefined;
    try {
      await this.#runner.run(wanted, `install ${name}`, packageStep(name, { isRequired }));
      this.#runner.progress.say(wanted.name, `installed ${name}`);
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      const remedy = `install restic 0.14 or later on that host; if it has no such package, ${resticDownloadAdvice}`;
      if (isRequired) throw new HostError({ ...error.details, remedy });
      const use = name === "restic" ? `to use backups, ${remedy}` : "only --floating-ip needs it";
      const warning = `warning: ${name} was not installed: ${error.details.why}; ${use}`;
      this.#runner.progress.say(wanted.name, warning);
    }
  }

  async #roll(plans: readonly HostPlan[], work: (plan: HostPlan) => Promise<void>): Promise<void> {
    if (plans.length === 0) return;
    await this.#withNodes((nodes) => this.#restarts.inGroups(orderRestarts(plans, nodes), work));
  }

  /** Does nothing after a failure. */
  async #withNodes(work: (nodes: readonly Node[]) => Promise<void>): Promise<void> {
    const { swarm } = this.#options;
    if (this.#runner.hasFailed) return;
    await this.#runner.guard(swarm.name, async () =>
      work(await this.#runner.retry(() => swarm.loadNodes())),
    );
  }

  async #start(plan: HostPlan, health: HealthCheck, joinSettings = ""): Promise<void> {
    const { changesSettings, host, membership, settings } = plan;
    const isMember = membership === "stay";
    const writes = changesSettings || host.isUnconfirmed || host.hasJoinSettings || !isMember;
    const kit = membership === "init" ? this.#options.plan.kit?.text : undefined;
    const lines = kit === undefined ? settings.lines : [...settings.lines, restoreLine];
    const step = startStep({
      settings: writes ? Buffer.from(formatSettings(lines) + joinSettings) : undefined,
      kit,
      replacedDigest: host.settingsDigest,
      isMember,
      health,
      setsSafeDefaults: membership === "init" && this.#options.impliesSafeDefaults,
    });
    await this.#restarts.restart(plan, "start", step);
    this.#runner.progress.say(
      host.wanted.name,
      kit ? "restored the swarm's state" : describeStart(plan),
    );
    this.#runner.progress.finish(host.wanted.name);
  }

  async #upgrade(plan: HostPlan): Promise<void> {
    const level = isManagerNow(plan.host) || plan.membership === "init" ? "manager" : "worker";
    const { action, before } = this.#options.releases.get(plan) ?? {};
    const health = { level, settles: true } as const;
    const step =
      action === "restart" ? restartStep(health) : upgradeStep(this.#releaseOf(plan), health);
    const output = await this.#restarts.restart(plan, "upgrade", step);
    const after = findVersion(readFactLines(output)("version")[0]);
    this.upgraded.set(plan, after);
    const verb = isDowngrade(before, after) ? "downgraded" : "upgraded";
    this.#runner.progress.say(plan.host.wanted.name, verb);
  }

  /** The first new host joins alone, as a canary. The rest join in parallel and are monitored together. */
  async #addHosts(): Promise<void> {
    const { configure, plan, swarm } = this.#options;
    const initializers = plan.hosts.filter(({ membership }) => membership === "init");
    const pools = plan.kit === undefined ? formatPoolSettings(plan.pools) : "";
    await this.#restarts.inGroups([initializers], (host) =>
      this.#start(host, { level: "manager", settles: true }, pools),
    );
    if (configure !== undefined) await this.#withNodes(configure);
    const joining = plan.hosts.filter(({ membership }) => membership === "join");
    if (joining.length === 0) return;
    await this.#withNodes(async (nodes) => {
      const addresses = this.#findJoinAddresses(nodes);
      const roles = [...new Set(joining.map(joinsAs))];
      const tokens = await inTurns(roles, hostsAtOnceMax, (role) => swarm.loadToken(role));
      const trial = initializers.length === 0 ? joining[0] : undefined;
      const alone = joining.filter((host) => host === trial || joinsAs(host) === "manager");
      const rest = joining.filter((host) => !alone.includes(host));
      await this.#restarts.inGroups([...alone.map((host) => [host]), rest], (host) => {
        const level = joinsAs(host);
        const token = tokens[roles.indexOf(level)] ?? "";
        const health = { level, settles: alone.includes(host) };
        return this.#start(host, health, formatJoinSettings({ addresses, token }));
      });
      if (rest.length > 0 && !this.#runner.hasFailed)
        await this.#runner.pause(settleSeconds * 1000);
    });
  }

  /** For a host in the plan, uses the plan's address, which the inventory may have set. */
  #findJoinAddresses(nodes: readonly Node[]): readonly string[] {
    const { hosts } = this.#options.plan;
    return nodes.filter(isReachable).map(({ id, managerStatus }) => {
      const advertised = managerStatus?.addr ?? "";
      const listed = hosts.find((plan) => this.#restarts.nodeIdOf(plan) === id);
      const port = advertised.split(":").at(-1);
      return listed === undefined ? advertised : toJoinAddress(listed.host.address, port);
    });
  }

  /** Promotes one node at a time, and before any demotion, so that the swarm never has too few managers. */
  async #changeNodes(nodes: readonly Node[]): Promise<void> {
    const { plan, swarm } = this.#options;
    const members = plan.hosts.flatMap((host) => {
      const node = nodes.find(({ id }) => id === this.#restarts.nodeIdOf(host));
      return node === undefined ? [] : [{ ...host, node, nodeId: node.id }];
    });
    const labelChanges = members.filter(({ labels }) => labels.size > 0);
    await swarm.changeNodes(labelChanges.map(({ nodeId, labels }) => ({ nodeId, labels })));
    const moving = members.filter(({ node, role }) => isManager(node) !== (role === "manager"));
    const toChange = ({ nodeId, role }: Required<NodeChange>): NodeChange => ({
      nodeId,
      role,
      labels: new Map(),
    });
    for (const member of moving.filter(({ role }) => role === "manager")) {
      const { name } = member.host.wanted;
      await swarm.changeNodes([toChange(member)]);
      await this.#runner.guard(name, () => this.#awaitPromotion(member.nodeId));
      if (this.#runner.hasFailed) return;
      this.#runner.progress.say(name, "promoted to manager");
    }
    await swarm.changeNodes(moving.filter(({ role }) => role === "worker").map(toChange));
  }

  async #awaitPromotion(nodeId: string): Promise<void> {
    await this.#runner.retry(async () => {
      const nodes = await this.#options.swarm.loadNodes();
      if (nodes.some((node) => node.id === nodeId && isReachable(node))) return;
      throw new HostError({
        what: "cannot become a manager",
        why: "the node was promoted, but the other managers cannot reach it",
        remedy: "run 'journalctl -u swarmd' on that host to find the cause",
      });
    });
  }

  #releaseOf(plan: HostPlan): Release {
    const release = this.#options.packages.get(plan);
    if (release === undefined) throw new Error(`no release for ${plan.host.wanted.name}`);
    return release;
  }
}

function checkOf({ host, isRunning }: HostPlan): HealthCheck {
  if (!isManagerNow(host)) return { level: "worker", settles: true, failsFast: isRunning };
  return { level: isRunning ? "manager" : "process", settles: true };
}

/**
 * A future manager joins as a worker and is promoted once it is healthy, because a second manager that crashes would
 * cost the swarm its quorum. The exception is the `manager` setting, with which swarmd refuses to be a worker.
 */
function joinsAs({ role, settings }: HostPlan): Role {
  return readSettings(settings.lines).get("manager")?.[0] === "true" ? role : "worker";
}

function describeStart(plan: HostPlan): string {
  if (plan.membership === "init") return "initialized the swarm";
  return plan.membership === "join"
    ? `joined as ${joinsAs(plan)}`
    : "started with the configured settings";
}
