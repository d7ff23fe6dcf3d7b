import { expect, test } from "vitest";
import type { ManagedPlugin } from "../plugin-finder.ts";
import { isStoragePlugin, toStoragePlugin } from "./managed-plugins.ts";

const aPlugin = (
  types: readonly string[],
  PropagatedMount = "",
  Enabled = true,
): ManagedPlugin => ({
  Id: "abc",
  Name: "disks:latest",
  Enabled,
  Config: { Interface: { Types: types, Socket: "csi.sock" }, PropagatedMount },
});

const both = ["docker.csicontroller/1.0", "docker.csinode/1.0"];

test("enabled plugins with one of SwarmKit's two capabilities are storage plugins", () => {
  const plugins = [aPlugin(both), aPlugin(["docker.volumedriver/1.0"]), aPlugin(both, "", false)];
  expect(plugins.map(isStoragePlugin)).toEqual([true, false, false]);
});

const home = "/var/lib/docker/plugins/abc";

test("volume paths are mapped to where the plugin's mounts appear on the host", () => {
  expect(toStoragePlugin(aPlugin(both, "/data/published"), "/var/lib/docker")).toEqual({
    name: "disks:latest",
    roles: ["controller", "node"],
    socketPath: "/run/docker/plugins/abc/csi.sock",
    staging: { ofPlugin: "/data/staged", ofHost: `${home}/rootfs/data/staged` },
    publishing: { ofPlugin: "/data/published", ofHost: `${home}/propagated-mount` },
  });
  const unshared = toStoragePlugin(aPlugin(["docker.csinode/1.0"]), "/var/lib/docker");
  expect(unshared).toMatchObject({
    roles: ["node"],
    publishing: { ofHost: `${home}/rootfs/data/published` },
  });
});
