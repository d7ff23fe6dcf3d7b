import type { Resource } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { testNowMs } from "../testing/builders.ts";
import { EmulatedTerminal } from "../testing/emulated-terminal.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";
import { aRestore, aStatus, smallBackups } from "../testing/small-backups.ts";

/** Returns the live lines of a command for which the swarm has the record until the timeout. */
async function watch(line: string, record: Resource): Promise<string> {
  const terminal = new EmulatedTerminal();
  const options = { handlers: smallBackups(record), world: terminal.toWorld() };
  await runSwarmctl(`${line} --timeout 1500ms`, options);
  return terminal.frames.at(-1) ?? "";
}

const running = { served: 0, isRunning: true };

test.each([
  [{ readBytes: 13e6, readSource: "uploads" }, "(uploads: 25%, 12 MiB of about 50 MiB, 1s)"],
  [{ readBytes: 13e6, bytes: 0 }, "(12 MiB, 1s)"],
  [{ readBytes: 13e6, isRunning: false }, "(1s)"],
  [{}, "(1s)"],
])("a backup with %o shows %s", async (parts, details) => {
  const frame = await watch("backup run web", aStatus("web", { ...running, ...parts }));
  expect(frame).toBe(`Backing up web ${details}\n`);
});

test.each([
  [{}, "(25%, 12 MiB of 50 MiB, 1s)"],
  [{ savedAt: testNowMs - 86_400_000 }, "(12 MiB, 1s)"],
])("a restore with %o shows %s", async (parts, details) => {
  const restore = aRestore("web", { phase: "loading", loadedBytes: 13e6, ...parts });
  expect(await watch("backup restore web", restore)).toBe(`web: loading the backup ${details}\n`);
});
