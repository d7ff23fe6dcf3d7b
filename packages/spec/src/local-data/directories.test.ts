import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aRecord } from "../records/testing/objects.ts";
import { toSwarmState } from "../swarm-state.ts";
import { directoryRecords, findMissingBind } from "./directories.ts";
import { listDirectoryCopies } from "./read-model/directory-locator.ts";

test.each([
  ["bind source path does not exist: /srv/db", "/srv/db"],
  ["bind source path is empty: /srv", "/srv"],
  ["bind source path does not exist: /opt", undefined],
  ["no such image", undefined],
])("the error '%s' is about the bind mount %s", (err, expected) => {
  const mounts = ["/srv", "/srv/db"].map((source) => ({ type: "BIND", source }));
  const task = getCodec("Task").create({ spec: { container: { mounts } }, status: { err } });
  expect(findMissingBind(task)?.source).toBe(expected);
});

test("a directory has one copy on each host that has written to it", () => {
  const slotOn = (slot, hostname, fields) =>
    aRecord(directoryRecords, `/srv:db.${slot}`, {
      path: "/srv",
      isWritable: true,
      hostname,
      nodeId: `id of ${hostname}`,
      ...fields,
    });
  const resource = [
    slotOn(1, "c", { formerHostnames: ["a", "b"] }),
    slotOn(2, "b"),
    slotOn(3, "d", { isWritable: false }),
  ];
  const copies = listDirectoryCopies(toSwarmState({ resource }));
  expect(copies.map(({ nodeId }) => nodeId)).toEqual(["a", "id of b", "id of c"]);
});
