// Tests commands that watch the swarm while its only manager is killed and restarted.
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import type { Readable } from "node:stream";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { CountingReader, createCounting } from "../lib/swarm/counting-service.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");

let swarm: TestSwarm;
let running: RunningCommand | CountingReader | undefined;
beforeAll(async () => {
  swarm = await TestSwarm.start(processWorkload, 0);
});
afterEach(async () => {
  running?.kill();
  await swarm.clear();
});
afterAll(() => swarm?.destroy());

/** A command that goes on while the test does other things. */
class RunningCommand {
  readonly #process: ChildProcessByStdio<null, Readable, Readable>;
  readonly #exit: Promise<unknown[]>;
  stdout = "";
  stderr = "";

  constructor(...words: readonly string[]) {
    const socket = swarm.local.manager.controlSocket;
    this.#process = spawn(process.execPath, [swarmctlPath, "--socket", socket, ...words], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.#exit = once(this.#process, "close");
    this.#process.stdout.on("data", (data) => {
      this.stdout += data;
    });
    this.#process.stderr.on("data", (data) => {
      this.stderr += data;
    });
  }

  /** Waits until it has written something. */
  async untilWritten(stream: "stdout" | "stderr", pattern: RegExp): Promise<void> {
    const hasWritten = async () => (pattern.test(this[stream]) ? true : undefined);
    await swarm.until(`${pattern} on ${stream}`, hasWritten);
  }

  /** The exit code. */
  async ended(): Promise<unknown> {
    return (await this.#exit)[0];
  }

  kill(signal: NodeJS.Signals = "SIGKILL"): void {
    this.#process.kill(signal);
  }
}

/** The one line that is said about it. */
const away =
  /^Connection interrupted: cannot reach swarmd at .+: nothing is listening on the socket; retrying for 60 s\n$/;

/** Kills the manager, and starts it again when the command has noticed. */
async function restart(command: RunningCommand): Promise<void> {
  const { manager } = swarm.local;
  await swarm.kill(manager);
  await command.untilWritten("stderr", /Connection interrupted/);
  manager.start();
  await manager.waitUntilReady();
}

test("events resumes after the last event when the manager restarts", async () => {
  // From the beginning, so that it does not matter who is quicker.
  const only = ["--kind", "service", "--action", "create"];
  const events = new RunningCommand("events", "--since", "0", ...only);
  running = events;
  await swarm.create("before", 0);
  await events.untilWritten("stdout", /before/);
  await restart(events);
  await swarm.create("after", 0);
  await events.untilWritten("stdout", /after/);
  events.kill("SIGINT");
  expect(await events.ended()).toBe(130);
  expect(events.stdout.match(/(?<=create {2})\w+/g)).toEqual(["before", "after"]);
  expect(events.stderr).toMatch(away);
});

test("service scale keeps waiting when the manager restarts", async () => {
  const id = await swarm.create("slow", 1);
  await swarm.untilRunning(id, 1);
  const scaling = new RunningCommand("service", "scale", "slow=2");
  running = scaling;
  await scaling.untilWritten("stderr", /slow\.2 is running on/);
  // A new task has to run for five seconds to count.
  await restart(scaling);
  expect(await scaling.ended()).toBe(0);
  expect(scaling.stderr).toMatch(
    /^slow\.2 is running on .+\nConnection interrupted: .+\nslow: 2\/2 tasks running\n$/,
  );
});

test("followed logs have no gaps or duplicates when the manager restarts", async () => {
  await createCounting(swarm, "counted", 2);
  const reader = new CountingReader(swarm, "counted");
  running = reader;
  await reader.untilCounted(2, 10);
  await swarm.kill(swarm.local.manager);
  swarm.local.manager.start();
  await reader.untilCounted(2, 100);
  expect(await reader.interrupt()).toBe(130);
});
