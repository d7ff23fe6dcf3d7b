import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { joinMembers, mainRole } from "../../pods/members.ts";
import { listSharedWrites, listWrittenData } from "./writers.ts";

test("a container's data is in its writable volumes and host paths, apart from the system's", () => {
  const Mounts = [
    { RW: true, Destination: "/data", Name: "data", Source: "/var/lib/docker/volumes/data/_data" },
    { RW: true, Destination: "/files", Source: "/srv/files" },
    { RW: false, Destination: "/site", Name: "site" },
    { RW: true, Destination: "/tmp" },
    { RW: true, Destination: "/host", Source: "/proc" },
  ];
  expect(Object.fromEntries(listWrittenData({ Mounts }))).toEqual({
    "/data": "data",
    "/files": "/srv/files",
  });
});

const volume = { type: "VOLUME", source: "data", target: "/data" };
const bind = { type: "BIND", source: "/srv/logs", target: "/logs" };

function aPod(name, kind, mount) {
  const toTask = (container) => getCodec("TaskSpec").create({ container });
  const task = joinMembers([
    { ...mainRole, name, spec: toTask({ image: name }) },
    { ...mainRole, name: "helper", kind, spec: toTask({ image: "helper", mounts: [mount] }) },
  ]);
  return getCodec("ServiceSpec").create({ annotations: { name }, task });
}

test.each([
  ["sidecars on one volume", "SIDECAR", volume, volume, true],
  [
    "sidecars on different subpaths",
    "SIDECAR",
    volume,
    { ...volume, volumeOptions: { subpath: "a" } },
    false,
  ],
  ["sidecars on one host path", "SIDECAR", bind, bind, false],
  ["pre_start steps on one volume", "PRE_START", volume, volume, false],
])("whether two %s that run the same program are rivals", (_, kind, own, other, areRivals) => {
  const writes = listSharedWrites(aPod("web", kind, own), aPod("api", kind, other));
  expect(writes).toMatchObject([{ areRivals }]);
});
