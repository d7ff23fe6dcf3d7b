import type { Node } from "@swarmkit/proto/types";
import type { Defaults } from "@swarmkit/spec/policies";
import { CliError, usageError } from "../base/errors.ts";
import { noComma } from "../base/parse/commas.ts";
import { parseName, parseTexts } from "../base/parse/text.ts";
import { refuseOnWindows } from "../base/windows.ts";
import { choiceFlag } from "../cli/flags/choice-flag.ts";
import { textFlag } from "../cli/flags/flag-records.ts";
import { type RecoveryFlags, recoveryFlags, toRecoveryPoint } from "../cli/flags/recovery-flags.ts";
import { checkOverlay } from "../hosts/execute/check-overlay.ts";
import { checkResults } from "../hosts/execute/check-results.ts";
import { applyDefaults, chooseDefaults } from "../hosts/execute/choose-defaults.ts";
import { HostRunner } from "../hosts/execute/host-runner.ts";
import { type InventoryFlag, inventoryFlag, loadHosts } from "../hosts/execute/load-hosts.ts";
import { checkRestoredNetworks } from "../hosts/execute/network-checks.ts";
import { findNextStep } from "../hosts/execute/next-step.ts";
import { confirmPreparation, prepareHosts } from "../hosts/execute/prepare-hosts.ts";
import { type PreparedUp, prepareUp } from "../hosts/execute/prepare-up.ts";
import { Progress } from "../hosts/execute/progress.ts";
import { loadKit, recoverSwarm } from "../hosts/execute/recover-swarm.ts";
import { describeOldClient, findFollowUp } from "../hosts/execute/release-checks.ts";
import { checkInterruption } from "../hosts/execute/survey-hosts.ts";
import { UpRun } from "../hosts/execute/up-run.ts";
import { isLocal, type Role } from "../hosts/up/desired-host.ts";
import { formatPlan, formatResults, formatSettingChanges } from "../hosts/up/format-up.ts";
import type { UpPlan } from "../hosts/up/plan.ts";
import { readSettingFlags } from "../hosts/up/setting-flags.ts";
import { markLocalStep } from "../hosts/up/steps.ts";
import type { CommandContext } from "../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../operations/command/define-command.ts";
import type { ServedRelease } from "../operations/command/host-access.ts";

interface Flags extends RecoveryFlags, InventoryFlag {
  readonly package: readonly string[];
  readonly release: string;
  readonly releaseKey: string;
  readonly managers: number;
  readonly role: Role;
  readonly setting: readonly string[];
  readonly settingRm: readonly string[];
  readonly defaultAddrPool: readonly string[];
  readonly defaultAddrPoolMaskLength: string;
  readonly newSwarm: boolean;
  readonly restore: string;
  readonly defaults: Defaults;
  readonly stickyVolumes: boolean;
  readonly prepareHosts: boolean;
  readonly upgrade: boolean;
  readonly dryRun: boolean;
}

