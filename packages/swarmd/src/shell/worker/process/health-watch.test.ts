import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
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
  const files = readdirSync("/proc/self/fd")
    .map((fd) => `/proc/self/fd/${fd}`)
    .filter((link) => existsSync(link))
    .map((link) => readlinkSync(link));
  expect(files.filter((file) => file.startsWith(outputPath))).toEqual([]);
});
