import { expect, test } from "vitest";
import { generateSteps, runOrShrink } from "./accident-sequences.ts";

/** As `FIRST+COUNT`. */
const { SWARMKIT_TEST_SEEDS: range = "1+2" } = process.env;
const [from = 0, count = 0] = range.split("+").map(Number);
const seeds = Array.from({ length: count }, (_, index) => from + index);

test.each(seeds)("seed %i: backups survive mistakes, damage and other swarms", async (seed) => {
  const { counts } = await runOrShrink(seed, generateSteps(seed));
  // A run in which every request is refused finds nothing.
  expect(counts.verified).toBeGreaterThan(0);
});

async function run(...steps: readonly string[]) {
  return (await runOrShrink(1, ["deployer: deploy shop nightly daily=7", ...steps])).counts;
}

test("a new deployment after a mistake does not displace the backup from before it", async () => {
  const reaction = ["admin: stack rm shop", "admin: deploy shop hourly 1"];
  expect(await run("mistake shop overwrite", ...reaction, "wait 48")).toMatchObject({ undone: 1 });
});

test("a deployer's new rule leaves the earlier backups their time, after which all but the pinned expire", async () => {
  const change = ["deployer: deploy shop hourly 1", "deployer: backup run --force shop_db"];
  const { expired } = await run("wait 72", "admin: pin shop 1", ...change, "wait 96", "outlive");
  expect(expired).toBeGreaterThan(3);
});

test("a lost swarm that returns, and drills of both kinds, change nothing for production", async () => {
  const both = ["other: backup run shop_db", "wait 1", "admin: restore shop"];
  const events = ["return", "recover drill", "recover undeclared-drill"];
  const steps = ["recover loss", ...events.flatMap((event) => [event, ...both]), "end-drill"];
  expect(await run(...steps, "wait 1")).toMatchObject({ recovered: 3 });
});

test("damage that new backups inherit is reported and repaired", async () => {
  const counts = await run("wait 8", "damage truncated shop 0 shared", "wait 72", "repair shop");
  expect(counts).toMatchObject({ reported: 3, repaired: 1 });
});