export const upCommand: AnyCommand = defineCommand<Flags>({
  summary: "Create a swarm locally or over SSH, add hosts, or change their settings",
  examples: [
    ["Make this host a swarm", "sudo swarmctl up --local"],
    ["Create a swarm of three hosts over SSH", "swarmctl up root@host-1 root@host-2 root@host-3"],
    [
      "Upgrade those hosts to this release",
      "swarmctl up root@host-1 root@host-2 root@host-3 --upgrade",
    ],
  ],
  moreArguments: [{ name: "host", isVariadic: true }],
  flags: {
    ...inventoryFlag,
    package: {
      kind: "list",
      placeholder: "file",
      summary:
        ".deb or .tar.gz release to install, one per CPU architecture (default: this release)",
      commas: noComma,
      parse: parseTexts,
    },
    release: textFlag("url|latest", "download and verify the packages from this release directory"),
    releaseKey: {
      kind: "value",
      placeholder: "file",
      summary: "binary OpenPGP key that signs --release (default: this release's key)",
      parse: parseName,
    },
    managers: choiceFlag("number of managers (default 3 with three or more hosts)", {
      1: 1,
      3: 3,
      5: 5,
    }),
    role: choiceFlag<Role>("role of all the given hosts", { manager: "manager", worker: "worker" }),
    setting: {
      kind: "list",
      placeholder: "name=value",
      summary: "swarmd flag to set on all hosts, for example executor=process",
      commas: noComma,
      // Validated later, because a flag error would print the value, which may be a secret.
      parse: parseTexts,
    },
    settingRm: {
      kind: "list",
      placeholder: "name",
      summary: "remove a setting from all hosts",
      commas: noComma,
      parse: parseTexts,
    },
    defaultAddrPool: {
      kind: "list",
      placeholder: "range",
      summary: "range from which a new swarm's networks get their subnets (default 10.0.0.0/8)",
      commas: noComma,
      parse: parseTexts,
    },
    defaultAddrPoolMaskLength: textFlag("bits", "prefix length of those subnets (default 24)"),
    newSwarm: {
      kind: "switch",
      summary: "create a separate swarm instead of using the current context's",
    },
    ...recoveryFlags,
    restore: {
      kind: "value",
      placeholder: "file",
      summary: "rebuild a lost swarm and its data on these hosts, from its recovery kit",
      parse: parseName,
    },
    defaults: choiceFlag<Defaults>(
      "safe keeps each replica with its data (default for a new swarm on a terminal)",
      { safe: "safe", docker: "docker" },
    ),
    stickyVolumes: {
      kind: "switch",
      summary: "with docker defaults, keep tasks on the node that has their volumes",
    },
    prepareHosts: {
      kind: "switch",
      summary: "install Docker and tools where missing, and add ufw rules, without asking",
    },
    upgrade: {
      kind: "switch",
      summary: "upgrade hosts that run another release, workers first, leader last",
    },
    dryRun: { kind: "switch", summary: "show the plan without changing anything" },
  },
  async run(context, { more, flags }) {
    refuseOnWindows("cannot set up hosts", "ssh");
    const { managers: managerCount, package: packages = [], role } = flags;
    const settings = readSettingFlags(listSettings(flags), flags.settingRm ?? []);
    const kit = await loadKit(context, flags.restore, {
      at: toRecoveryPoint(flags, context.nowMs),
      isDrill: flags.drill === true,
      keepsData: flags.keepData === true,
    });
    const served = await openRelease(context, flags);
    // The command line takes precedence over the inventory.
    const wanted = (await loadHosts(context, more, flags)).map((host) => ({
      ...host,
      ...(role !== undefined && { role }),
      settings: new Map([...host.settings, ...settings]),
    }));
    const runner = new HostRunner(context, new Progress(context, wanted.length));
    const prepared = await prepareUp(context, runner, {
      wanted,
      managerCount,
      packages,
      served,
      upgrades: flags.upgrade === true,
      ignoresContext: flags.newSwarm === true || kit !== undefined,
      kit,
      prepares: flags.prepareHosts,
    });
    const { plan, releases } = prepared;
    if (flags.local === true) refuseImplicitJoin(plan);
    if (flags.dryRun !== true) {
      await carryOut(context, runner, prepared, flags);
      return context.tell(served ? describeOldClient(served, prepared) : "");
    }
    await chooseDefaults(context, prepared, flags, false);
    context.write(formatPlan(plan, context.widthMax, releases));
  },
});

async function openRelease(
  context: CommandContext,
  { package: packages = [], release, releaseKey }: FlagValues<Flags>,
): Promise<ServedRelease | undefined> {
  if (release === undefined) {
    if (releaseKey === undefined) return undefined;
    throw usageError("cannot use --release-key", "it applies only to --release", "add --release");
  }
  if (packages.length > 0)
    throw usageError("cannot use --release", "--package also names a release", "omit one of them");
  const url = release === "latest" ? undefined : release;
  const key =
    releaseKey === undefined ? undefined : await context.readInput(releaseKey, "release-metadata");
  return await context.hosts.openRelease({ url, key }).finally(() => checkInterruption(context));
}

