import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCodec } from "@swarmkit/proto";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { HealthWatch } from "./health-watch.ts";

test("a check that cannot be spawned closes its output file", async () => {
  const directory = mkdtempSync(join(tmpdir(), "health-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const outputPath = join(directory, "health");
  const watch = new HealthWatch({
    config: getCodec("HealthConfig").create({ test: ["CMD", "true", "\0"] }),
    startedAt: 0,
    beside: async (words) => ({ words, directory, environment: {} }),
    outputPath,
    clock: new ManualClock(),
  });
  await watch.check(new AbortController().signal);
  const { dev, ino } = statSync(outputPath);
  const files = readdirSync("/proc/self/fd").map((fd) =>
    statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false }),
  );
  expect(files.filter((file) => file?.dev === dev && file.ino === ino)).toEqual([]);
});
