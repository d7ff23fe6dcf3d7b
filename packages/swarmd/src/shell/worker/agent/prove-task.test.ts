import { Socket } from "node:net";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { pause } from "../../base/pause.ts";
import { UnhealthyError } from "../executor/port.ts";
import { listenMsMax, proveTask } from "./prove-task.ts";

interface Conduct {
  readonly listensAt?: number;
  readonly exitsAt?: number;
  readonly isUnhealthy?: boolean;
  readonly oldListens?: boolean;
  /** If set, the proof names no port. */
  readonly exposed?: readonly number[];
  readonly canceledAt?: number;
}

/** Returns the result, the second in which it came, and whether the task was stopped. */
async function prove(conduct: Conduct): Promise<readonly [string, number, boolean]> {
  const { exitsAt = 1e9, listensAt = Infinity, oldListens = true } = conduct;
  const clock = new ManualClock();
  const [start, abort] = [clock.now(), new AbortController()];
  const seconds = (): number => (clock.now() - start) / 1000;
  let [isStopped, isWaiting] = [false, false];
  let result: string | undefined;
  const controller = {
    async wait(signal: AbortSignal) {
      isWaiting = true;
      await pause(clock, exitsAt * 1000, signal);
      isWaiting = false;
      signal.throwIfAborted();
      if (conduct.isUnhealthy) throw new UnhealthyError("unhealthy container");
      return { exitCode: 3 };
    },
    exposedPorts: async () => conduct.exposed ?? [80],
    async shutdown() {
      isStopped = !isWaiting;
    },
  };
  const open = (): readonly string[] => [
    ...(seconds() >= listensAt ? ["10.0.0.2:81"] : []),
    ...(oldListens ? ["10.0.0.1:80"] : []),
  ];
  proveTask(
    {
      task: aTask({ networks: [{ addresses: ["10.0.0.2/24"] }] }),
      proof: {
        periodMs: 5000,
        ports: conduct.exposed ? [] : [[81, 80]],
        peers: ["10.9.0.1", "10.0.0.1"],
      },
      connect: async (_, port, __, hosts) =>
        open().includes(`${hosts}:${port}`) ? new Socket() : "refused",
      controller,
      clock,
    },
    abort.signal,
  ).then(
    (exit) => (result = exit ? `exit ${exit.exitCode}` : "proved"),
    (error: Error) => (result = abort.signal.aborted ? "canceled" : error.message),
  );
  for (;;) {
    if (seconds() === conduct.canceledAt) abort.abort();
    await new Promise(setImmediate);
    if (result !== undefined) return [result, seconds(), isStopped];
    clock.advance(1000);
  }
}

test.each<[Conduct, unknown, number, boolean]>([
  [{ listensAt: 0 }, "proved", 5, false],
  [{ listensAt: 40 }, "proved", 40, false],
  [{ oldListens: false }, "proved", 5, false],
  [{ listensAt: 0, exitsAt: 3 }, "exit 3", 3, false],
  [{ exitsAt: 30 }, "exit 3", 30, false],
  [{ exitsAt: 3, isUnhealthy: true }, "unhealthy container", 3, true],
  [{}, expect.stringContaining("on port 81"), 5 + listenMsMax / 1000, true],
  [{ exposed: [80, 81], listensAt: 40 }, "proved", 40, false],
  [{ exposed: [80], listensAt: 0 }, expect.stringContaining("on port 80"), 125, true],
  [{ exposed: [81] }, "proved", 5, false],
  [{ exposed: [] }, "proved", 5, false],
  [{ listensAt: 0, canceledAt: 2 }, "canceled", 2, false],
])("a task with %j: %s", async (conduct, ...expected) => {
  expect(await prove(conduct)).toEqual(expected);
});
