import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { blankMarker, copyKey, copyRecords } from "../records/volume-copies.ts";
import { stackLabel } from "../stack/labels.ts";
import { toSwarmState } from "../swarm-state.ts";
import { toData } from "./data.ts";
import { directoryRecords } from "./directories.ts";
import { listOldCopies } from "./old-copies.ts";
import { slotOfService } from "./volume-mounts.ts";

const spec = getCodec("ServiceSpec").create({
  annotations: { name: "db", labels: { [stackLabel]: "shop" } },
});

function record(kind, key, fields) {
  return getCodec("Resource").create({
    id: key,
    kind: kind.kind,
    annotations: kind.write(key, fields),
  });
}

function copy(name, hostname, fields = {}) {
  const marker = { ...blankMarker, dataId: "rows", generation: 1, state: "current", ...fields };
  const place = { name, nodeId: hostname, hostname };
  return record(copyRecords, copyKey(place), { ...marker, ...place });
}

function directory(slot, hostname, formerHostnames, stack = "shop") {
  const fields = { path: "/data", stack, isWritable: true, hostname, formerHostnames };
  return record(directoryRecords, `/data:db.${slot}`, fields);
}

function describe(resource, name, slot = 1) {
  const user = slotOfService({ id: "db", spec }, slot);
  return listOldCopies(toSwarmState({ resource }), toData(name), user).map(
    (it) => `${it.hostname}:${it.name} ${it.reason}`,
  );
}

test("a volume's old copies are those that a move or a choice has left under its name", () => {
  const records = [
    copy("data", "a", { state: "outdated" }),
    copy("data", "b", { generation: 2, replaces: "other" }),
    copy("data", "c", { dataId: "other" }),
    copy("data.replaced-1", "b"),
  ];
  expect(describe(records, "data")).toEqual(["a:data outdated", "c:data discarded"]);
});

test("a directory that one slot still writes to is outdated only for the slot that has left it", () => {
  const records = [
    directory(1, "c", ["a", "b"]),
    directory(2, "b", []),
    directory(3, "e", ["d"], "other"),
  ];
  expect(describe(records, "/data", 1)).toEqual(["a:/data outdated", "b:/data outdated"]);
  expect(describe(records, "/data", 2)).toEqual(["a:/data outdated"]);
});
