import { isWanted } from "@swarmkit/spec";
import { localVolumesOf, nameVolumes } from "@swarmkit/spec/local-data";
import { placeName } from "@swarmkit/spec/problems";
import { CliError, formatError, usageError } from "../base/errors.ts";
import { refuseOnWindows } from "../base/windows.ts";
import { type YesFlag, yesFlag } from "../cli/flags/yes-flag.ts";
import { formatTable } from "../format/table.ts";
import { type DownPlan, describeDown, findObstacle, planDown } from "../hosts/down/plan-down.ts";
import type { DownManager } from "../hosts/execute/down-manager.ts";
import { DownRun } from "../hosts/execute/down-run.ts";
import { findDownManager } from "../hosts/execute/find-down-manager.ts";
import { type Failure, HostError } from "../hosts/execute/host-error.ts";
import { HostRunner } from "../hosts/execute/host-runner.ts";
import { type InventoryFlag, inventoryFlag, loadHosts } from "../hosts/execute/load-hosts.ts";
import { Progress } from "../hosts/execute/progress.ts";
import { surveyHosts } from "../hosts/execute/survey-hosts.ts";
import { type DesiredHost, isLocal } from "../hosts/up/desired-host.ts";
import { isManagerNow, type SurveyedHost } from "../hosts/up/survey.ts";
import type { CommandContext } from "../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../operations/command/define-command.ts";
import { printFindings } from "../operations/print-findings.ts";
import { type ComposeRisk, confirmReturn } from "../stack/adopt/compose-risks.ts";

interface Flags extends InventoryFlag, YesFlag {
  readonly purge: boolean;
  readonly force: boolean;
}

export const downCommand: AnyCommand = defineCommand<Flags>({
  summary: "Remove hosts from the swarm and uninstall swarmd",
  examples: [["Remove a host from the swarm", "swarmctl down root@host-3"]],
  moreArguments: [{ name: "host", isVariadic: true }],
  flags: {
    ...inventoryFlag,
    ...yesFlag,
    purge: { kind: "switch", summary: "also delete the state directory and all its contents" },
    force: {
      kind: "switch",
      summary: "if no manager responds, skip the drain and delete the Raft state of managers",
    },
  },
  async run(context, { more, flags }) {
    refuseOnWindows("cannot remove hosts", "ssh");
    const { wanted, others } = await loadChosen(context, more, flags);
    const progress = new Progress(context, wanted.length);
    const { hosts, unreached } = await surveyHosts(context, wanted, progress);
    progress.close();
    printFailures(context, unreached);
    if (unreached.length > 0) {
      throw new CliError("failed", {
        what: "nothing was changed",
        why: `${unreached.length} of ${wanted.length} hosts are unreachable`,
        remedy:
          "omit those hosts, and use 'swarmctl node remove' to remove them from the node list",
      });
    }
    if (hosts.some(({ facts, wanted }) => isLocal(wanted) && facts.canBeRoot === false))
      throw usageError("nothing was changed", "only root can remove this host", "use sudo");
    const runner = new HostRunner(context, progress);
    const search = await findDownManager(context, runner, { hosts, others });
    const { manager: helper, nodes } = search;
    progress.close();
    const isForced = helper === undefined && flags.force === true;
    printFailures(context, search.failures);
    if (search.failures.length > 0 && !isForced) throw noManager(hosts);
    const plan = planDown(hosts, nodes);
    const obstacle = findObstacle(plan);
    if (obstacle !== undefined)
      throw new CliError("failed", { what: "nothing was changed", ...obstacle });
    if (helper === undefined) warnOfSkippedDrain(context, hosts);
    else if (!plan.endsSwarm) await warnOfLocalData(context, helper, hosts);
    if (helper !== undefined) await checkCompose(context, helper, plan);
    if (flags.yes !== true) await askFirst(context, describeDown(plan));
    const purges = flags.purge === true;
    const run = new DownRun(context, runner, {
      plan,
      helper,
      purges,
      isForced,
      keepsOwnPrograms: flags.local === true,
    });
    await run.run();
    progress.close();
    report(context, run, plan);
  },
});

/** Returns the hosts to remove, and the other hosts in the inventory. */
async function loadChosen(
  context: CommandContext,
  words: readonly string[],
  flags: FlagValues<InventoryFlag>,
): Promise<{ readonly wanted: readonly DesiredHost[]; readonly others: readonly DesiredHost[] }> {
  if (flags.inventory === undefined || (words.length === 0 && !flags.local)) {
    return { wanted: await loadHosts(context, words, flags), others: [] };
  }
  const all = await loadHosts(context, [], flags);
  const unknown = words.find((word) => !all.some(({ name }) => name === word));
  if (unknown !== undefined) {
    const why = `it is not listed in ${flags.inventory}`;
    throw usageError(`unknown host ${unknown}`, why, "use the name from the inventory");
  }
  const isChosen = (host: DesiredHost): boolean =>
    words.includes(host.name) || (flags.local === true && isLocal(host));
  return { wanted: all.filter(isChosen), others: all.filter((host) => !isChosen(host)) };
}

function printFailures({ tell }: CommandContext, failures: readonly Failure[]): void {
  for (const { host, what, why, remedy } of failures) {
    tell(`${formatError(host, { what, why, remedy })}\n`);
  }
}

/** Returns what managers lose by leaving without a demotion, or undefined if the hosts are all workers. */
function describeLoss(hosts: readonly SurveyedHost[]): string | undefined {
  const names = hosts.filter(isManagerNow).map(({ wanted }) => wanted.name);
  if (names.length === 0) return undefined;
  return `deletes the Raft state on ${names.join(", ")}, and with it all services and secrets unless another manager has a copy`;
}

