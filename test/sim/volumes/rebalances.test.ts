// A rebalance moves the replicas that leave no data behind, on nodes that run the real volume code.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const share = "/mnt/share/up";
const hostsOf = (world: AnonymousWorld) => world.list().map(({ host }) => host);

/** Starts three replicas on h1, and then makes the other hosts available. */
async function crowd(volumes: readonly string[], roles: string, more = {}) {
  const world = new AnonymousWorld();
  world.hosts[0].node.write(share, { photo: "1" });
  await world.ctl("cluster update --defaults safe", "node pause h2", "node pause h3");
  const labels = { ...(roles && { "swarmkit.ts.mounts": roles }), ...more };
  await world.deploy({ web: { image: "box", volumes, deploy: { replicas: 3, labels } } });
  world.write("row");
  await world.ctl("node activate h2", "node activate h3");
  expect(hostsOf(world)).toEqual(["h1", "h1", "h1"]);
  return world;
}

test.each([
  [[`${share}:/a`], "/a=shared"],
  [[`${share}:/a`, "data:/b"], "/a=shared,/b=scratch"],
  [["data:/a"], "/a=scratch"],
  [["/srv/cache:/a"], "/a=scratch"],
  [["/tmp/cache:/a"], ""],
])("replicas with %j and the marks '%s' are spread", async (volumes, roles) => {
  const world = await crowd(volumes, roles);
  const files = world.read();
  expect(await world.ctl("service rebalance shop_web --dry-run")).toContain("2 to move");
  expect(await world.ctl("service rebalance -q shop_web")).toBe("shop_web: moved 2 tasks\n");
  expect(hostsOf(world).sort()).toEqual(["h1", "h2", "h3"]);
  if (roles.includes("shared")) expect(world.read()).toEqual(files);
  expect(await world.ctl("service rebalance -q --all")).toBe("shop_web: already balanced\n");
  await world.ctl("service update --force shop_web");
  expect(hostsOf(world).sort()).toEqual(["h1", "h2", "h3"]);
});

test.each([
  [["/srv/files:/a"], "/a=shared", {}],
  [[`${share}:/a`, "data:/b"], "/a=shared,/b=shared", {}],
  [[`${share}:/a`, "/b"], "/a=shared", {}],
  [[`${share}:/a`], "/a=shared", { "swarmkit.ts.sticky-volumes": "true" }],
])("replicas with %j, the marks '%s' and %j stay", async (volumes, roles, labels) => {
  const world = await crowd(volumes, roles, labels);
  const ids = world.taskIds;
  expect(await world.ctl("service rebalance -q --all")).toContain("shop_web: skipped");
  expect(world.taskIds).toEqual(ids);
});

test("no replica moves to a node that lacks the share", async () => {
  const world = await crowd([`${share}:/a`], "/a=shared");
  const files = world.read();
  world.hosts[2].node.unmount("/mnt/share");
  const { exitCode, stderr } = await world.run({ line: "service rebalance -q shop_web" });
  expect([exitCode, stderr]).toEqual([7, expect.stringContaining(share)]);
  await world.wait(10_000);
  expect([hostsOf(world).sort(), world.read()]).toEqual([["h1", "h1", "h2"], files]);
});

test("an automatic rebalance spreads replicas on a share", async () => {
  const world = await crowd([`${share}:/a`], "/a=shared", { "swarmkit.ts.auto-rebalance": "true" });
  await world.wait(7 * 60_000);
  expect(hostsOf(world).sort()).toEqual(["h1", "h2", "h3"]);
});
