// Each tier stays within its time budget, the gate covers every feature, and the full suite can select every swarm test.
import { expect, test } from "vitest";
import { covers, holds, selectAffectedJobs } from "../../scripts/test/affected-jobs.ts";
import { areas } from "../../scripts/test/areas.ts";
import {
  estimateRunSeconds,
  estimateSeconds,
  readDurations,
  splitIntoShards,
  toKey,
} from "../../scripts/test/durations.ts";
import { listFullJobs, listGateJobs } from "../../scripts/test/jobs.ts";
import * as groups from "../../scripts/test/test-groups.ts";
import { listFiles, readText } from "./repository.ts";

/**
 * Recorded seconds. On two cores a stage takes half of its total, or its slowest job if that is longer. That makes about
 * 11 minutes, and leaves the rest of the 15 for a slower or busy machine.
 */
const budgets = { quick: { total: 550, job: 275 }, swarm: { total: 750, job: 375 } };
/** Minutes on two cores. The full suite misses its target of 90, so its limit only keeps it from growing. */
const minutesMax = { full: 112, shard: 40, feature: 22 };
const record = "record it with SWARMKIT_TEST_RECORD=true npm run test:full -- FILE";

const durations = readDurations();
const swarmTests = groups.listSwarmTests();

function findOverruns(jobs, recorded) {
  return Object.entries(budgets).flatMap(([stage, { total, job }]) => {
    const seconds = jobs
      .filter((each) => each.stage === stage)
      .map((each) => estimateSeconds(each, recorded));
    const sum = seconds.reduce((left, right) => left + right, 0);
    return [
      ...(sum > total ? [`the ${stage} jobs take ${Math.round(sum)} s, at most ${total}`] : []),
      ...(Math.max(...seconds) > job ? [`a ${stage} job takes more than ${job} s`] : []),
    ];
  });
}

test("the gate is within its budget", () => {
  const jobs = listGateJobs();
  expect(jobs.filter(({ stage }) => !(stage in budgets))).toEqual([]);
  expect(findOverruns(jobs, durations), "move a test to the full suite").toEqual([]);
});

test("the full suite is within its budget", () => {
  const minutes = estimateRunSeconds(listFullJobs("0"), durations) / 60;
  expect(minutes, "share a lab, or move cases to a cheaper level").toBeLessThan(minutesMax.full);
});

test("each of four shards is within its budget", () => {
  for (const shard of splitIntoShards(listFullJobs("0"), 4, durations))
    expect(estimateRunSeconds(shard, durations) / 60).toBeLessThan(minutesMax.shard);
});

test.each(Object.entries(areas))("a change to %s is tested within the budget", (_, area) => {
  // A directory that several areas share is more than one feature.
  const shared = Object.values(areas).flatMap((other) => (other === area ? [] : other.sources));
  const changed = area.sources
    .filter((it) => !shared.includes(it))
    .map((it) => `${it.replace("*.ts", "")}file.ts`);
  const jobs = selectAffectedJobs(listFullJobs("0"), changed);
  expect(jobs).not.toEqual([]);
  expect(estimateRunSeconds(jobs, durations) / 60).toBeLessThan(minutesMax.feature);
});

test("a slow job, too many jobs, and a file that grew after it was measured exceed the budget", () => {
  const file = "test/gate/shop.test.ts";
  const job = { name: "x", stage: "swarm", file };
  expect(findOverruns([job, job], { x: { seconds: 375 } })).toEqual([]);
  expect(findOverruns([job], { x: { seconds: 376 } })).toHaveLength(1);
  expect(findOverruns([job, job, job], { x: { seconds: 251 } })).toHaveLength(1);
  expect(findOverruns([job], { x: { seconds: 200, lines: 100 } })).toHaveLength(1);
  const project = { name: "x", stage: "quick", project: "sim" };
  expect(findOverruns([project], { x: { seconds: 1, lines: 1_000_000 } })).toEqual([]);
  expect(findOverruns([project], { x: { seconds: 1, lines: 1 } })).toHaveLength(2);
});

test("every job has a recorded duration, and every duration a job", () => {
  const names = [...listGateJobs(), ...listFullJobs("0")].map(toKey);
  expect(Object.keys(durations).sort(), record).toEqual(names.sort());
});

test("every listed test exists, and every file of test/gate is in the gate", () => {
  expect(listFiles()).toEqual(expect.arrayContaining([...groups.slowTests, ...groups.caseTables]));
  const { gateTests, exclusiveTests } = groups;
  const listed = [...gateTests, ...exclusiveTests];
  expect(listed.filter((file) => !swarmTests.includes(file))).toEqual([]);
  expect(gateTests).toEqual(
    expect.arrayContaining(swarmTests.filter((file) => file.startsWith("test/gate/"))),
  );
});

test("every swarm test belongs to an area, and the areas name only existing paths", () => {
  const all = Object.values(areas);
  const files = listFiles();
  const tests = all.flatMap((area) => area.tests);
  const sources = all.flatMap((area) => area.sources);
  expect(swarmTests.filter((file) => !covers({ tests }, file))).toEqual([]);
  expect(
    tests.filter(
      (glob) =>
        ![...swarmTests, ...groups.slowTests].some((file) => covers({ tests: [glob] }, file)),
    ),
  ).toEqual([]);
  expect(
    sources.filter((source) => !files.some((file) => holds({ sources: [source] }, file))),
  ).toEqual([]);
});

test("every feature in the README names a swarm test of the gate", () => {
  const [, list] = /^## Features\n\n((?:- .*\n)+)/m.exec(readText("README.md"));
  const [, table] = /^\| Feature \|.*\n.*\n((?:\|.*\n)+)/m.exec(readText("test/README.md"));
  const rows = table.match(/.+/g).map((row) => row.split("|").map((cell) => cell.trim()));
  const features = list.match(/(?<=^- \[).+/gm);
  expect(
    features.map((text) => rows.find(([, start]) => text.startsWith(start))?.[1] ?? text),
  ).toEqual(rows.map(([, start]) => start));
  for (const [, feature, tests] of rows) {
    const files = tests.match(/test\/[^`]+/g) ?? [];
    expect(files, feature).not.toEqual([]);
    expect(groups.gateTests, feature).toEqual(expect.arrayContaining(files));
  }
});
