// The preflight phase of `up`: inspects the hosts, finds blocking problems and builds the plan, without changing
// anything.

import type { Node } from "@swarmkit/proto/types";
import { formatAdvice } from "@swarmkit/spec/text";
import { CliError, formatError } from "../../base/errors.ts";
import { inTurns } from "../../base/in-turns.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { HostPackage, Release, ServedRelease } from "../../operations/command/host-access.ts";
import { checkInstalledFiles } from "../doctor/check-installation.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import { type HostPlan, planUp, type UpPlan } from "../up/plan.ts";
import { compareAccess, describeGrant, groupSetting } from "../up/plan-access.ts";
import {
  changesExecutor,
  describeKeptExecutor,
  findExecutorObstacles,
} from "../up/plan-executor.ts";
import { formatPreparations, withPreparations } from "../up/plan-preparation.ts";
import {
  findReleaseObstacles,
  planRelease,
  type ReleaseInput,
  type ReleasePlan,
} from "../up/plan-release.ts";
import { checkSurvey, findObstacles, findRemoved, type Obstacle } from "../up/preflight.ts";
import { type ManagerAddress, reachScript, readReach } from "../up/reachability.ts";
import { findRestoreObstacles, type RecoveryKit } from "../up/restore.ts";
import { findSettingObstacles, findUnknownRemovals } from "../up/setting-obstacles.ts";
import { readSettings } from "../up/settings-file.ts";
import { isManagerNow } from "../up/survey.ts";
import { isManager, isReachable } from "../up/swarm-node.ts";
import { findSwarm } from "./find-swarm.ts";
import { HostError } from "./host-error.ts";
import type { HostRunner } from "./host-runner.ts";
import { checkNetworks, warnOfFirewalls } from "./network-checks.ts";
import type { Progress } from "./progress.ts";
import { checkDowngrade, downloadRelease } from "./release-checks.ts";
import { checkInterruption, hostsAtOnceMax, surveyHosts } from "./survey-hosts.ts";
import { ManagerHosts, type SwarmAccess } from "./swarm-access.ts";
import type { UpRunOptions } from "./up-run.ts";

export interface UpRequest {
  readonly wanted: readonly DesiredHost[];
  readonly managerCount: number | undefined;
  /** Paths of release packages. */
  readonly packages: readonly string[];
  /** Takes the place of `packages`. */
  readonly served: ServedRelease | undefined;
  /** Whether to bring every host to the same release. */
  readonly upgrades: boolean;
  /** Whether hosts outside any swarm initialize a new one even though a context is in use. */
  readonly ignoresContext: boolean;
  readonly kit: RecoveryKit | undefined;
  /** Whether to prepare the hosts. Undefined if the user has not said. */
  readonly prepares: boolean | undefined;
}

export type PreparedUp = UpRunOptions & {
  readonly nodes: readonly Node[];
  /** The managers of the context's swarm that are not among the hosts. */
  readonly unlistedManagers: readonly Node[];
};

/** Prints every blocking problem, then throws CliError if there were any. */
export async function prepareUp(
  context: CommandContext,
  runner: HostRunner,
  request: UpRequest,
): Promise<PreparedUp> {
  const { ignoresContext, kit, served, upgrades, wanted } = request;
  const { progress } = runner;
  // Report an invalid package before contacting what may be a hundred hosts.
  const given = await Promise.all(request.packages.map((path) => context.hosts.readPackage(path)));
  const { hosts, unreached } = await surveyHosts(context, wanted, progress);
  const found = await findSwarm(context, runner, { wanted, hosts, ignoresContext });
  const { nodes } = found;
  const { plan, offer } = choosePreparation(
    context,
    nodes,
    request.prepares,
    planUp({
      hosts,
      nodes,
      managerCount: request.managerCount,
      context: found.context,
      kit,
    }),
  );
  const listed = new Set(hosts.map(({ facts }) => facts.certificate?.nodeId));
  const others = nodes.filter((node) => isManager(node) && !listed.has(node.id));
  const managerCount = plan.hosts.filter(({ role }) => role === "manager").length + others.length;
  if (served) given.push(...(await downloadRelease(context, served, { hosts, nodes })));
  const releases = await planReleases(context, plan, { given, nodes, upgrades });
  const obstacles = [
    ...unreached,
    ...findObstacles(
      plan.hosts.map(({ host }) => host),
      kit?.swarmId ?? plan.swarmId,
    ),
    ...(kit === undefined ? [] : findRestoreObstacles(hosts, nodes, kit)),
    ...found.obstacles,
    ...findRemoved(hosts, nodes, plan.swarmId),
    ...findUnknownRemovals(hosts),
    ...plan.hosts.flatMap((host) => findSettingObstacles(host, { upgrades, managerCount })),
    ...[...releases].flatMap(([{ host }, release]) => findReleaseObstacles(host, release)),
  ];
  const unlistedManagers = found.context === undefined ? [] : others;
  obstacles.push(...(await findUnreached(context, { ...plan, unlistedManagers }, progress)));
  checkInterruption(context);
  progress.close();
  printWarnings(context, releases);
  warnOfFirewalls(context, { nodes, plan });
  if (offer !== "")
    context.tell(`Note: with --prepare-hosts, 'swarmctl up' would do this:\n${offer}`);
  refuse(context, wanted, obstacles, offer === "" ? "" : "add --prepare-hosts, or ");
  checkCount(managerCount, request.managerCount);
  const swarm = found.context?.manager ?? toAccess(runner, plan);
  const unsafe = await checkDowngrade(context, { releases, swarm });
  const busy = await findBusyExecutors(swarm, plan);
  const ignored = plan.kit ? [] : await checkNetworks(context, { nodes, plan, swarm });
  progress.close();
  refuse(context, wanted, [...unsafe, ...busy, ...ignored]);
  const packages = await loadPackages(context, releases).finally(() => checkInterruption(context));
  announceAccess(context, plan);
  return { nodes, plan, releases, packages, swarm, unlistedManagers };
}

