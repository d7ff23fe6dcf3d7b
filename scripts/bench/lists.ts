// Measures list commands with 100,000 tasks: `swarmctl service ls`, and `swarmctl task ls --quiet` including the time
// to its first line.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type LocalNode, toNodeCommand } from "../lib/swarm/local-swarm.ts";
import { type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import { fillStore, services, tasks } from "./scale/full-store.ts";
import { summarize } from "./statistics.ts";

interface Listed {
  readonly firstMs: number;
  readonly wholeMs: number;
}

export async function measureLists(place: Place, rounds: number): Promise<readonly Figure[]> {
  return await withManagers(place, { count: 1 }, async (world) => {
    await fillStore(world, place.signal);
    const { manager } = world.swarm;
    const serviceLists: Listed[] = [];
    const taskLists: Listed[] = [];
    // The first round fills the caches.
    for (let round = 0; round <= rounds; round += 1) {
      place.signal.throwIfAborted();
      const service = await list(manager, ["service", "ls"], services);
      const task = await list(manager, ["task", "ls", "--quiet"], tasks);
      if (round === 0) continue;
      serviceLists.push(service);
      taskLists.push(task);
    }
    const all = (lists: readonly Listed[], key: keyof Listed) => ({
      unit: "ms",
      summary: summarize(lists.map((listed) => listed[key])),
    });
    return [
      { name: "service ls", ...all(serviceLists, "wholeMs") },
      { name: "task ls --quiet", ...all(taskLists, "wholeMs") },
      { name: "- time to the first line", ...all(taskLists, "firstMs") },
    ];
  });
}

/** Times a swarmctl command. Throws if it prints fewer than `linesMin` lines. */
async function list(
  node: LocalNode,
  command: readonly string[],
  linesMin: number,
): Promise<Listed> {
  const { words, environment } = toNodeCommand(node, command);
  const start = performance.now();
  const child = spawn(process.execPath, words, {
    env: environment,
    stdio: ["ignore", "pipe", "inherit"],
  });
  let firstMs = 0;
  let lines = 0;
  child.stdout.on("data", (chunk: Buffer) => {
    if (firstMs === 0) firstMs = performance.now() - start;
    for (const byte of chunk) if (byte === newLine) lines += 1;
  });
  await once(child, "close");
  const wholeMs = performance.now() - start;
  if (lines < linesMin) throw new Error(`${command.join(" ")}: ${lines} lines`);
  return { firstMs, wholeMs };
}

const newLine = 10;
