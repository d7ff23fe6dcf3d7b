import {
  currentKey,
  newRecovery,
  newRepository,
  recoveryRecords,
  repositoryRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { putRecord } from "../records/records.ts";
import { checkWriter, findWritersState, listHistory, takeOverRepository } from "./lineage.ts";

test("the backups of a drill under 0.4.0 are not those of its upgraded original", () => {
  const head = { service: "@swarm", lineage: "", generation: 0, rule: "", epoch: 1 };
  const own = [
    { ...head, timeMs: 2 },
    { ...head, timeMs: 5, rule: "@hourly|last=1" },
  ];
  const catalog = { complete: [...own, { ...head, timeMs: 6, epoch: 3 }] };
  expect(listHistory(new ComponentHarness([]).view, catalog)).toEqual(own);
  expect(findWritersState(catalog, Infinity)).toBe(own[1]);
});

test("a swarm that 0.4.0 has recovered yields to its original until it takes over", () => {
  const harness = new ComponentHarness([]);
  harness.change((tx) => {
    putRecord(tx, recoveryRecords, currentKey, newRecovery);
    putRecord(tx, repositoryRecords, currentKey, { ...newRepository, epoch: 3 });
  });
  const head = { service: "@swarm", lineage: "", generation: 0, rule: "" };
  const history = [
    { ...head, epoch: 1, timeMs: 2 },
    { ...head, epoch: 3, timeMs: 4 },
  ];
  const catalog = { complete: [...history, { ...head, epoch: 1, timeMs: 5 }] };
  expect(checkWriter(harness.view, { complete: history })).toBeUndefined();
  expect(checkWriter(harness.view, catalog)).toMatchObject({ ok: false });
  expect(listHistory(harness.view, catalog)).toEqual(history);
  harness.change((tx) => takeOverRepository(tx, catalog, "own"));
  expect(checkWriter(harness.view, catalog)).toBeUndefined();
  expect(listHistory(harness.view, catalog)).toEqual(history);
});
