// Tests two machines with the same manager identity, because one has a copy of the other's state directory.
import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { startManagers } from "../lib/swarm/own-world.ts";

test("a clone of a manager stops, and the other managers log a warning", async () => {
  const world = await startManagers(3);
  const { local } = world;
  const [leader, follower, original] = await world.order();
  if (follower === undefined || original === undefined) throw new Error("there are three");
  await original.stop();
  const copy = local.addNode("copy", ["--listen-remote-api", "127.0.0.1:0"]);
  cpSync(original.stateDirectory, copy.stateDirectory, { recursive: true });
  await world.restart(original);
  await local.waitUntilReachable(3, leader);
  copy.start();

  await copy.waitFor("step back", () =>
    copy.logOfThisRun().includes("this manager is stopping") ? true : undefined,
  );
  const warnings = [leader, follower].map((node) => node.logOfThisRun());
  expect(warnings.join("\n")).toContain("two hosts have the same manager identity");
  expect(warnings.join("\n")).toContain(`"address":"${original.address}"`);
  expect(original.logOfThisRun()).not.toContain("two hosts have the same manager identity");

  // The vote of the original counts, and no other.
  await leader.stop("SIGKILL");
  await world.write(original, "with-two");
  await original.stop("SIGKILL");
  const { status } = await local.ctlOn(follower, "--timeout", "3s", "service", "ls");
  expect(status).not.toBe(0);
});
