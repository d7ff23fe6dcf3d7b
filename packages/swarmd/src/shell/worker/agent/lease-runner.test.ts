import { expect, onTestFinished, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { Controller, TaskFence } from "../executor/port.ts";
import { LeaseRunner } from "./lease-runner.ts";

test("a task whose first grant cannot be enforced fails with the cause", async ({ signal }) => {
  const task = aTask({ id: "task" });
  const succeed = async (): Promise<void> => undefined;
  const source = {
    renew: async () => [{ taskId: task.id, durationMs: 60_000 }],
    disconnect: () => undefined,
  };
  const runner = new LeaseRunner({ source, clock: systemClock, log: silentLogger });
  onTestFinished(() => runner.close());
  const fence: TaskFence = {
    until: undefined,
    hasFenced: false,
    prepare: succeed,
    revoke: succeed,
    extend: () => {
      throw new Error("no space left");
    },
  };
  const controller = { terminate: succeed } as unknown as Controller;
  const started = runner.run(
    { task, call: "start", controller, perform: async () => undefined },
    fence,
    signal,
  );
  await expect(started).rejects.toThrow(/^cannot enforce --stop-after: no space left$/);
});