/** Only a run that adds hosts offers the preparation unasked. `offer` describes it if nobody can be asked. */
function choosePreparation(
  { confirm }: CommandContext,
  nodes: readonly Node[],
  prepares: boolean | undefined,
  plan: UpPlan,
): { readonly plan: UpPlan; readonly offer: string } {
  const addsHosts = plan.hosts.some(({ membership }) => membership !== "stay");
  if (!(prepares ?? addsHosts)) return { plan, offer: "" };
  const prepared = withPreparations(plan, nodes);
  if (prepares || confirm !== undefined) return { plan: prepared, offer: "" };
  return { plan, offer: formatPreparations(prepared) };
}

function announceAccess({ tell }: CommandContext, { hosts, swarmId }: UpPlan): void {
  const managers = hosts.filter(({ role }) => role === "manager");
  const granting = managers.filter(({ settings }) =>
    readSettings(settings.added).has(groupSetting),
  );
  for (const [text, alike] of Map.groupBy(granting, ({ host }) => describeGrant(host)))
    tell(`Note: ${nameHosts(alike.map(({ host }) => host.wanted.name))}: ${text}\n`);
  const warnings = compareAccess(
    managers.map(({ host }) => host),
    swarmId === undefined,
  );
  for (const text of warnings) tell(`Warning: ${text}\n`);
}

async function findBusyExecutors(swarm: SwarmAccess, plan: UpPlan): Promise<readonly Obstacle[]> {
  const changing = plan.hosts.filter(changesExecutor);
  if (changing.length === 0) return [];
  try {
    const nodeIds = changing.flatMap(({ host }) => host.facts.certificate?.nodeId ?? []);
    const tasks = await swarm.loadTasks(nodeIds);
    return changing.flatMap((host) => findExecutorObstacles(host, tasks));
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return changing.map(({ host }) => ({
      host: host.wanted.name,
      what: "the executor cannot change while the node's tasks are unknown",
      why: `${swarm.name}: ${error.details.what}: ${error.details.why}`,
      remedy: "start the managers with their previous executor first",
    }));
  }
}

function checkCount(found: number, count = 1): void {
  if (found >= count) return;
  throw new CliError("usage", {
    what:
      count === 1 ? "the swarm would have no manager" : `the swarm cannot have ${count} managers`,
    why: `${found === 0 ? "none" : `only ${found}`} of these hosts can be a manager`,
    remedy: count === 1 ? "give one host the manager role" : "add hosts, or request fewer managers",
  });
}

/** Prefers hosts that are already managers and will remain so. */
function toAccess(runner: HostRunner, { hosts }: UpPlan): SwarmAccess {
  const weigh = ({ host, membership, role }: HostPlan): number =>
    Number(isManagerNow(host) || membership === "init") * 2 + Number(role === "manager");
  const [first, ...others] = hosts
    .filter((plan) => weigh(plan) > 0)
    .toSorted((left, right) => weigh(right) - weigh(left))
    .map(({ host }) => host.wanted);
  if (first === undefined) throw new Error("the plan has no manager");
  return new ManagerHosts(runner, first, others);
}

async function planReleases(
  context: CommandContext,
  { hosts }: UpPlan,
  input: Omit<ReleaseInput, "own">,
): Promise<ReadonlyMap<HostPlan, ReleasePlan>> {
  const isCovered = ({ host }: HostPlan): boolean =>
    input.given.some(({ architecture }) => architecture === host.facts.architecture);
  const own = hosts.every(isCovered) ? [] : await context.hosts.findOwnPackages();
  return new Map(hosts.map((host) => [host, planRelease(host, { ...input, own })]));
}

