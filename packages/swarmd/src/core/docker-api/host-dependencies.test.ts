import { expect, test } from "vitest";
import {
  expectsClientHost,
  hostPorts,
  sharedContainers,
  volumeNames,
} from "./host-dependencies.ts";

test("volumes on a file server or behind a plugin do not tie a container to a node", () => {
  const volume = (Source: string, DriverConfig = {}) => ({
    Type: "volume",
    Source,
    VolumeOptions: { DriverConfig },
  });
  const Mounts = [
    volume("local"),
    volume(""),
    volume("nfs", { Options: { type: "nfs", o: "addr=10.0.0.1", device: ":/data" } }),
    volume("smb", { Options: { type: "cifs", device: "//server/share" } }),
    volume("plugin", { Name: "rclone" }),
    volume("disk", { Options: { type: "none", o: "bind", device: "/srv" } }),
  ];
  const Binds = ["data:/data:ro", "/srv:/srv", "/anonymous"];
  expect(volumeNames({ Binds, Mounts })).toEqual(["data", "local", "disk"]);
});

test("a fixed host port counts once, and a random one not at all", () => {
  const PortBindings = {
    "80/tcp": [
      { HostIp: "0.0.0.0", HostPort: "8080" },
      { HostIp: "::", HostPort: "8080" },
    ],
    "53/udp": [{ HostPort: "53" }, { HostPort: "" }, { HostPort: "0" }],
  };
  expect(hostPorts({ PortBindings })).toEqual(["8080/tcp", "53/udp"]);
});

test.each([
  [{ Binds: ["/srv:/srv"] }, true],
  [{ PortBindings: { "80/tcp": [{ HostPort: "0" }] } }, true],
  [{ PortBindings: { "80/tcp": [{ HostIp: "127.0.0.1", HostPort: "80" }] } }, true],
  [{ PortBindings: { "80/tcp": [{ HostPort: "80" }] }, Binds: ["data:/data"] }, false],
])("%j expects the client's host: %s", (host, expected) => {
  expect(expectsClientHost(host)).toBe(expected);
});

test("every reference to another container is found", () => {
  const host = {
    NetworkMode: "container:a",
    PidMode: "host",
    VolumesFrom: ["b:ro"],
    Links: ["/c:db"],
  };
  expect(sharedContainers(host)).toEqual(["a", "b", "c"]);
});
