import type { Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { localVolumesOf, nameVolumes } from "@swarmkit/spec/stateful";
import { CliError, usageError } from "../base/errors.ts";
import { inTurns } from "../base/in-turns.ts";
import { type YesFlag, yesFlag } from "../flags/yes-flag.ts";
import { placeName } from "../format/task-event.ts";
import type { CommandContext } from "../framework/context.ts";
import { type AnyCommand, defineCommand, type FlagValues } from "../framework/define-command.ts";
import { readTasks, tasksStep } from "../hosts/down/down-steps.ts";
import { describeDown, findObstacle, planDown } from "../hosts/down/plan-down.ts";
import { DownRun } from "../hosts/run/down-run.ts";
import { type InventoryFlag, inventoryFlag, loadHosts } from "../hosts/run/load-hosts.ts";
import { Progress } from "../hosts/run/progress.ts";
import { hostsAtOnceMax, surveyHosts } from "../hosts/run/survey-hosts.ts";
import type { DesiredHost } from "../hosts/up/desired-host.ts";
import { nodesStep } from "../hosts/up/steps.ts";
import type { SurveyedHost } from "../hosts/up/survey.ts";
import { readNodes } from "../hosts/up/swarm-node.ts";

interface Flags extends InventoryFlag, YesFlag {
  readonly purge: boolean;
}

export const downCommand: AnyCommand = defineCommand<Flags>({
  summary: "Remove hosts from the swarm and uninstall swarmd",
  moreArguments: [{ name: "host", isVariadic: true }],
  flags: {
    ...inventoryFlag,
    ...yesFlag,
    purge: { kind: "switch", summary: "also delete the state directory and all its contents" },
  },
  async run(context, { more, flags }) {
    const { wanted, others } = await loadChosen(context, more, flags);
    const progress = new Progress(context, wanted.length);
    const { hosts, unreached } = await surveyHosts(context, wanted, progress);
    const { helper, nodes } = await findHelper(context, hosts, [
      ...others,
      ...findContextHost(context, wanted),
    ]);
    progress.close();
    for (const { host, what, why, remedy } of unreached) {
      context.tell(`${host}: ${what}: ${why}; ${remedy}\n`);
    }
    if (unreached.length > 0) {
      throw new CliError("failed", {
        what: "nothing was changed",
        why: `${unreached.length} of ${wanted.length} hosts are unreachable`,
        remedy:
          "omit those hosts, and use 'swarmctl node remove' to remove them from the node list",
      });
    }
    const plan = planDown(hosts, nodes);
    const obstacle = findObstacle(plan);
    if (obstacle !== undefined)
      throw new CliError("failed", { what: "nothing was changed", ...obstacle });
    if (helper !== undefined && !plan.endsSwarm) await warnOfLocalData(context, helper, hosts);
    if (flags.yes !== true) await askFirst(context, describeDown(plan));
    const run = new DownRun(context, { plan, helper, purges: flags.purge === true, progress });
    await run.run();
    progress.close();
    report(context, run, wanted.length);
  },
});

/** Returns the hosts to remove, and the other hosts in the inventory. */
async function loadChosen(
  context: CommandContext,
  words: readonly string[],
  flags: FlagValues<InventoryFlag>,
): Promise<{ readonly wanted: readonly DesiredHost[]; readonly others: readonly DesiredHost[] }> {
  if (flags.inventory === undefined || words.length === 0) {
    return { wanted: await loadHosts(context, words, flags), others: [] };
  }
  const all = await loadHosts(context, [], flags);
  const unknown = words.find((word) => !all.some(({ name }) => name === word));
  if (unknown !== undefined) {
    const why = `it is not listed in ${flags.inventory}`;
    throw usageError(`unknown host ${unknown}`, why, "use the name from the inventory");
  }
  const isChosen = ({ name }: DesiredHost): boolean => words.includes(name);
  return { wanted: all.filter(isChosen), others: all.filter((host) => !isChosen(host)) };
}

/** Returns the current context's manager, if it is reached over SSH and is not being removed. */
function findContextHost(
  context: CommandContext,
  leaving: readonly DesiredHost[],
): readonly DesiredHost[] {
  const { ssh } = context.findPlace();
  if (ssh === undefined || leaving.some(({ target }) => target.host === ssh.host)) return [];
  return [{ name: ssh.host, target: ssh, labels: new Map(), settings: new Map() }];
}

/** Finds a manager of the hosts' swarm, preferably one that stays, and returns it with its node list. */
async function findHelper(
  { hosts: { run } }: CommandContext,
  hosts: readonly SurveyedHost[],
  others: readonly DesiredHost[],
): Promise<{ readonly helper?: DesiredHost; readonly nodes?: readonly Node[] }> {
  const ids = new Set(hosts.flatMap(({ facts }) => facts.certificate?.nodeId ?? []));
  if (ids.size === 0) return {};
  const leaving = hosts.filter(({ facts }) => facts.certificate?.role === "manager");
  // The roles of the remaining hosts are unknown, so query them, a few at a time.
  for (const group of [others, leaving.map(({ wanted }) => wanted)]) {
    const found = await inTurns(group, hostsAtOnceMax, async (helper) => {
      const { exitCode, output } = await run(helper.target, nodesStep);
      return { helper, nodes: exitCode === 0 ? readNodes(output) : [] };
    });
    const first = found.find(({ nodes }) => nodes.some(({ id }) => ids.has(id)));
    if (first !== undefined) return first;
  }
  return {};
}

async function warnOfLocalData(
  { hosts: { run }, tell }: CommandContext,
  helper: DesiredHost,
  hosts: readonly SurveyedHost[],
): Promise<void> {
  const names = new Map(
    hosts.flatMap(({ facts, wanted }) =>
      facts.certificate ? [[facts.certificate.nodeId, wanted.name]] : [],
    ),
  );
  const { output } = await run(helper.target, tasksStep([...names.keys()]));
  for (const task of readTasks(output)) {
    if (!isWanted(task) || task.slot === 0 || localVolumesOf(task.spec).length === 0) continue;
    const data = `${placeName(task, false)} has data in ${nameVolumes({ task: task.spec })} on ${names.get(task.nodeId)}`;
    tell(
      `Warning: ${data}; to keep it in the swarm, first run 'swarmctl node drain --move-volumes ${task.nodeId}'\n`,
    );
  }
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

function report({ tell }: CommandContext, { failures, listed }: DownRun, total: number): void {
  if (listed.length > 0) {
    const names = listed.join(" ");
    tell(
      `To remove them from the node list, run this on a manager: swarmctl node remove ${names}\n`,
    );
  }
  if (failures.length === 0) return;
  throw new CliError("failed", {
    what: "not all hosts were removed",
    why: `${failures.length} of ${total} failed with the errors above`,
    remedy: "run the same command again to finish",
  });
}
