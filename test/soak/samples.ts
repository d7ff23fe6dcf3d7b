// Measures memory, descriptors, threads and disk usage between operations, and writes the values to samples.tsv.
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { run, say } from "../../scripts/lib/base/run.ts";
import { daemons } from "../../scripts/lib/hosts/faults/process-faults.ts";
import { findHostProcess } from "../../scripts/lib/hosts/host-processes.ts";
import { judgeGrowth, type Point, seriesMinutesMin } from "./growth.ts";
import { type Host, listDirectory } from "./host.ts";
import { debugAddress } from "./lab.ts";
import type { World } from "./operation.ts";

/** How much each metric may rise. The number of tasks on a host, and whether it is the leader, change all the time. */
const allowances = {
  "rss-mib": 64,
  "heap-mib": 16,
  descriptors: 24,
  /** The Go runtime of `dockerd` keeps the threads of its busiest moment. */
  threads: 8,
  processes: 4,
  "state-mib": 4,
  /** One preallocated segment. */
  "wal-mib": 64,
  "engine-mib": 16,
  layers: 24,
} as const;

type Metric = keyof typeof allowances;
const mebibyte = 2 ** 20;

export class Samples {
  readonly #world: World;
  readonly #file: string;
  readonly #startMs = performance.now();
  readonly #series = new Map<string, { readonly metric: Metric; readonly points: Point[] }>();

  constructor(world: World) {
    this.#world = world;
    this.#file = join(world.lab.output, "samples.tsv");
    appendFileSync(this.#file, "minute\tsubject\tmetric\tvalue\n");
  }

  async take(): Promise<void> {
    const { lab, page } = this.#world;
    for (const host of lab.hosts) {
      await this.#measureDaemons(host);
      await this.#measureDisk(host);
    }
    this.#measureProcess("swarmctl web", page.serverPid);
    this.#add("page", "heap-mib", (await page.measureHeapBytes()) / mebibyte);
  }

  /** Prints the levels of each series that is long enough, and throws if any of them grows. */
  check(): void {
    const judged = [...this.#series].flatMap(([name, { metric, points }]) => {
      const growth = judgeGrowth(points, allowances[metric]);
      return growth ? { ...growth, line: `${name}: ${growth.levels.join(", ")}` } : [];
    });
    say(
      `Growth was judged for the ${judged.length} of ${this.#series.size} series that span ${seriesMinutesMin} minutes.`,
    );
    for (const { line } of judged) say(`  ${line}`);
    const growing = judged.filter(({ isGrowing }) => isGrowing);
    if (growing.length > 0)
      throw new Error(growing.map(({ line }) => `growth of ${line}`).join("\n"));
  }

  async #measureDaemons(host: Host): Promise<void> {
    const processes = host.listProcesses();
    const swarmd = processes[processes.findIndex(({ command }) => command === "nsenter") + 1];
    if (swarmd === undefined) throw new Error(`swarmd is not running on ${host.name}`);
    const subject = this.#measureProcess(`${host.name} swarmd`, swarmd.pid);
    const variables = await host.run(
      "curl",
      "-fsS",
      "--noproxy",
      "*",
      `http://${debugAddress}/debug/vars`,
    );
    const { heapUsed, external } = JSON.parse(variables).memoryBytes;
    this.#add(subject, "heap-mib", (heapUsed + external) / mebibyte);
    this.#add(subject, "processes", processes.length - processes.indexOf(swarmd));
    this.#measureProcess(`${host.name} dockerd`, findHostProcess(host.engine, daemons.dockerd));
  }

  async #measureDisk({ name, node, dataDirectory }: Host): Promise<void> {
    const state = await measureDirectory(node.stateDirectory, ["wal-*"]);
    this.#add(name, "state-mib", state);
    this.#add(name, "wal-mib", (await measureDirectory(node.stateDirectory, [])) - state);
    // Volumes and base images come and go with their tasks, and their size would hide a leak. Layers are counted instead.
    this.#add(name, "engine-mib", await measureDirectory(dataDirectory, ["volumes", "overlay2"]));
    this.#add(name, "layers", listDirectory(dataDirectory, "overlay2").length);
  }

  /** Returns the subject. It includes the PID, so that a restart begins a new series. */
  #measureProcess(name: string, pid: number): string {
    const subject = `${name} ${pid}`;
    const [, kibibytes] =
      /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
    this.#add(subject, "rss-mib", Number(kibibytes) / 1024);
    this.#add(subject, "descriptors", listDirectory(`/proc/${pid}/fd`).length);
    this.#add(subject, "threads", listDirectory(`/proc/${pid}/task`).length);
    return subject;
  }

  #add(subject: string, metric: Metric, exact: number): void {
    const name = `${subject} ${metric}`;
    if (Number.isNaN(exact)) throw new Error(`cannot measure ${name}`);
    const minute = (performance.now() - this.#startMs) / 60_000;
    const value = Number(exact.toFixed(1));
    const series = this.#series.get(name) ?? { metric, points: [] };
    series.points.push({ minute, value });
    this.#series.set(name, series);
    appendFileSync(this.#file, `${minute.toFixed(1)}\t${subject}\t${metric}\t${value}\n`);
  }
}

async function measureDirectory(path: string, excluded: readonly string[]): Promise<number> {
  // du fails for files that disappear while it runs, but still prints the total.
  const { stdout } = await run("du", ["-sk", ...excluded.map((name) => `--exclude=${name}`), path]);
  return Number.parseInt(stdout, 10) / 1024;
}