/** The address pool flags are Docker's spelling of two settings. */
function listSettings(flags: FlagValues<Flags>): readonly string[] {
  const { defaultAddrPool = [], defaultAddrPoolMaskLength: bits, setting = [] } = flags;
  return [
    ...setting,
    ...defaultAddrPool.map((range) => `default-addr-pool=${range}`),
    ...(bits === undefined ? [] : [`default-addr-pool-mask-length=${bits}`]),
  ];
}

async function carryOut(
  context: CommandContext,
  runner: HostRunner,
  prepared: PreparedUp,
  flags: FlagValues<Flags>,
): Promise<void> {
  const { plan, releases, swarm } = prepared;
  context.tell(formatSettingChanges(plan));
  await confirmPreparation(context, plan, flags.prepareHosts === true);
  const choice = await chooseDefaults(context, prepared, flags, true);
  await prepareHosts(context, runner, prepared);
  const isChosen = choice.defaults !== undefined || choice.stickyVolumes !== undefined;
  const configure = (nodes: readonly Node[]) => applyDefaults(context, { nodes, swarm }, choice);
  const run = new UpRun(runner, {
    ...prepared,
    configure: isChosen ? configure : undefined,
    impliesSafeDefaults: choice.isImplied,
  });
  const unrestored = await run.run();
  const own = plan.hosts.find(({ host, role }) => role === "manager" && isLocal(host.wanted))?.host
    .wanted;
  if (flags.local === true && own !== undefined && !runner.hasFailed)
    await runner.guard(own.name, () => runner.run(own, "finish", markLocalStep));
  const results = await checkResults(runner, plan, swarm);
  const followUp = run.upgraded.size > 0 ? await findFollowUp(context, prepared) : [];
  runner.progress.close();
  context.write(formatResults(results, { releases, upgraded: run.upgraded }, context.widthMax));
  if (runner.hasFailed) {
    const failed = [...new Set(runner.failures.map(({ host }) => host))].join(", ");
    const left =
      unrestored.length === 0 ? "" : `; ${unrestored.join(", ")} may still have the new settings`;
    throw new CliError("failed", {
      what: "the swarm setup is incomplete",
      why: `errors occurred on ${failed}${left}`,
      remedy: "fix the errors above, then run the command again",
    });
  }
  for (const text of followUp) context.tell(`Warning: ${text}\n`);
  if (plan.kit !== undefined) {
    await checkRestoredNetworks(context, prepared);
    await recoverSwarm(context, plan);
  }
  await checkOverlay(runner, results, swarm);
  runner.progress.close();
  if (runner.hasFailed) {
    const error = new CliError("failed", {
      what: "the swarm is running, but not ready",
      why: "published ports and connections between tasks fail across those nodes",
      remedy:
        "check the hosts' and the provider's firewalls, then run the command again; 'swarmctl network doctor' finds other causes, such as NAT",
    });
    // An upgrade has done its job, and its scripts must not fail because of an older fault.
    if (!flags.upgrade || plan.hosts.some(({ membership }) => membership !== "stay")) throw error;
    return context.tell(`Warning: ${error.message}\n`);
  }
  const nextStep = await findNextStep(context, plan);
  const seconds = Math.round((context.now() - context.nowMs) / 1000);
  const count = plan.hosts.length === 1 ? "1 host" : `${plan.hosts.length} hosts`;
  context.tell(`${count} ready in ${seconds} s. Next step: ${nextStep}\n`);
}

/** A context that was selected long ago must not turn a workstation into a node of its swarm. */
function refuseImplicitJoin({ contextManager, hosts }: UpPlan): void {
  const own = hosts.find(({ host }) => isLocal(host.wanted));
  if (contextManager === undefined || own?.membership !== "join" || own.host.wanted.role) return;
  throw usageError(
    "nothing was changed",
    `this host would join the swarm of ${contextManager}`,
    "add --role worker or --role manager to join it, or --new-swarm to create a separate swarm",
  );
}
