// Tests that real managers agree on the event history, whatever happens to them.
import { spawn } from "node:child_process";
import { globSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { type LocalNode, toNodeCommand } from "../../scripts/lib/swarm/local-swarm.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

test("the history survives compaction, a leader change and a crash of all managers", async () => {
  const world = await startManagers(3);
  const { local, swarm } = world;
  const [leader, second, lagging] = await world.order();
  if (second === undefined || lagging === undefined) throw new Error("there are no followers");
  const command = ["events", "--since", "1h", "--kind", "service", "--format", "json"];
  const read = (node: LocalNode, ...flags: readonly string[]) =>
    local.ctlOn(node, ...command, "--until", "0s", ...flags);
  const expectHistory = (node: LocalNode, stdout: string) =>
    expect.poll(() => read(node), { timeout: 20_000 }).toMatchObject({ stdout, stderr: "" });

  const { environment, words } = toNodeCommand(lagging, command);
  const stream = spawn(process.execPath, words, { env: environment });
  onTestFinished(() => void stream.kill("SIGKILL"));
  let streamed = "";
  stream.stdout.on("data", (data) => {
    streamed += data;
  });
  await swarm.until("the first event", async () => streamed || undefined);

  await world.takeSnapshotsOften(leader);
  await world.kill(lagging);
  await world.write(leader, "removed");
  await local.mustCtlOn(leader, "service", "rm", "removed");
  // One write at a time, so that each has its own log entry.
  for (let count = 0; count < 120; count += 1) await world.write(leader, `missed-${count}`);
  await swarm.until(
    "a snapshot",
    async () => globSync("raft/*/*.snap", { cwd: leader.stateDirectory })[0],
  );
  await local.mustCtlOn(leader, "service", "rm", "missed-0");
  const { stdout: history } = await read(leader);
  expect(history.match(/"action":"create"/g)).toHaveLength(122);
  expect(history.match(/"action":"(?:create|remove)".*"author":"root"/g)).toHaveLength(124);

  await world.restart(lagging);
  await expectHistory(lagging, history);
  await expect
    .poll(() => world.managers.map((node) => node.logOfThisRun()).join(), { timeout: 20_000 })
    .toContain("sent a snapshot");
  const joined = await local.startManager();
  await local.waitUntilReachable(4, leader);
  await expectHistory(joined, history);

  await world.kill(leader, second, lagging, joined);
  // This manager has no quorum.
  joined.start();
  await expect
    .poll(async () => (await read(joined, "--service", "removed")).stdout, { timeout: 30_000 })
    .toMatch(/"create".*"remove"/s);
  await world.restart(second, lagging);
  await world.write(joined, "last", 30_000);
  const { stdout: continued } = await read(await local.waitForLeader(joined));
  expect(continued.slice(0, history.length)).toBe(history);
  expect(continued.slice(history.length)).toContain('"name":"last"');
  await expect.poll(() => streamed, { timeout: 20_000 }).toBe(continued);
});
