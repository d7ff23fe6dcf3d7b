import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import { type ManagedPlugin, PluginFinder } from "./plugin-finder.ts";
import { MockPlugin } from "./testing/mock-plugin.ts";

let directory: ReturnType<typeof makeTempDir>;
let clock: ManualClock;
let plugins: MockPlugin[];
/** What the engine manages; undefined when there is none. */
let managed: readonly ManagedPlugin[] | undefined;
let finder: PluginFinder;

beforeEach(() => {
  directory = makeTempDir();
  clock = new ManualClock();
  plugins = [];
  managed = [];
  finder = new PluginFinder({
    clock,
    directory: directory.path,
    specDirectories: [join(directory.path, "etc"), join(directory.path, "usr")],
    managed: async () => managed ?? Promise.reject(new Error("no engine")),
  });
});
afterEach(() => {
  for (const plugin of plugins) plugin.close();
  directory.remove();
});

function aManaged(
  init: Partial<ManagedPlugin> & { readonly types?: readonly string[] },
): ManagedPlugin {
  const { types: Types = ["docker.secretprovider/1.0"], ...more } = init;
  const Interface = { Types, Socket: "plugin.sock" };
  return { Id: "id1", Name: "vault:latest", Enabled: true, Config: { Interface }, ...more };
}

async function listen(name: string, ...abilities: readonly string[]): Promise<MockPlugin> {
  const plugin = await MockPlugin.listen(join(directory.path, name), () => ({
    Implements: abilities,
  }));
  plugins.push(plugin);
  return plugin;
}

async function find(name: string): Promise<string> {
  const found = await finder.find(name, "secretprovider");
  return found.ok
    ? (found.value.address.socketPath ?? "").replace(directory.path, "DIR")
    : found.message;
}

test("a plugin that the engine manages has its socket in a directory of its own", async () => {
  managed = [aManaged({}), aManaged({ Id: "id2", Name: "me/other:2" })];
  expect(await find("vault")).toBe("DIR/id1/plugin.sock");
  expect(await find("me/other:2")).toBe("DIR/id2/plugin.sock");
  expect(await find("me/other")).toBe('plugin "me/other" not found: install it on every manager');
});

test("a plugin that is disabled or lacks the capability is rejected", async () => {
  managed = [
    aManaged({ Name: "off:latest", Enabled: false }),
    aManaged({ Name: "disks:latest", types: ["docker.volumedriver/1.0"] }),
  ];
  expect(await find("off")).toBe(
    'plugin "off" is disabled: enable it with `docker plugin enable off`',
  );
  expect(await find("disks")).toBe('plugin "disks" does not implement secretprovider');
});

test("a socket in the plugin directory is asked for its capabilities, with or without an engine", async () => {
  const vault = await listen("vault.sock", "VolumeDriver", "secretprovider");
  await listen("nested/nested.sock", "secretprovider");
  await listen("disks.sock", "VolumeDriver");
  expect(await find("vault")).toBe("DIR/vault.sock");
  managed = undefined;
  expect(await find("nested")).toBe("DIR/nested/nested.sock");
  expect(await find("disks")).toBe('plugin "disks" does not implement secretprovider');
  expect(vault.calls).toEqual([
    {
      path: "/Plugin.Activate",
      accept: "application/vnd.docker.plugins.v1.2+json",
      request: undefined,
    },
  ]);
});

test("a spec file can give a plugin's address, in the engine's locations and formats", async () => {
  await listen("elsewhere/a b.sock", "secretprovider");
  const socket = `unix://${directory.path}/elsewhere/a b.sock`;
  mkdirSync(join(directory.path, "etc"));
  mkdirSync(join(directory.path, "usr/nested"), { recursive: true });
  writeFileSync(join(directory.path, "etc/plain.spec"), `${socket}\n`);
  writeFileSync(join(directory.path, "usr/nested/nested.json"), JSON.stringify({ Addr: socket }));
  writeFileSync(join(directory.path, "etc/odd.json"), "{}");
  expect(await find("plain")).toBe("DIR/elsewhere/a b.sock");
  expect(await find("nested")).toBe("DIR/elsewhere/a b.sock");
  expect(await find("odd")).toMatch(/invalid plugin spec file .*odd\.json: /);
});

test("a plugin name cannot escape the directory", async () => {
  await listen("vault.sock", "secretprovider");
  const name = `../${directory.path.split("/").at(-1)}/vault`;
  expect(await find(name)).toContain("not found");
});

test("a lookup is cached for ten seconds", async () => {
  managed = [aManaged({})];
  await find("vault");
  managed = [aManaged({ Id: "id2" })];
  clock.advance(9999);
  expect(await find("vault")).toBe("DIR/id1/plugin.sock");
  clock.advance(1);
  expect(await find("vault")).toBe("DIR/id2/plugin.sock");
});
