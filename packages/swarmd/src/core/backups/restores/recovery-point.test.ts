import { expect, test } from "vitest";
import { aService } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { chooseRecoveryPoint, describeUnused } from "./recovery-point.ts";

const aBackup = (id, timeMs, parts = {}) => ({
  id,
  timeMs,
  service: "@swarm",
  lineage: "",
  generation: 0,
  rule: "",
  epoch: 0,
  ...parts,
});
const complete = [aBackup("s1", 10), aBackup("s2", 20), aBackup("w1", 30, { service: "web" })];
const choose = (wanted, time, backups = complete) =>
  chooseRecoveryPoint({ complete: backups }, { SWARM_ID: "x", SWARM_RESTORE_AT: wanted }, time);

test.each([
  ["", NaN, { value: { backup: { id: "s2" }, until: 30 } }],
  ["s1", NaN, { value: { backup: { id: "s1" }, until: 10 } }],
  ["a time", 19, { value: { backup: { id: "s1" }, until: 19 } }],
  ["a time", 9, { message: expect.stringContaining("the oldest backup of the swarm is s1") }],
  ["w1", NaN, { message: expect.stringContaining("w1 is neither a backup of the swarm nor") }],
])("the recovery point for '%s' (%d)", (wanted, time, outcome) => {
  expect(choose(wanted, time)).toMatchObject(outcome);
});

test("a repository without a backup of the swarm has no recovery point", () => {
  expect(choose("", NaN, complete.slice(2)).message).toContain("no backup of swarm x");
});

const ofRival = aBackup("r1", 40, { lineage: "rival", generation: 1 });
const ofRemoved = aBackup("d1", 40, { service: "db" });

test.each([
  ["", [], []],
  ["", [ofRemoved], ["db has backups but no service"]],
  ["s2", [ofRival], ["later backups of web"]],
  ["", [ofRival], ["another copy's backup, such as s2"]],
])("a recovery at '%s' names the backups that it does not use (%#)", (wanted, more, notes) => {
  const harness = new ComponentHarness([]);
  harness.create("service", aService());
  const point = choose(wanted, NaN, [...complete, ...more]).value;
  expect(describeUnused(harness.view, point)).toEqual(
    notes.map((it) => expect.stringContaining(it)),
  );
});