function noManager(hosts: readonly SurveyedHost[]): CliError {
  const loss = describeLoss(hosts);
  return new CliError("failed", {
    what: "nothing was changed",
    why: "no manager responded, so the hosts cannot be drained and their volumes cannot be checked",
    remedy: `run 'systemctl start swarmd' on any manager where it is stopped, or add --host ssh://ANOTHER-MANAGER; if the swarm no longer exists, add --force${loss === undefined ? "" : `, which ${loss}`}`,
  });
}

function warnOfSkippedDrain({ tell }: CommandContext, hosts: readonly SurveyedHost[]): void {
  const members = hosts.filter(({ facts }) => facts.certificate !== undefined);
  if (members.length === 0) return;
  const names = members.map(({ wanted }) => wanted.name).join(", ");
  tell(
    `Warning: no manager was found for ${names}, so tasks will stop without a drain, and local volumes were not checked; if the swarm still exists, add --host ssh://MANAGER\n`,
  );
  const loss = describeLoss(hosts);
  if (loss !== undefined) tell(`Warning: this ${loss}\n`);
}

async function warnOfLocalData(
  { tell }: CommandContext,
  helper: DownManager,
  hosts: readonly SurveyedHost[],
): Promise<void> {
  const names = new Map(
    hosts.flatMap(({ facts, wanted }) =>
      facts.certificate ? [[facts.certificate.nodeId, wanted.name]] : [],
    ),
  );
  if (names.size === 0) return;
  const tasks = await helper.loadTasks([...names.keys()]).catch((error: unknown) => {
    if (!(error instanceof HostError)) throw error;
    const { what, why, remedy } = error.details;
    const reason = `${helper.name}: ${what}: ${why}`;
    throw new CliError("failed", { what: "nothing was changed", why: reason, remedy });
  });
  for (const task of tasks) {
    if (!isWanted(task) || task.slot === 0 || localVolumesOf(task.spec).length === 0) continue;
    const data = `${placeName(task, false)} has data in ${nameVolumes({ task: task.spec })} on ${names.get(task.nodeId)}`;
    tell(
      `Warning: ${data}; to keep it in the swarm, first run 'swarmctl node drain --move-volumes ${task.nodeId}'\n`,
    );
  }
}

/** A host that leaves frees the names that keep Compose from starting. A check that fails must not keep it in the swarm. */
async function checkCompose(
  context: CommandContext,
  helper: DownManager,
  { endsSwarm, hosts }: DownPlan,
): Promise<void> {
  const all = await helper.loadComposeRisks().catch((error: unknown): readonly ComposeRisk[] => {
    if (!(error instanceof HostError)) throw error;
    const reason = `cannot check which data Compose would lack: ${error.details.why}`;
    const remedy = "before you run Compose on these hosts, check that its data has not moved";
    printFindings(context, [{ reason, remedy }]);
    return [];
  });
  if (endsSwarm) return await confirmReturn(context, all, "nothing was changed");
  // The swarm keeps the current data, and a drain that moves it always leaves old copies.
  const leaving = all.filter((it) =>
    hosts.some(({ facts }) => it.nodeId && it.nodeId === facts.certificate?.nodeId),
  );
  printFindings(context, leaving);
}

async function askFirst({ confirm }: CommandContext, question: string): Promise<void> {
  if (confirm !== undefined && (await confirm(question))) return;
  throw new CliError("failed", {
    what: "nothing was changed",
    why:
      confirm === undefined
        ? "cannot prompt for confirmation without a terminal"
        : "you did not confirm",
    remedy: "use --yes to skip the confirmation",
  });
}

function report(
  { tell, widthMax, write }: CommandContext,
  { failures, listed, removed }: DownRun,
  { endsSwarm, former, hosts, staying }: DownPlan,
): void {
  const rows = hosts.map((host) => [
    host.wanted.name,
    removed.has(host) ? "removed" : "not removed",
    host.facts.installation?.version ?? host.facts.swarmdVersion ?? "",
  ]);
  write(formatTable({ columns: ["Host", "Status", "Version"], rows }, widthMax));
  // `up` adds the tunnel's rule together with the rules for the other nodes.
  const allowed = [...removed].filter((it) => it.hasTunnelRule).map(({ address }) => address);
  if (allowed.length > 0 && !endsSwarm) {
    tell(
      `Note: ufw on the remaining nodes may still allow ${allowed.join(", ")}; on each node, find those rules with 'ufw status numbered', and remove them with 'ufw delete NUMBER'\n`,
    );
  }
  if (listed.length > 0) {
    const commands = [
      ...listed.flatMap(({ id, isManager }) =>
        isManager ? [`swarmctl node update --role worker ${id}`] : [],
      ),
      `swarmctl node remove --force ${listed.map(({ id }) => id).join(" ")}`,
    ];
    const lead = staying === undefined ? "If another manager exists, it" : "The swarm";
    tell(
      `${lead} still lists removed hosts as nodes. To remove them, run this on a manager: ${commands.join(" && ")}\n`,
    );
    for (const { id } of former)
      tell(
        `Only its hostname identifies node ${id}, so first check that it is not another machine.\n`,
      );
  }
  if (failures.length === 0) return;
  throw new CliError("failed", {
    what: "not all hosts were removed",
    why: `${failures.length} of ${hosts.length} failed with the errors above`,
    remedy: "run the same command again to finish",
  });
}
