// Measures the Docker API: the time to list all tasks, compared with Docker's manager, and the cost of open event
// streams. No node satisfies the services' constraints, so their tasks stay PENDING.
import { readFileSync } from "node:fs";
import { type ClientRequest, request } from "node:http";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { say, waitUntil } from "../lib/base/run.ts";
import type { Control } from "./control.ts";
import { withDockerManager } from "./docker-manager.ts";
import { connect, type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const services = 10;
const replicas = 1000;
const listsPerRound = 3;
const fillTimeoutMs = 120_000;
const eventStreams = 500;
const idleMs = 10_000;
/** The kernel's clock ticks per second for process CPU time. */
const ticksPerS = 100;

export async function measureDockerApi(place: Place, rounds: number): Promise<readonly Figure[]> {
  const socketPath = join(place.parent, `docker-api-${process.pid}.sock`);
  const flags = ["--listen-docker-api", `unix://${socketPath}`];
  return await withManagers(place, { count: 1, flags }, async ({ swarm }) => {
    const control = connect(swarm.manager);
    try {
      await fill(control, place.signal);
      const lists = await withDockerManager(place, async (docker) => {
        await fill(docker.control, place.signal);
        return await compareLists([socketPath, docker.socketPath], rounds, place.signal);
      });
      const { pid = 0 } = swarm.manager.process ?? {};
      return [...lists, ...(await measureStreams(socketPath, pid))];
    } finally {
      control.close();
    }
  });
}

async function fill(control: Control, signal: AbortSignal): Promise<void> {
  for (let number = 1; number <= services; number += 1) {
    await control.createService({
      annotations: { name: `filled-${number}` },
      task: {
        container: { image: "none" },
        placement: { constraints: ["node.labels.place==nowhere"] },
      },
      replicated: { replicas },
    });
  }
  const check = async (): Promise<true | undefined> =>
    (await control.countPending()) === services * replicas ? true : undefined;
  await waitUntil(check, { what: "all tasks to be PENDING", timeoutMs: fillTimeoutMs, signal });
}

async function compareLists(
  [ours, theirs]: readonly [string, string],
  rounds: number,
  signal: AbortSignal,
): Promise<readonly Figure[]> {
  const times = { ours: [] as number[], theirs: [] as number[] };
  for (let round = 0; round < rounds * listsPerRound; round += 1) {
    signal.throwIfAborted();
    times.ours.push(await timeList(ours));
    times.theirs.push(await timeList(theirs));
  }
  const title = `GET /tasks, ${services * replicas} tasks`;
  return [
    { name: title, unit: "ms", summary: summarize(times.ours) },
    { name: `${title}, dockerd`, unit: "ms", summary: summarize(times.theirs) },
    {
      name: `${title}, ours / dockerd`,
      unit: "×",
      summary: summarize(ratios(times.ours, times.theirs)),
    },
  ];
}

/** Returns the milliseconds until the complete list is received. */
async function timeList(socketPath: string): Promise<number> {
  const start = performance.now();
  const text = await new Promise<string>((resolve, reject) => {
    const call = request({ socketPath, path: "/tasks", agent: false }, (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => resolve(Buffer.concat(chunks).toString()));
    });
    call.on("error", reject).end();
  });
  const elapsedMs = performance.now() - start;
  const { length } = JSON.parse(text) as readonly unknown[];
  if (length !== services * replicas) throw new Error(`the list has ${length} tasks`);
  return elapsedMs;
}

async function measureStreams(socketPath: string, pid: number): Promise<readonly Figure[]> {
  const before = await measureCpu(pid);
  const path = `/events?filters=${encodeURIComponent('{"scope":["swarm"]}')}`;
  const streams = Array.from({ length: eventStreams }, (): ClientRequest => {
    const call = request({ socketPath, path, agent: false }, (response) => response.resume());
    // Ignore the errors caused by destroying the streams afterward.
    call.on("error", () => undefined).end();
    return call;
  });
  await pause(idleMs / 10);
  const during = await measureCpu(pid);
  for (const stream of streams) stream.destroy();
  say(`docker-api: ${before} % of a core without streams, ${during} % with ${eventStreams}`);
  return [
    { name: "idle manager", unit: "% of a core", summary: summarize([before]) },
    {
      name: `with ${eventStreams} event streams`,
      unit: "% of a core",
      summary: summarize([during]),
    },
  ];
}

/** Returns the idle CPU usage of a process, as a percentage of one core. */
async function measureCpu(pid: number): Promise<number> {
  const before = readTicks(pid);
  await pause(idleMs);
  return ((readTicks(pid) - before) / ticksPerS / (idleMs / 1000)) * 100;
}

function readTicks(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return Number(fields[11]) + Number(fields[12]);
}
