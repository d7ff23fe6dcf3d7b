import { getCodec } from "@swarmkit/proto";
import { describe, expect, test } from "vitest";
import { newBackupStatus, statusRecords } from "../../backups/records.ts";
import { taskMarkers } from "../../labels.ts";
import { explainEmptyStart } from "../../problems/explain-data.ts";
import { toSwarmState } from "../../swarm-state.ts";
import { reviewChanges } from "../review.ts";

describe.each([
  ['{"data/1":"rows"}', 1],
  ["{", 0],
  ["null", 0],
])("a backup status with the data IDs %s", (dataIds, count) => {
  const saved = statusRecords.write("db", { ...newBackupStatus, backupId: "first", savedAt: 1 });
  const annotations = { ...saved, labels: { ...saved.labels, dataIds } };
  const resource = getCodec("Resource").create({ kind: statusRecords.kind, annotations });

  test(`causes ${count} warnings about a new service`, () => {
    const mounts = [{ type: "VOLUME", source: "data", target: "/data" }] as const;
    const spec = getCodec("ServiceSpec").create({
      annotations: { name: "db" },
      replicated: { replicas: 1 },
      task: { container: { image: "postgres", mounts } },
    });
    const state = toSwarmState({ resource: [resource] });
    const findings = reviewChanges(state, [{ createService: { spec } }], {});
    expect(findings.filter(({ code }) => code === "empty-start")).toHaveLength(count);
  });

  test(`gives ${count} reasons for a task that has created its volume`, () => {
    const labels = { [taskMarkers.volumeClaims]: '{"data":{"dataId":"task"}}' };
    const task = getCodec("Task").create({ id: "task", slot: 1, annotations: { labels } });
    expect(explainEmptyStart(task, [], statusRecords.read(resource))).toHaveLength(count);
  });
});
