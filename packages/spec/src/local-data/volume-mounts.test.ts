import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aDatabase } from "../records/testing/objects.ts";
import { isSpread, slotOfService, toVolumeMount } from "./volume-mounts.ts";

test.each([
  ["{{.Service.Name}}-{{.Task.Slot}}", 2, "db-2"],
  ["{{.Service.Name}}", 0, "db"],
  ["data-{{.Task.Slot}}", 0, undefined],
  ["data-{{.Node.Hostname}}", 1, undefined],
  ["data-{{.Task.ID}}", 1, undefined],
  ["data-{{.Unknown}}", 1, undefined],
  ["data.incoming-0123abcd", 1, undefined],
])("the volume %s of slot %i is located by the name %s", (source, slot, name) => {
  expect(toVolumeMount(source, true, slotOfService(aDatabase(), slot))?.name).toBe(name);
});

test.each([
  [{ global: {} }, false, true],
  [{ replicated: { replicas: 1 } }, false, false],
  [{ replicated: { replicas: 2 } }, false, true],
  [{ replicated: { replicas: 2 } }, true, false],
])("several tasks of %j mount one name (per slot: %s): %s", (mode, isPerSlot, expected) => {
  const mount = { name: "data", source: "data", isWritable: true, isPerSlot };
  expect(isSpread(getCodec("ServiceSpec").create(mode), mount)).toBe(expected);
});
