import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findProcess } from "../../worker/executor/host-process.ts";
import { Keepalived } from "./keepalived.ts";

test.each(["main", "vrrp"] as const)("a stopped %s process is a failure", async (name) => {
  const directory = mkdtempSync(join(tmpdir(), "keepalived-"));
  const processes = { main: spawn("cat"), vrrp: spawn("cat") };
  onTestFinished(() => {
    for (const child of Object.values(processes)) child.kill("SIGKILL");
    rmSync(directory, { recursive: true });
  });
  const daemon = findProcess(processes.main.pid ?? 0);
  writeFileSync(join(directory, "started.json"), JSON.stringify({ daemon }));
  const keepalived = new Keepalived(directory);
  expect(keepalived.failure).toBeUndefined();
  writeFileSync(join(directory, "vrrp.pid"), `${processes.vrrp.pid}\n`);
  expect(keepalived.failure).toBeUndefined();
  processes[name].kill("SIGSTOP");
  // Node.js has no event for a child that stops.
  await expect.poll(() => keepalived.failure, { timeout: 5000 }).toContain("stopped");
});

test("a swarmd in a crash loop does not count as alive, but stays in the election", () => {
  const directory = mkdtempSync(join(tmpdir(), "keepalived-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const keepalived = new Keepalived(directory);
  keepalived.beat(3000);
  expect(readdirSync(directory).sort()).toEqual(["informed"]);
  keepalived.beat(10_000);
  expect(readdirSync(directory)).toContain("alive");
});
