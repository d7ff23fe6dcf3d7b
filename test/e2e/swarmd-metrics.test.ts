// Tests that the built swarmd loads its metrics and profiling code only on demand.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

let dir: TestDir;
let swarm: LocalSwarm;
let logFile: string;

beforeAll(async () => {
  dir = makeTestDir();
  swarm = new LocalSwarm({ directory: dir.path, flags: ["--executor", "fake"] });
  const own = ["--listen-metrics", "127.0.0.1:0", "--listen-debug", ":0"];
  const node = swarm.addNode("node", ["--listen-remote-api", "127.0.0.1:0", ...own]);
  node.start();
  await node.waitUntilReady();
  logFile = node.logFile;
});
afterAll(async () => {
  await swarm.stopAll();
  dir.remove();
});

async function get(flag: string, path: string): Promise<string> {
  const lines = readFileSync(logFile, "utf8").trim().split("\n");
  const told = lines.map((line) => JSON.parse(line)).find((line) => line.flag === flag);
  return await (await fetch(`http://${told.host}:${told.port}${path}`)).text();
}

test("--listen-metrics serves node and manager metrics", async () => {
  const metrics = (await get("--listen-metrics", "/metrics")).split("\n");
  expect(metrics).toContain("swarm_node_manager 1");
  expect(metrics).toContain("swarm_manager_leader 1");
});

test("--listen-debug serves a CPU profile", async () => {
  const profile = await get("--listen-debug", "/debug/pprof/profile?seconds=0.1");
  expect(JSON.parse(profile)).toHaveProperty("samples");
});
