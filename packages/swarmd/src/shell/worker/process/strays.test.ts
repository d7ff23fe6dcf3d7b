import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { killStrays, taskVariable } from "./strays.ts";

test("a task's stray processes are found by their environment", async () => {
  const directory = `/tasks/${process.pid}`;
  const [stray, other] = [directory, `${directory}0`].map((path) => {
    const env = { ...process.env, [taskVariable]: path };
    return spawn("sleep", ["1000"], { env, detached: true, stdio: "ignore" });
  });
  if (stray === undefined || other === undefined) throw new Error("nothing was started");
  await Promise.all([once(stray, "spawn"), once(other, "spawn")]);
  const ended = once(stray, "exit");
  expect(killStrays(directory)).toBe(false);
  expect(await ended).toEqual([null, "SIGKILL"]);
  expect(killStrays(directory)).toBe(true);
  expect(other.signalCode).toBeNull();
  other.kill();
});
