// A move leaves an outdated copy, which is redundant only until something outside the swarm writes to it.
import { expect, onTestFinished, test } from "vitest";
import {
  newBackupStatus,
  newRestore,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "../../packages/spec/src/backups/index.ts";
import { copyLeaseRecords } from "../../packages/spec/src/local-data/operations.ts";
import { blankMarker, copyKey, copyRecords } from "../../packages/spec/src/records/index.ts";
import { Protection } from "../../packages/swarmd/src/core/node-groups/protection.ts";
import { VolumeReports } from "../../packages/swarmd/src/core/node-groups/volume-reports.ts";
import { newGroup } from "../../packages/swarmd/src/core/records/node-groups.ts";
import {
  listRecords,
  putRecord,
  removeRecord,
} from "../../packages/swarmd/src/core/records/records.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { toBody } from "../../packages/swarmd/src/shell/docker-api/http/proxy.ts";
import { DockerApiWorld } from "../../packages/swarmd/src/shell/docker-api/testing/docker-api-world.ts";
import { NodeGroupApi } from "../../packages/swarmd/src/shell/manager/node-groups/node-group-api.ts";
import { aNode, aService } from "../../packages/swarmd/src/testing/builders.ts";

/** The volume `data` has moved from the node `old` to the node `new`, which leads. */
async function open(isModified, listed = "data", containers = {}) {
  const world = new DockerApiWorld();
  const labels = {
    "swarmkit.ts.version": "1.0.0",
    "swarmkit.ts.features": "volume-index",
    "swarmkit.ts.feature.volume-markers": "true",
  };
  world.control.add("service", aService({ id: "db" }));
  for (const [id, state, generation] of [
    ["old", "outdated", 1],
    ["new", "current", 2],
  ]) {
    const description = { hostname: id, engine: { engineVersion: "28.0.0", labels } };
    world.control.add("node", aNode({ id, description, managerStatus: { leader: id === "new" } }));
    const marker = { ...blankMarker, dataId: "rows", serviceId: "db", state, generation };
    const copy = { ...marker, name: "data", nodeId: id, hostname: id, presence: "reported" };
    world.control.change((tx) => putRecord(tx, copyRecords, copyKey(copy), copy));
  }
  const removals = [];
  world.exchange = async (nodeId, { method, path }) => {
    if (method === "DELETE" || path.includes("/prune")) removals.push(nodeId);
    if (path.includes("/containers/json")) {
      // An engine's filter by volume does not match a bind mount.
      const running = path.includes("filters") ? [] : (containers[nodeId] ?? []);
      return { status: 200, headers: {}, body: toBody(JSON.stringify(running)) };
    }
    const Volumes = [{ Name: listed, Driver: "local", UsageData: { Size: 7 } }];
    return { status: 200, headers: {}, body: toBody(JSON.stringify({ isModified, Volumes })) };
  };
  await world.open();
  onTestFinished(() => world.close());
  return { world, removals };
}

test.each([
  ["DELETE", "/volumes/old/data"],
  ["POST", "/v1.41/volumes/prune"],
])("%s %s removes the copy only if it is unmodified", async (method, path) => {
  for (const isModified of [false, true]) {
    const { world, removals } = await open(isModified);
    await world.ask({ method, path });
    expect(removals).toEqual(isModified ? [] : ["old"]);
  }
});

test.each([
  ["DELETE", "/volumes/old/data?force=1", "data"],
  ["DELETE", "/volumes/data?force=1", "data"],
  ["POST", "/v1.41/volumes/prune", "data"],
  ["POST", "/v1.41/volumes/prune", "data.incoming-0123abcd"],
])("%s %s leaves %s alone during a restore", async (method, path, listed) => {
  const { world, removals } = await open(false, listed);
  const restore = { ...newRestore, serviceId: "db", heldVolumes: ["data"] };
  world.control.change((tx) => putRecord(tx, restoreRecords, "db", restore));
  expect(await world.ask({ method, path })).toMatchObject(
    method === "POST"
      ? { status: 200 }
      : { status: 409, text: expect.stringContaining("restored for db") },
  );
  expect(removals).toEqual([]);
});

test.each([
  ["DELETE", "/volumes/old/logs?force=1", ["old"], []],
  ["DELETE", "/volumes/logs?force=1", ["new", "old"], []],
  ["POST", "/v1.41/volumes/prune", ["new", "old"], ["new"]],
])("%s %s keeps a volume that is written through a bind mount", async (method, path, all, free) => {
  for (const [Source, RW, expected] of [
    ["/docker/volumes/logs/_data", true, free],
    ["/docker/volumes/logs/_data/app", true, free],
    ["/docker/volumes/logs/_data", false, all],
    ["/docker/volumes/logs2/_data", true, all],
    ["/docker/volumes", true, all],
  ]) {
    const old = [{ Id: "writer", Mounts: [{ Source, RW }] }];
    const { world, removals } = await open(false, "logs", { old });
    const { status } = await world.ask({ method, path });
    expect(removals.sort(), Source).toEqual(expected);
    expect(status === 409).toBe(expected.length === 0);
  }
});

test.each([
  ["logs", { serviceId: "removed" }, true],
  ["logs", { usedBy: "volume import" }, true],
  ["logs.replaced-0123abcd", {}, true],
  ["a".repeat(64), { serviceId: "removed" }, true],
  ["logs", { usedBy: "container" }, false],
])("a removal and every prune agree on %s with %j", async (name, use, isKept) => {
  for (const [method, path] of [
    ["DELETE", `/volumes/new/${name}`],
    ["POST", "/v1.41/volumes/prune"],
    ["POST", `/v1.44/volumes/prune?filters=${encodeURIComponent('{"all":["true"]}')}`],
    ...(isKept ? [["POST", "/v1.44/volumes/prune"]] : []),
  ]) {
    const { world, removals } = await open(false, name);
    const marker = { ...blankMarker, dataId: "lines", state: "current", generation: 1, ...use };
    const copy = { ...marker, name, nodeId: "new", hostname: "new", presence: "reported" };
    world.control.change((tx) => putRecord(tx, copyRecords, copyKey(copy), copy));
    await world.ask({ method, path });
    expect(removals.includes("new"), path).toBe(!isKept);
  }
});

test("a prune reports the space that it frees, also during the swarm's backup", async () => {
  const { world } = await open(false, "unused");
  const status = { ...newBackupStatus, isRunning: true };
  world.control.change((tx) => putRecord(tx, statusRecords, swarmKey, status));
  const { exchange } = world;
  world.exchange = async (nodeId, call) =>
    call.path.includes("/prune")
      ? { status: 200, headers: {}, body: toBody('{"SpaceReclaimed":100}') }
      : await exchange(nodeId, call);
  const { text } = await world.ask({ method: "POST", path: "/v1.41/volumes/prune" });
  // Only the engine without a service's data prunes by itself.
  expect(JSON.parse(text).SpaceReclaimed).toBe(107);
});

test("a removal renews its lease before each node, and stops once it has lost it", async () => {
  const { world, removals } = await open(false);
  const { exchange } = world;
  const renewals = [];
  world.exchange = async (nodeId, call) => {
    if (call.method === "DELETE")
      world.control.change((tx) => {
        const [[key, lease]] = listRecords(tx, copyLeaseRecords);
        renewals.push(lease.renewals);
        removeRecord(tx, copyLeaseRecords, key);
      });
    return await exchange(nodeId, call);
  };
  expect((await world.ask({ method: "DELETE", path: "/volumes/data?force=1" })).status).toBe(503);
  expect({ removals, renewals }).toEqual({ removals: ["new"], renewals: [1] });
});

test.each([false, true])(
  "a node group keeps the machine if the copy is modified: %s",
  async (isModified) => {
    const { control, exchange: callNode } = (await open(isModified)).world;
    const { store } = control;
    const machine = () => ({ name: "old", node: store.view().get("node", "old") });
    const api = new NodeGroupApi({ store, callNode, clock: systemClock, log: silentLogger });
    const reports = new VolumeReports();
    const [job] = reports.plan(newGroup, [machine()], 0);
    const result = await api.perform(job, new AbortController().signal);
    reports.finished(job, result, {
      now: 0,
      store: { update: (change) => control.change(change) },
    });
    const reason = new Protection(store.view()).explain(machine());
    expect(reason?.why ?? "").toMatch(isModified ? /volume data has been written to/ : /^$/);
  },
);
