import type { Node } from "@swarmkit/proto/types";
import type { CommandContext } from "../context.ts";
import { type AnyCommand, defineCommand, type FlagValues } from "../define-command.ts";
import { CliError, usageError } from "../errors.ts";
import { describeDown, findObstacle, planDown } from "../hosts/down/plan-down.ts";
import { DownRun } from "../hosts/run/down-run.ts";
import { type InventoryFlag, inventoryFlag, loadWanted } from "../hosts/run/load-wanted.ts";
import { Progress } from "../hosts/run/progress.ts";
import { hostsAtOnceMax, surveyHosts } from "../hosts/run/survey-hosts.ts";
import { nodesStep } from "../hosts/up/steps.ts";
import type { SurveyedHost } from "../hosts/up/survey.ts";
import { readNodes } from "../hosts/up/swarm-node.ts";
import type { WantedHost } from "../hosts/up/wanted-host.ts";
import { inTurns } from "./in-turns.ts";
import { type YesFlag, yesFlag } from "./stack/yes-flag.ts";

interface Flags extends InventoryFlag, YesFlag {
  readonly purge: boolean;
}

export const downCommand: AnyCommand = defineCommand<Flags>({
  summary: "Give hosts back: they leave the swarm, and swarmkit leaves them",
  moreArguments: [{ name: "host", isVariadic: true }],
  flags: {
    ...inventoryFlag,
    ...yesFlag,
    purge: { kind: "switch", summary: "remove the state directory, too, with all that is in it" },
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
        why: `${unreached.length} of ${wanted.length} hosts are out of reach`,
        remedy: "leave them out; 'swarmctl node remove' takes them off the list",
      });
    }
    const plan = planDown(hosts, nodes);
    const obstacle = findObstacle(plan);
    if (obstacle !== undefined)
      throw new CliError("failed", { what: "nothing was changed", ...obstacle });
    if (flags.yes !== true) await askFirst(context, describeDown(plan));
    const run = new DownRun(context, { plan, helper, purges: flags.purge === true, progress });
    await run.run();
    progress.close();
    report(context, run, wanted.length);
  },
});

/** The hosts to give back, and others that an inventory names beside them. */
async function loadChosen(
  context: CommandContext,
  words: readonly string[],
  flags: FlagValues<InventoryFlag>,
): Promise<{ readonly wanted: readonly WantedHost[]; readonly others: readonly WantedHost[] }> {
  if (flags.inventory === undefined || words.length === 0) {
    return { wanted: await loadWanted(context, words, flags), others: [] };
  }
  const all = await loadWanted(context, [], flags);
  const unknown = words.find((word) => !all.some(({ name }) => name === word));
  if (unknown !== undefined) {
    const why = `${flags.inventory} does not name it`;
    throw usageError(`no host ${unknown}`, why, "write it as it stands there");
  }
  const isWanted = ({ name }: WantedHost): boolean => words.includes(name);
  return { wanted: all.filter(isWanted), others: all.filter((host) => !isWanted(host)) };
}

/** The manager of the context in use, if it is reached by ssh and stays. */
function findContextHost(
  context: CommandContext,
  leaving: readonly WantedHost[],
): readonly WantedHost[] {
  const { ssh } = context.findPlace();
  if (ssh === undefined || leaving.some(({ target }) => target.host === ssh.host)) return [];
  return [{ name: ssh.host, target: ssh, labels: new Map(), settings: new Map() }];
}

/** A manager of the hosts' swarm, best one that stays, with the nodes that it knows. */
async function findHelper(
  { hosts: { run } }: CommandContext,
  hosts: readonly SurveyedHost[],
  others: readonly WantedHost[],
): Promise<{ readonly helper?: WantedHost; readonly nodes?: readonly Node[] }> {
  const ids = new Set(hosts.flatMap(({ facts }) => facts.certificate?.nodeId ?? []));
  if (ids.size === 0) return {};
  const leaving = hosts.filter(({ facts }) => facts.certificate?.role === "manager");
  // Of those that stay nobody has said who is a manager: they are asked, a few at once.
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

async function askFirst({ confirm }: CommandContext, question: string): Promise<void> {
  if (confirm !== undefined && (await confirm(question))) return;
  throw new CliError("failed", {
    what: "nothing was changed",
    why: confirm === undefined ? "nobody is there to say yes" : "you did not say yes",
    remedy: "--yes does it without a question",
  });
}

function report({ tell }: CommandContext, { failures, listed }: DownRun, total: number): void {
  if (listed.length > 0) {
    const names = listed.join(" ");
    tell(`To take them off the swarm's list, on a manager: swarmctl node remove ${names}\n`);
  }
  if (failures.length === 0) return;
  throw new CliError("failed", {
    what: "not all hosts were given back",
    why: `something failed on ${failures.length} of ${total}, as said above`,
    remedy: "run the same command again: it does what is left",
  });
}
