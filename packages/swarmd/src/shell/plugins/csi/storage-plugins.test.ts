import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { VolumeJob } from "../../../core/csi/volume-jobs.ts";
import type { VolumeCall } from "../../../core/csi/volume-manager.ts";
import { aVolume } from "../../../testing/builders.ts";
import { FakeStoragePlugin } from "../../../testing/fake-storage-plugin.ts";
import { silentLogger } from "../../base/log.ts";
import { callController } from "./controller-plugins.ts";
import { NodePlugins } from "./node-plugins.ts";
import { type CallName, toPath } from "./plugin-calls.ts";
import type { StoragePlugin } from "./storage-plugin.ts";
import { StoragePlugins } from "./storage-plugins.ts";

let home = "";
let plugin: FakeStoragePlugin;
let plugins: StoragePlugins;

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), "storage-"));
  const socketDir = join(home, "csi");
  mkdirSync(socketDir);
  const socketPath = join(socketDir, "disks.sock");
  plugin = await FakeStoragePlugin.start({ dir: join(home, "disks"), socketPath, nodeId: "n1" });
  const volumeDir = join(home, "volumes");
  const ofEngine = () => Promise.reject(new Error("no engine"));
  plugins = new StoragePlugins({ socketDir, volumeDir, ofEngine, log: silentLogger });
});

afterEach(() => {
  plugin.stop();
  rmSync(home, { recursive: true, force: true });
});

const { signal } = new AbortController();
const secrets = new Map([["password", Buffer.from("geheim")]]);

const callFor = (job: Partial<VolumeJob>, more: Partial<VolumeCall> = {}): VolumeCall => ({
  job: { kind: "create", nodeId: "", ...job },
  volume: aVolume({
    volumeInfo: { volumeId: "disk-data" },
    spec: {
      driver: { name: "disks", options: { speed: "high" } },
      capacityRange: { requiredBytes: 1000 },
    },
  }),
  pluginNodeId: "n1",
  secrets,
  ...more,
});

test("calls use the method paths of the CSI specification", () => {
  const names: readonly CallName[] = [
    ...(["Probe", "GetPluginCapabilities", "ControllerGetCapabilities"] as const),
    ...(["CreateVolume", "ControllerPublishVolume", "NodeGetInfo", "NodeStageVolume"] as const),
  ];
  expect(names.map(toPath)).toEqual([
    "/csi.v1.Identity/Probe",
    "/csi.v1.Identity/GetPluginCapabilities",
    "/csi.v1.Controller/ControllerGetCapabilities",
    "/csi.v1.Controller/CreateVolume",
    "/csi.v1.Controller/ControllerPublishVolume",
    "/csi.v1.Node/NodeGetInfo",
    "/csi.v1.Node/NodeStageVolume",
  ]);
});

describe("a manager", () => {
  test("creates, publishes, unpublishes and deletes a volume", async () => {
    expect(await callController(callFor({}), plugins, signal)).toEqual({
      ok: true,
      volumeInfo: {
        capacityBytes: 1000,
        volumeContext: { speed: "high" },
        volumeId: "disk-data",
        accessibleTopology: [],
      },
    });
    expect(plugin.secrets).toEqual({ password: "geheim" });
    const publishContext = { device: "disk-data on n1" };
    const on = { nodeId: "node-1" };
    expect(await callController(callFor({ kind: "publish", ...on }), plugins, signal)).toEqual({
      ok: true,
      publishContext,
    });
    await callController(callFor({ kind: "unpublish", ...on }), plugins, signal);
    await callController(callFor({ kind: "delete" }), plugins, signal);
    expect(plugin.asked).toEqual([
      "CreateVolume disk-data",
      "ControllerPublishVolume disk-data",
      "ControllerUnpublishVolume disk-data",
      "DeleteVolume disk-data",
    ]);
  });

  test("that loses leadership cancels its pending calls", async () => {
    const ended = new AbortController();
    const { promise: asked, resolve: come } = Promise.withResolvers<void>();
    plugin.held = { name: "CreateVolume", come };
    const call = callController(callFor({}), plugins, ended.signal);
    await asked;
    ended.abort();
    await expect(call).rejects.toThrow("CreateVolume: Cancelled on client");
  });

  test("masks the secrets that a plugin quotes", async () => {
    plugin.failures.set("CreateVolume", "mount -o password=geheim failed");
    await expect(callController(callFor({}), plugins, signal)).rejects.toThrow(
      "CreateVolume: mount -o password=*** failed",
    );
  });

  test("gets the reason for a failed call", async () => {
    plugin.failures.set("ControllerPublishVolume", "no such disk");
    const publish = callFor({ kind: "publish", nodeId: "node-1" });
    await expect(callController(publish, plugins, signal)).rejects.toThrow(
      "ControllerPublishVolume: no such disk",
    );
    const unknownNode = { ...publish, pluginNodeId: undefined };
    await expect(callController(unknownNode, plugins, signal)).rejects.toThrow(
      "the node does not report this plugin: start the plugin on that node",
    );
    const volume = aVolume({ spec: { driver: { name: "tapes" } } });
    await expect(callController({ ...publish, volume }, plugins, signal)).rejects.toThrow(
      `plugin not found on this host: start it and have it listen on ${join(home, "csi/tapes.sock")}`,
    );
  });
});

