import { expect, test } from "vitest";
import {
  expectsClientHost,
  hostPaths,
  hostPorts,
  imageNames,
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
  [{ PublishAllPorts: true }, true],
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

test("every way to mount a host's files is found, except for files that any host has", () => {
  const volume = (Options: Record<string, string>) => ({
    Type: "volume",
    VolumeOptions: { DriverConfig: { Options } },
  });
  const Binds = ["/a:/a:ro", "data:/data", "/anonymous", "/etc/localtime:/etc/localtime:ro"];
  const Mounts = [
    { Type: "bind", Source: "/b" },
    volume({ type: "none", o: "ro,bind", device: "/c" }),
    volume({ type: "ext4", device: "/dev/sdb" }),
  ];
  expect(hostPaths({ Binds, Mounts })).toEqual(["/a", "/b", "/c"]);
});

test("a container needs its own image and the images that it mounts", () => {
  const Mounts = [
    { Type: "image", Source: "data:1" },
    { Type: "volume", Source: "logs" },
  ];
  expect(imageNames({ Image: "app", HostConfig: { Mounts } })).toEqual(["app", "data:1"]);
});
