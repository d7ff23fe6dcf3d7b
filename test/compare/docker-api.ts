// Runs the Docker CLI's swarm commands against a stock dockerd and against our Docker API, and prints every difference
// in exit status, output and JSON along with its reason. Fails on an unexplained difference. Requires root and Docker
// Engine. The commands are in test/lib/compare/docker-api-commands.ts. Pass part of a page name to run only matching
// pages.

import { buildPrograms } from "../../scripts/build.ts";
import { describeError, say } from "../../scripts/lib/base/run.ts";
import { whyNoNetworkLab } from "../../scripts/lib/hosts/network-lab.ts";
import { files, pages } from "../lib/compare/docker-api-commands.ts";
import { type AnswerDifference, compareAnswers } from "../lib/compare/docker-api-comparison.ts";
import { findApiReason } from "../lib/compare/docker-api-reasons.ts";
import { linesOf } from "../lib/compare/docker-manual.ts";
import { DockerApiTwins } from "../lib/docker/docker-api-twins.ts";

/** Longer output is truncated. */
const textCharactersMax = 400;

async function compare(wanted: string): Promise<boolean> {
  const obstacle = whyNoNetworkLab();
  if (obstacle !== undefined) throw new Error(obstacle);
  const chosen = pages.filter(({ name }) => name.includes(wanted));
  if (chosen.length === 0) throw new Error(`no page is called "${wanted}"`);
  await buildPrograms();
  say("Starting a swarm of Docker's and one of ours ...");
  const world = await DockerApiTwins.start(files);
  try {
    const differences: AnswerDifference[] = [];
    for (const page of chosen) {
      say(`${page.name} ...`);
      differences.push(...(await compareAnswers(world, page)));
    }
    const groups = Map.groupBy(differences, findApiReason);
    for (const [reason, group] of groups) if (reason !== undefined) print(reason.what, group);
    const unexplained = groups.get(undefined) ?? [];
    if (unexplained.length > 0) print("WITHOUT A REASON", unexplained);
    const lines = chosen.flatMap(linesOf).length;
    say(`${lines} commands: ${unexplained.length} differences without a reason.`);
    return unexplained.length === 0;
  } finally {
    await world.destroy();
  }
}

function print(title: string, group: readonly AnswerDifference[]): void {
  const texts = [...Map.groupBy(group, ({ line }) => line)].flatMap(([line, found]) => [
    "",
    `$ ${line}`,
    ...found.flatMap(({ left = "-", right = "-", setting }) => [
      `  ${setting}`,
      `    Docker: ${shorten(left)}`,
      `    ours:   ${shorten(right)}`,
    ]),
  ]);
  process.stdout.write(`${title}\n${texts.join("\n")}\n\n`);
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
