// Runs the same tasks on Docker's agent and ours, and prints every difference between the containers along with its
// reason. Fails on an unexplained difference. Requires root and Docker Engine. The tasks are in
// test/lib/specs/compared-tasks.ts.
import { formatTable } from "../../packages/swarmctl/src/format/table.ts";
import { buildPrograms } from "../../scripts/build.ts";
import { describeError, say } from "../../scripts/lib/base/run.ts";
import { whyNoNetworkLab } from "../../scripts/lib/hosts/network-lab.ts";
import { compareContainers } from "../lib/compare/container-comparison.ts";
import type { Difference } from "../lib/compare/container-differences.ts";
import { findReason, reasons } from "../lib/compare/container-reasons.ts";
import { DockerWorld } from "../lib/docker/docker-world.ts";

/** Longer values are truncated. */
const valueCharactersMax = 44;

async function compare(): Promise<boolean> {
  const obstacle = whyNoNetworkLab();
  if (obstacle !== undefined) throw new Error(obstacle);
  await buildPrograms();
  say("Starting a swarm of Docker's with our worker in it ...");
  const world = await DockerWorld.start();
  try {
    const version = await world.docker("version", "--format", "{{.Server.Version}}");
    const { tasks, differences, unknown } = await compareContainers(world);
    const groups = Map.groupBy(differences, findReason);
    for (const reason of reasons) {
      const group = groups.get(reason);
      if (group !== undefined) print(`${reason.what}. ${reason.why}`, group);
    }
    const unexplained = groups.get(undefined) ?? [];
    if (unexplained.length > 0) print("WITHOUT A REASON", unexplained);
    const count = `${unexplained.length} differences without a reason`;
    say(`${tasks} tasks on Docker ${version.trim()}: ${count}.`);
    say(`Not compared, as this Docker does not know them: ${unknown.join(", ") || "none"}.`);
    return unexplained.length === 0;
  } finally {
    await world.destroy();
  }
}

function print(title: string, group: readonly (Difference & { readonly task: string })[]): void {
  const rows = group.map(({ task, setting, left, right }) => [
    ...[setting, toText(left), toText(right), task],
  ]);
  const table = { columns: ["Setting", "Docker", "Ours", "Task"], rows };
  process.stdout.write(`${title}\n\n${formatTable(table)}\n`);
}

function toText(value: unknown): string {
  const text = value === undefined ? "-" : JSON.stringify(value);
  return text.length > valueCharactersMax ? `${text.slice(0, valueCharactersMax - 1)}…` : text;
}

try {
  if (!(await compare())) process.exitCode = 1;
} catch (error) {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}
