import { expect, test } from "vitest";
import { aDatabase } from "../records/testing/objects.ts";
import { slotOfService, toVolumeMount } from "./volume-mounts.ts";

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
