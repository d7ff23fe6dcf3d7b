import { expect, test } from "vitest";
import { listWrittenData } from "./writers.ts";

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
