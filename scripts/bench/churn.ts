// Creates, updates and removes services for an hour, with real processes, to detect memory growth in the swarm.
import { setTimeout as pause } from "node:timers/promises";
import { seededRandom } from "../lib/base/random.ts";
import { say, waitUntil } from "../lib/base/run.ts";
import type { LocalNode } from "../lib/swarm/local-node.ts";
import type { LocalSwarm } from "../lib/swarm/local-swarm.ts";
import { type Heap, inspectorFlag, readHeap } from "./inspector.ts";
import { type Managers, type Place, withManagers } from "./managers.ts";
import type { Figure } from "./report.ts";
import { median, summarize } from "./statistics.ts";

const workers = 2;
const servicesMax = 20;
const replicasMax = 4;
const betweenMs = 1500;
const sampleEveryMs = 60_000;
/** Caches fill up during the warm-up. */
const warmUpMs = 600_000;
const bytesPerMib = 1024 ** 2;

export interface ChurnPlace extends Place {
  readonly minutes: number;
}

/** Heap usage samples, by node. */
type Samples = ReadonlyMap<LocalNode, Heap[]>;

export async function measureChurn({ minutes, ...place }: ChurnPlace): Promise<readonly Figure[]> {
  const nodeFlags = [inspectorFlag];
  const options = { count: 3, flags: ["--executor", "process"], nodeFlags };
  return await withManagers(place, options, async ({ swarm }: Managers) => {
    for (let number = 1; number <= workers; number += 1) {
      await (await swarm.startWorker(`worker-${number}`)).waitUntilReady();
    }
    // The Raft log stays in memory until the next snapshot.
    await swarm.mustCtl("cluster", "update", "default", "--snapshot-interval", "500");
    const samples: Samples = new Map(swarm.nodes.map((node) => [node, []]));
    const changes = new Changes(swarm);
    const endMs = performance.now() + warmUpMs + minutes * 60_000;
    const early = (): boolean => performance.now() < endMs - minutes * 60_000;
    try {
      let nextSampleMs = performance.now() + sampleEveryMs;
      while (performance.now() < endMs) {
        place.signal.throwIfAborted();
        await changes.makeOne();
        await pause(betweenMs, undefined, { signal: place.signal });
        if (performance.now() < nextSampleMs) continue;
        nextSampleMs += sampleEveryMs;
        await take(samples, early() ? "warming up" : "measuring");
      }
      say(`churn: ${changes.count} changes`);
    } finally {
      await changes.removeAll();
    }
    return toFigures(samples, minutes);
  });
}

async function take(samples: Samples, phase: string): Promise<void> {
  const words: string[] = [];
  for (const [node, own] of samples) {
    const { allBytes, codeBytes } = await readHeap(node);
    own.push({ allBytes, codeBytes });
    const [all, code] = [allBytes, codeBytes].map((bytes) => (bytes / bytesPerMib).toFixed(1));
    words.push(`${node.name} ${all} (${code})`);
  }
  say(`churn: ${phase}: heap in MiB (compiled code): ${words.join(", ")}`);
}

/** Compares the first and last fifths of the period after the warm-up, because individual samples are noisy. */
function toFigures(samples: Samples, minutes: number): readonly Figure[] {
  return [...samples].flatMap(([{ name }, all]) => {
    const growthOf = (bytesOf: (heap: Heap) => number) => {
      const counted = all.slice(-minutes).map(bytesOf);
      const share = Math.max(1, Math.floor(counted.length / 5));
      return summarize([median(counted.slice(-share)) / median(counted.slice(0, share))]);
    };
    const whole = growthOf(({ allBytes }) => allBytes);
    const data = growthOf(({ allBytes, codeBytes }) => allBytes - codeBytes);
    return [
      { name: `${name}: final heap / initial heap`, unit: "×", summary: whole },
      { name: "- without compiled code", unit: "×", summary: data },
    ];
  });
}

/** Simulates users who change their services at random. */
class Changes {
  readonly #swarm: LocalSwarm;
  readonly #random = seededRandom(1);
  readonly #names = new Set<string>();
  #count = 0;

  constructor(swarm: LocalSwarm) {
    this.#swarm = swarm;
  }

  get count(): number {
    return this.#count;
  }

  async makeOne(): Promise<void> {
    this.#count += 1;
    const names = [...this.#names];
    const name = names[this.#below(names.length)];
    const choice = this.#below(6);
    const isFull = names.length >= servicesMax;
    if (name === undefined || (choice < 2 && !isFull)) await this.#create();
    else if (choice < 3 || isFull) await this.#remove(name);
    else if (choice < 4) await this.#run("scale", `${name}=${this.#below(replicasMax + 1)}`);
    else await this.#run("update", name, "--env-add", `CHANGE=${this.#count}`);
  }

  async removeAll(): Promise<void> {
    for (const name of this.#names) await this.#remove(name);
    const check = async (): Promise<true | undefined> =>
      (await this.#swarm.mustCtl("task", "ls", "--quiet")) === "" ? true : undefined;
    await waitUntil(check, { what: "all tasks to stop", timeoutMs: sampleEveryMs });
  }

  async #create(): Promise<void> {
    const name = `service-${this.#count}`;
    const replicas = ["--replicas", String(this.#below(replicasMax + 1))];
    await this.#run("create", "--name", name, ...replicas, "none", "sleep", "infinity");
    this.#names.add(name);
  }

  async #remove(name: string): Promise<void> {
    await this.#swarm.mustCtl("service", "rm", name);
    this.#names.delete(name);
  }

  /** Does not wait for the tasks. */
  async #run(verb: string, ...words: readonly string[]): Promise<void> {
    await this.#swarm.mustCtl("service", verb, "--detach", ...words);
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }
}
