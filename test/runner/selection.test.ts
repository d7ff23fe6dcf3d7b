import { expect, test } from "vitest";
import { selectAffectedJobs } from "../../scripts/test/affected-jobs.ts";
import { readDurations, splitIntoShards } from "../../scripts/test/durations.ts";
import { describeJob, listFullJobs, listGateJobs } from "../../scripts/test/jobs.ts";
import { gateTests } from "../../scripts/test/test-groups.ts";

const plantedBugsTest = "test/sim/planted-bugs.test.ts";
const jobs = listFullJobs("5312ac13");
const selectFiles = (...changed) => [
  ...new Set(selectAffectedJobs(jobs, changed).flatMap(({ file }) => file ?? [])),
];

test("the full suite contains the gate", () => {
  expect(jobs.map(describeJob)).toEqual(expect.arrayContaining(listGateJobs().map(describeJob)));
});

test("a version of the code has 1,000 consecutive seeds of its own", () => {
  const listSeeds = (commit) =>
    listFullJobs(commit)
      .filter(({ name }) => name.startsWith("seeds"))
      .map(({ environment }) => environment.SWARMKIT_TEST_SEEDS);
  expect(listSeeds("00003e8f")).toEqual(["1000+250", "1250+250", "1500+250", "1750+250"]);
  expect(listSeeds("5312ac13")).not.toEqual(listSeeds("a776f054"));
});

test.each([1, 2, 4, 7, 500])("%i shards contain every job once", (count) => {
  const shards = splitIntoShards(jobs, count, readDurations());
  expect(shards).toHaveLength(count);
  expect(shards.flat().map(describeJob).sort()).toEqual(jobs.map(describeJob).sort());
});

test("shards have similar durations", () => {
  const some = [9, 5, 4, 3, 2, 1].map((seconds) => ({ name: String(seconds), stage: "exclusive" }));
  const durations = Object.fromEntries(some.map(({ name }) => [name, { seconds: Number(name) }]));
  const sums = splitIntoShards(some, 2, durations).map((shard) =>
    shard.reduce((sum, { name }) => sum + Number(name), 0),
  );
  expect(sums).toEqual([12, 12]);
});

test("a change selects the tests of its directory", () => {
  const network = selectFiles("packages/swarmd/src/shell/worker/network/dns/deleted.ts");
  expect(network).toContain("test/integration/name-resolution.test.ts");
  expect(network).not.toContain("test/e2e/up.test.ts");
  expect(network).not.toContain(plantedBugsTest);
  expect(selectFiles("packages/swarmctl/src/hosts/up/x.ts")).toContain("test/e2e/up.test.ts");
  expect(selectFiles("packages/swarmd/src/shell/manager/x.ts")).toContain(
    "test/e2e/managers.test.ts",
  );
  expect(selectFiles("packages/raft/src/raft-node.ts")).toContain(plantedBugsTest);
});

test("a feature's directory selects its own tests instead of its parent's", () => {
  const gateway = selectFiles("packages/swarmd/src/shell/worker/network/gateway/x.ts");
  expect(gateway).toContain("test/integration/gateway.test.ts");
  expect(gateway).not.toContain("test/integration/name-resolution.test.ts");
});

test("a change of common code selects the gate's tests", () => {
  expect(selectFiles("packages/swarmctl/src/base/errors.ts").sort()).toEqual(gateTests.toSorted());
});

test("a change of a test selects that test, and a change of a library the tests that use it", () => {
  expect(selectFiles("test/e2e/up.test.ts")).toEqual(["test/e2e/up.test.ts"]);
  expect(selectFiles("test/lib/dns/lookup.c")).toContain(
    "test/integration/name-resolution.test.ts",
  );
  expect(selectFiles("test/lib/dns/lookup.c")).not.toContain("test/gate/up.test.ts");
  expect(selectFiles("scripts/lib/hosts/network-lab.ts")).toContain("test/gate/up.test.ts");
});

test("a change of the manual selects only the tests that read the page", () => {
  expect(selectFiles("docs/how-to/https.md", "packages/spec/README.md")).toEqual([]);
  expect(selectFiles("docs/how-to/lan-dns.md")).toEqual(["test/integration/dns-for-lan.test.ts"]);
  expect(selectFiles("docs/tutorial.md")).toContain("test/gate/shop.test.ts");
});
