import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { toSwarmState } from "../../swarm-state.ts";
import { directoryRecords } from "../directories.ts";
import { findOutdatedHosts } from "./old-copies.ts";

function directory(slot, hostname, formerHostnames, stack = "shop") {
  const fields = { path: "/data", stack, isWritable: true, hostname, formerHostnames };
  const id = `/data:db.${slot}`;
  const annotations = directoryRecords.write(id, fields);
  return getCodec("Resource").create({ id, kind: directoryRecords.kind, annotations });
}

test("a directory that one slot still writes to is outdated only for the slot that has left it", () => {
  const resource = [
    directory(1, "c", ["a", "b"]),
    directory(2, "b", []),
    directory(3, "e", ["d"], "other"),
  ];
  const state = toSwarmState({ resource });
  const listHosts = (own) => [
    ...findOutdatedHosts(state, "/data", "shop", directoryRecords.read(own)).keys(),
  ];
  expect(resource.slice(0, 2).map(listHosts)).toEqual([["a", "b"], ["a"]]);
});
