import { getCodec } from "@swarmkit/proto";
import * as backups from "@swarmkit/spec/backups";
import { findProblems, toSwarmFacts } from "@swarmkit/spec/problems";
import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { checkSize, describeErrorOutput } from "../backups/data-checks.ts";
import { putRecord } from "../records/records.ts";
import { readRules, toVisibleView } from "./read-rules.ts";

const output = "PRIVATE (a); PRIVATE: b";
const dump = { path: "/db.1.dump", bytes: 1 };
const redis = "to back up its last snapshot instead, run";

test.each([
  [`the backup command exited with status 1: ${output}`, /status 1$/],
  [`the backup command was interrupted, or the image has no sh: ${output}`, /no sh$/],
  [`the verify command was not found or cannot be run: ${output}`, /be run$/],
  [`the restore command exited with status 1: ${output} (last log lines: ${output})`, /status 1$/],
  [`the restore command exited with status 1 (last log lines: ${output}`, /status 1$/],
  [`the service does not start: task: unhealthy container: ${output}`, /container$/],
  [`Redis has not written its latest keys (${output}); ${redis}`, /keys; to back up/],
  [checkSize("db", { ...dump, bytes: 0 }, {}, output), /no output$/],
  [checkSize("db", dump, { [dump.path]: 99 }, output), /not saved; the backup command may/],
  [describeErrorOutput(dump.path, output), /error output$/],
])("only a problem's log lines quote the output, and not for a viewer: %s", (error, kept) => {
  const harness = new ComponentHarness([]);
  harness.change((tx) => {
    putRecord(tx, backups.repositoryRecords, backups.currentKey, backups.newRepository);
    const status = { ...backups.newBackupStatus, schedule: "@daily", error, warning: error };
    putRecord(tx, backups.statusRecords, "db", status);
    const verification = { ...backups.newVerification, error, requestError: error };
    putRecord(tx, backups.verificationRecords, "db", verification);
    const restore = { ...backups.newRestore, phase: "failed", isIncomplete: true, error };
    putRecord(tx, backups.restoreRecords, "db", restore);
  });
  const list = (state) =>
    findProblems(toSwarmFacts({ state, nodes: [], nowMs: 0 })).filter((it) => it.name === "db");
  expect(list(harness.view)).toHaveLength(3);
  for (const { logLines, ...problem } of list(harness.view)) {
    expect(logLines[0]).toBe(output);
    expect(problem.reasons[0].why).toMatch(kept);
    expect(JSON.stringify(problem)).not.toContain("PRIVATE");
  }
  const scope = { user: { role: "viewer" }, view: harness.view };
  const events = [getCodec("SwarmEvent").create({ kind: "backup", message: `failed: ${error}` })];
  const seen = [
    list(toVisibleView(scope)),
    toVisibleView(scope).find("resource", { by: "all" }),
    readRules.ListEvents.viewer.show({ events }),
    readRules.ListBackups.viewer.show({ backups: [{ files: [{ warning: { text: error } }] }] }),
  ];
  expect(JSON.stringify(seen)).not.toContain("PRIVATE");
});
