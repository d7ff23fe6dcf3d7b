import { newRestore } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { listUnrecordedSwaps } from "./restore-requests.ts";

test.each([
  [{ isIncomplete: true, savedAt: 1 }, ["data", "/srv"]],
  [{ isIncomplete: true, savedAt: 0 }, []],
  [{ isIncomplete: false, savedAt: 1 }, []],
])("a restore without recorded swaps and with %o may have replaced %j", (fields, names) => {
  const swaps = listUnrecordedSwaps({ ...newRestore, heldVolumes: ["data", "/srv"], ...fields });
  expect(swaps).toMatchObject(names.map((name) => ({ name, isCertain: false, nodeId: "" })));
});
