import { expect, test } from "vitest";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { MoveCopy } from "../../../packages/swarmd/src/shell/manager/local-data/move-copy.ts";
import { Hosts } from "../stacks/directory-hosts.ts";

/** Service `db` has written to its volume on node-1. */
async function start() {
  const hosts = new Hosts();
  const mounts = "--volume data:/data --mount type=volume,target=/cache --sticky-volumes";
  await hosts.ctl(`service create --name db --constraint node.id==node-1 ${mounts} db`);
  const [source, target] = [hosts.node("node-1"), hosts.node("node-2")];
  source.write("data", { rows: "1" });
  await hosts.wait(2000);
  const toEnd = (id) => ({ nodeId: id, hostname: id, volumes: ["data"], keepsMarkers: true });
  const callNode = (id, call, signal) => hosts.node(id).call(call, signal);
  const options = { callNode, managers: () => [], log: silentLogger };
  const move = new MoveCopy(options, { source: toEnd("node-1"), target: toEnd("node-2") });
  return { hosts, move, source, target };
}

test("a prune spares the volumes that are used or kept", async () => {
  const { hosts, source } = await start();
  source.write("unused", { file: "" });
  source.runContainer("compose", "used");
  expect(source.listVolumes()).toContainEqual(expect.stringMatching(/^swarmkit\.\w{25}\.\w{25}\./));
  expect([...source.prune().keys()]).toEqual(["unused"]);
  await hosts.ctl("service rm db");
  await hosts.wait(10_000);
  source.prune();
  expect(source.listVolumes()).toEqual(["data", "used"]);
});

test("a move hands the data over only once its writer has stopped", async () => {
  const { hosts, move, source, target } = await start();
  await move.copy();
  await expect(move.sync(hosts.view, "move")).rejects.toThrow("in use by container db.1");
  source.write("data", { rows: "2" });
  await hosts.ctl("service scale db=0");
  await move.sync(hosts.view, "move");
  expect(target.read("data")).toEqual({ rows: "2" });
  expect([source, target].map((it) => it.markerOf("data")?.state)).toEqual([
    "outdated",
    "incoming",
  ]);
});

test.each([
  ["a full disk", (node) => Object.assign(node.disk, { isFull: true }), "no space left"],
  ["a crash", (node) => node.crashAfter(2), "not connected"],
  ["a standalone container", (node) => node.runContainer("compose", "data"), "in use"],
])("%s on the target fails a move, which leaves no staging volume", async (_, disturb, why) => {
  const { hosts, move, target } = await start();
  disturb(target);
  await expect(move.copy()).rejects.toThrow(why);
  await hosts.wait(1000);
  expect(target.listVolumes().filter((name) => name !== "data")).toEqual([]);
});