/** Loads each package once, and only if a host needs its files. */
async function loadPackages(
  context: CommandContext,
  releases: ReadonlyMap<HostPlan, ReleasePlan>,
): Promise<ReadonlyMap<HostPlan, Release>> {
  const loaded = new Map<HostPackage, Uint8Array>();
  const packages = new Map<HostPlan, Release>();
  for (const [plan, { action, offered }] of releases) {
    if (offered === undefined || (action !== "install" && action !== "replace")) continue;
    const bytes = loaded.get(offered) ?? (await offered.load(context));
    loaded.set(offered, bytes);
    packages.set(plan, { format: offered.format, bytes });
  }
  return packages;
}

/** Skips the paths that a preparation has yet to open. */
export async function findUnreached(
  { hosts: { run } }: CommandContext,
  { hosts, unlistedManagers }: Pick<UpPlan, "hosts"> & Pick<PreparedUp, "unlistedManagers">,
  progress: Progress,
): Promise<readonly Obstacle[]> {
  const managers: readonly (ManagerAddress & Pick<HostPlan, "preparation">)[] = [
    ...hosts
      .filter(({ role }) => role === "manager")
      .map(({ host, preparation }) => ({
        name: host.wanted.name,
        address: host.address,
        preparation,
      })),
    ...unlistedManagers.filter(isReachable).flatMap(({ description, id, managerStatus }) => {
      // The script probes only the default port.
      const address = /^\[?(.*?)\]?:4242$/.exec(managerStatus?.addr ?? "")?.[1];
      return address === undefined ? [] : [{ name: description?.hostname ?? id, address }];
    }),
  ];
  const found = await inTurns(hosts, hostsAtOnceMax, async ({ host }) => {
    const others = managers.filter(
      ({ address, preparation }) =>
        address !== host.address &&
        !preparation?.nodeRules.some(({ source }) => source === host.address),
    );
    if (others.length === 0) return [];
    const script = reachScript(others.map(({ address }) => address));
    const { name, target } = host.wanted;
    const { output } = await progress.during(name, "check", () => run(target, { script }));
    return readReach(host, others, output);
  });
  return found.flat();
}

const ownUnitWarning =
  "the settings are not applied: its swarmd.service unit does not read /etc/swarmkit/swarmd.conf; change the flags in that unit";

const editedWarning =
  "swarmd has not been restarted since /etc/swarmkit/swarmd.conf changed, so some settings may not be in effect; run 'systemctl restart swarmd' on that host";

/** Prints non-blocking problems, each once with all the hosts that it affects. */
function printWarnings(
  { tell }: CommandContext,
  releases: ReadonlyMap<HostPlan, ReleasePlan>,
): void {
  const alike = new Map<string, string[]>();
  for (const [plan, { action, hint, offered }] of releases) {
    const { host, starts } = plan;
    // Installing the Debian package removes the archive that hides it, and restores its files.
    const isRepaired = action === "replace" && offered?.format === "deb";
    const texts = [...checkSurvey(host), ...(isRepaired ? [] : checkInstalledFiles(host.facts))]
      .filter(({ weight }) => weight === "limits")
      .map(({ what, why, remedy }) => formatAdvice({ cause: `${what}: ${why}`, remedy }));
    texts.push(
      ...[hint, describeKeptExecutor(plan)].filter((text) => text !== undefined).map(toPrintable),
    );
    const isUnread = host.isEdited && !host.hasOwnUnit && !starts && action === "keep";
    if (isUnread)
      texts.push(editedWarning + (changesExecutor(plan) ? ", once its node is drained" : ""));
    if (host.hasOwnUnit && host.wanted.settings.size > 0) texts.push(ownUnitWarning);
    for (const text of texts) alike.set(text, [...(alike.get(text) ?? []), host.wanted.name]);
  }
  for (const [text, names] of alike) tell(`Warning: ${toPrintable(nameHosts(names))}: ${text}\n`);
}

/** The most hosts to list by name. */
const namesMax = 3;

function nameHosts(names: readonly string[]): string {
  const shown = names.slice(0, namesMax).join(", ");
  return names.length <= namesMax ? shown : `${shown} and ${names.length - namesMax} more`;
}

/** Prints the blocking problems by host, in the order in which the hosts were given, and throws. */
function refuse(
  { tell }: CommandContext,
  wanted: readonly DesiredHost[],
  obstacles: readonly Obstacle[],
  firstRemedy = "",
): void {
  if (obstacles.length === 0) return;
  const names = new Set(wanted.map(({ name }) => name));
  const kept = [...names].filter((name) => obstacles.some(({ host }) => host === name));
  for (const name of kept) {
    for (const { host, what, why, remedy } of obstacles) {
      if (host === name) tell(`${formatError(host, { what, why, remedy })}\n`);
    }
  }
  throw new CliError("failed", {
    what: "nothing was changed",
    why: `${kept.length} of ${names.size} hosts failed the preflight checks`,
    remedy: `${firstRemedy}fix the errors above, or omit those hosts`,
  });
}