describe("a node", () => {
  const volume = getCodec("VolumeAssignment").create({
    id: "v1",
    volumeId: "disk-data",
    driver: { name: "disks" },
    publishContext: { device: "disk-data on n1" },
    accessMode: { mount: { fsType: "ext4" } },
  });

  test("reports its plugins, and omits unresponsive ones", async () => {
    writeFileSync(join(home, "csi", "broken.sock"), "");
    expect(await new NodePlugins(plugins, silentLogger).describe()).toMatchObject([
      { pluginName: "disks", nodeId: "n1", accessibleTopology: { segments: { host: "n1" } } },
    ]);
  });

  test("mounts a volume in steps, and unmounts it in reverse order", async () => {
    const node = new NodePlugins(plugins, silentLogger);
    const path = join(home, "volumes/published/v1");
    mkdirSync(join(home, "disks/disk-data"), { recursive: true });
    for (const _ of ["once", "after a restart"]) {
      expect(await node.perform({ call: "publish", volume, secrets })).toEqual({ ok: true, path });
    }
    expect(existsSync(path)).toBe(true);
    plugin.asked.length = 0;
    expect(await node.perform({ call: "unpublish", volume, secrets })).toEqual({ ok: true });
    expect(plugin.asked).toEqual(["NodeUnpublishVolume disk-data", "NodeUnstageVolume disk-data"]);
    expect([existsSync(path), existsSync(join(home, "volumes/staged/v1"))]).toEqual([false, false]);
  });

  test("reports which plugin failed, and why", async () => {
    plugin.failures.set("NodeStageVolume", "wrong password");
    const node = new NodePlugins(plugins, silentLogger);
    expect(await node.perform({ call: "publish", volume, secrets })).toEqual({
      ok: false,
      message: "plugin disks: NodeStageVolume: wrong password",
    });
  });
});

test("engine plugins are found by capability too, after those in the plugin directory", async () => {
  const ofEngine = (name: string, role: "controller" | "node"): StoragePlugin => ({
    name,
    roles: [role],
    socketPath: "/engine",
    staging: { ofPlugin: "/s", ofHost: "/host/s" },
    publishing: { ofPlugin: "/p", ofHost: "/host/p" },
  });
  const managed = [
    ofEngine("disks", "node"),
    ofEngine("nfs:latest", "node"),
    ofEngine("x", "controller"),
  ];
  const both = new StoragePlugins({
    socketDir: join(home, "csi"),
    volumeDir: home,
    ofEngine: async () => managed,
    log: silentLogger,
  });
  const found = await both.list("node");
  expect(found.map(({ name }) => name)).toEqual(["disks", "nfs:latest"]);
  expect(found[0]?.socketPath).toBe(join(home, "csi", "disks.sock"));
  expect((await both.get("nfs", "node")).name).toBe("nfs:latest");
});
