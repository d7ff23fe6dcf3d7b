import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { nameVolumes } from "./local-volumes.ts";

test.each([
  ["VOLUME", "db", "volume db"],
  ["VOLUME", "db-anon.{{.Task.Slot}}.data.e2d9239e", "volume /data (anonymous)"],
  ["VOLUME", "ab".repeat(32), "volume /data (anonymous)"],
  ["BIND", "/srv/db", "/srv/db"],
])("the data of the %s mount %s is named as the user knows it", (type, source, expected) => {
  const mounts = [{ type, source, target: "/data" }];
  const task = getCodec("TaskSpec").create({ container: { mounts } });
  expect(nameVolumes({ task })).toBe(expected);
});
