// Runs the examples from Docker's manual with both docker and swarmctl, and prints every difference in output, services
// and containers along with its reason. Fails on an unexplained difference. Requires root and Docker Engine. The
// commands are in test/lib/compare/docker-manual.ts. Pass part of a page name to run only matching pages.
import { formatTable } from "../../packages/swarmctl/src/format/table.ts";
import { buildPrograms } from "../../scripts/build.ts";
import { describeError, say } from "../../scripts/lib/base/run.ts";
import { type CommandDifference, comparePage } from "../lib/compare/command-comparison.ts";
import { findCommandReason } from "../lib/compare/command-reasons.ts";
import { files, linesOf, pages } from "../lib/compare/docker-manual.ts";
import { TwinSwarms } from "../lib/docker/twin-swarms.ts";

/** Longer output is truncated. */
const textCharactersMax = 60;

async function compare(wanted: string): Promise<boolean> {
  if (process.getuid?.() !== 0) throw new Error("private engines need root");
  const chosen = pages.filter(({ name }) => name.includes(wanted));
  if (chosen.length === 0) throw new Error(`no page is called "${wanted}"`);
  await buildPrograms();
  say("Starting a swarm of Docker's and one of ours ...");
  const world = await TwinSwarms.start(files);
  try {
    const differences: CommandDifference[] = [];
    for (const page of chosen) {
      say(`${page.name} ...`);
      differences.push(...(await comparePage(world, page)));
    }
    const groups = Map.groupBy(differences, (difference) => findCommandReason(difference)?.what);
    for (const [what, group] of groups) if (what !== undefined) print(what, group);
    const unexplained = groups.get(undefined) ?? [];
    if (unexplained.length > 0) print("WITHOUT A REASON", unexplained);
    const lines = chosen.flatMap(linesOf).length;
    say(`${lines} commands: ${unexplained.length} differences without a reason.`);
    return unexplained.length === 0;
  } finally {
    await world.destroy();
  }
}

function print(title: string, group: readonly CommandDifference[]): void {
  const rows = group.map(({ subject, setting, left, right }) =>
    [setting, toText(left), toText(right), subject].map(shorten),
  );
  const table = { columns: ["What", "Docker", "Ours", "Command or service"], rows };
  process.stdout.write(`${title}\n\n${formatTable(table)}\n`);
}

function toText(value: unknown): string {
  return value === undefined ? "-" : JSON.stringify(value);
}

function shorten(text: string): string {
  const line = text.replace(/\s+/g, " ");
  return line.length > textCharactersMax ? `${line.slice(0, textCharactersMax - 1)}…` : line;
}

try {
  if (!(await compare(process.argv.slice(2).join(" ")))) process.exitCode = 1;
} catch (error) {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}
