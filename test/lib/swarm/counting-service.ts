// A service whose tasks print consecutive numbers, and a log reader that detects missing or duplicate lines.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { expect } from "vitest";
import type { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import type { TestSwarm } from "./test-swarm.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");

/** Creates a service whose tasks print 0, 1, 2 and so on, ten times per second, and waits until they run. */
export async function createCounting(
  swarm: TestSwarm,
  name: string,
  replicas: number,
  ...more: readonly string[]
): Promise<string> {
  const [image] = swarm.workload.images;
  const count = "i=0; while :; do echo $i; i=$((i+1)); sleep 0.1; done";
  const command = ["--command", "sh,-c", "--args", count, "--replicas", String(replicas)];
  const words = [
    "service",
    "create",
    "--detach",
    "--name",
    name,
    "--image",
    image,
    ...command,
    ...more,
  ];
  const id = (await swarm.local.mustCtl(...words)).trim();
  await swarm.untilRunning(id, replicas);
  return id;
}

/** Runs `swarmctl service logs --follow` on a counting service. */
export class CountingReader {
  readonly #swarm: TestSwarm;
  readonly #process: ChildProcess;
  /** The numbers that each task has printed, by task label. */
  readonly #numbers = new Map<string, number[]>();

  /** Connects to `manager`, which defaults to the first manager. */
  constructor(swarm: TestSwarm, name: string, manager: LocalNode = swarm.local.manager) {
    this.#swarm = swarm;
    const socket = manager.controlSocket;
    const words = [swarmctlPath, "--socket", socket, "service", "logs", name, "--follow"];
    this.#process = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] });
    const input = this.#process.stdout as NodeJS.ReadableStream;
    createInterface({ input }).on("line", (line) => {
      const [label = "", text] = line.split(" | ");
      this.#numbers.set(label, [...(this.#numbers.get(label) ?? []), Number(text)]);
    });
  }

  /** Waits until each task has counted to `count`, and checks that every sequence starts at 0 and has no gaps. */
  async untilCounted(tasks: number, count: number): Promise<void> {
    await this.#swarm.until(`${tasks} tasks to be heard counting to ${count}`, async () => {
      const all = [...this.#numbers.values()];
      const isDone = all.length === tasks && all.every(({ length }) => length > count);
      return isDone ? true : undefined;
    });
    for (const counted of this.#numbers.values()) {
      expect(counted).toEqual(Array.from(counted, (_, index) => index));
    }
  }

  /** Sends SIGINT, like Ctrl-C, and returns the exit code. */
  async interrupt(): Promise<number | null> {
    const ended = once(this.#process, "exit");
    this.#process.kill("SIGINT");
    return (await ended)[0];
  }

  kill(): void {
    this.#process.kill("SIGKILL");
  }
}
