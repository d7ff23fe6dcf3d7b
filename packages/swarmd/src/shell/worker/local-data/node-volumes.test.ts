// Tests a node's markers on a real file system, against the real index.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { listCopies } from "@swarmkit/spec/data-model";
import { taskMarkers } from "@swarmkit/spec/labels";
import { planCopyRecord, volumeRequestPrefix } from "@swarmkit/spec/local-data";
import { afterEach, beforeEach, expect, test } from "vitest";
import { reportCopies } from "../../../core/local-data/copy-reports.ts";
import { putCopy } from "../../../core/local-data/volume-copies.ts";
import { toClaimsLabel } from "../../../core/model/volume-claims.ts";
import { aNode, aTask } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { DirectoryEngine } from "../../../testing/directory-engine.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { hostDisk } from "./host-disk.ts";
import { markerPath } from "./marker-file.ts";
import { createNodeVolumes } from "./node-volumes.ts";
import { sweepIntervalMs } from "./staging-sweeper.ts";

const { signal } = new AbortController();
const place = { name: "data", nodeId: "node-1", hostname: "one" };

let engine: DirectoryEngine;
let clock: ManualClock;
let harness: ComponentHarness;
let node: ReturnType<typeof createNodeVolumes>;

const index = {
  async reportCopies(request) {
    let response: ReturnType<typeof reportCopies>;
    harness.change((transaction) => {
      response = reportCopies(request, transaction, "node-1");
    });
    return response.value;
  },
};

/** Simulates a start of swarmd with an empty state directory. */
async function restart(tasks = []) {
  const log = { info() {}, warn() {} };
  clock = new ManualClock();
  node = createNodeVolumes({
    engine,
    disk: hostDisk,
    tasks: () => tasks,
    hostname: () => "one",
    clock,
    log,
    signal,
  });
  await node.reporter.connected(index);
}

beforeEach(async () => {
  [engine, harness] = [new DirectoryEngine(), new ComponentHarness([])];
  harness.create("node", aNode({ id: "node-1" }));
  await restart();
});
afterEach(() => engine.root.remove());

async function fill(name = "data") {
  await engine.createVolume({ Name: name });
  writeFileSync(join(engine.pathOf(name), "file"), "");
}

async function reported(name = "data") {
  await node.reporter.report();
  return listCopies(harness.view, name)[0];
}

function aUser(record, readonly = false) {
  const mounts = [{ type: "VOLUME", source: "data", target: "/data", readonly }];
  const annotations = { labels: toClaimsLabel(record ? [record] : []) };
  return aTask({
    slot: 1,
    annotations,
    serviceAnnotations: { name: "db" },
    spec: { container: { mounts } },
  });
}

async function run(task) {
  await node.guard.prepare(task, signal, () => fill());
  await node.guard.start(task, signal);
}

async function request(operation, query) {
  const path = `${volumeRequestPrefix}data/${operation}?${new URLSearchParams(query)}`;
  const head = { nodeId: "", method: "POST", path, headers: {} };
  const { status, output } = await node.target.connect(head, signal).response;
  return { status, ...JSON.parse(await text(output)) };
}

const reservation = planCopyRecord([], place, "reserved", { dataId: "first" });
const handOver = (original) =>
  request("handover", { move: "m1", successor: "two", marker: JSON.stringify(original) });

test("a copy keeps its identity when the node loses its state, until the engine removes it", async () => {
  await run(aUser(reservation));
  await restart();
  const copy = await reported();
  expect(copy).toMatchObject({
    dataId: "first",
    state: "current",
    writer: "db.1",
    presence: "reported",
  });
  await engine.removeVolume("data");
  expect(await reported()).toMatchObject({ presence: "missing" });
  await expect(run(aUser(copy))).rejects.toThrow("no longer has its data");
  expect(engine.contents()).toEqual({});
});

test("an image's files are not data, even if the task's creation fails after they have arrived", async () => {
  const create = () => fill().then(() => Promise.reject(new Error("no such image")));
  await expect(node.guard.prepare(aUser(reservation), signal, create)).rejects.toThrow("image");
  expect(await reported()).toBeUndefined();
});

/** Starts a request, and closes the session while its report is under way. */
async function inspectWhileDisconnecting() {
  await fill();
  const closed = Promise.withResolvers<void>();
  const closing = {
    async reportCopies() {
      node.reporter.disconnected();
      closed.resolve();
      throw new Error("the connection was closed");
    },
  };
  const session = { ...index };
  await node.reporter.connected(session);
  Object.assign(session, closing);
  const reply = request("inspect", {});
  await closed.promise;
  await new Promise(setImmediate);
  return { reply, session };
}

test.each(["a new", "the same"])(
  "a request survives a registration on %s connection",
  async (kind) => {
    const { reply, session } = await inspectWhileDisconnecting();
    await node.reporter.connected(kind === "a new" ? index : Object.assign(session, index));
    expect(await reply).toMatchObject({ status: 200 });
  },
);

test("a request fails if its node stays disconnected", async () => {
  const { reply } = await inspectWhileDisconnecting();
  clock.advance(10_000);
  expect(await reply).toMatchObject({ message: "the connection was closed" });
});

test.each(["", "{", "null", '{"dataId":"x","state":"later"}'])(
  "data with the marker '%s' is reported as unused, under a stable ID",
  async (marker) => {
    await fill();
    writeFileSync(markerPath(engine.pathOf("data")), marker);
    const copy = await reported();
    expect(copy).toMatchObject({ generation: 0, state: "current" });
    await run(aUser(copy));
    expect(await reported()).toMatchObject({ generation: 1, dataId: copy.dataId });
  },
);

test("neither an empty volume nor the image's files for a reader count as data", async () => {
  await engine.createVolume({ Name: "empty" });
  await run(aUser(undefined, true));
  expect([await reported("empty"), await reported()]).toEqual([undefined, undefined]);
});

test("the volume of an older release gets the marker that the index has for it", async () => {
  await fill();
  const adopted = planCopyRecord([], place, "assumed", { dataId: "adopted", writer: "db.1" });
  harness.change((transaction) => putCopy(transaction, adopted));
  expect(await reported()).toMatchObject({
    dataId: "adopted",
    writer: "db.1",
    presence: "reported",
  });
});

test("a report with more volumes than one transaction takes is stored completely", async () => {
  for (let number = 0; number < 250; number += 1) await fill(`volume-${number}`);
  await restart();
  expect(harness.view.count("resource")).toBe(250);
});

test("a node registers and starts tasks while the engine's list of volumes hangs", async () => {
  let listCount = 0;
  const listing = Promise.withResolvers();
  engine.inspectVolumes = () => {
    listCount += 1;
    return listing.promise;
  };
  const registered = node.reporter.connected(index);
  clock.advance(2000);
  await registered;
  await run(aUser(reservation));
  const reports = Array.from({ length: 10 }, () => node.reporter.report());
  listing.resolve([]);
  await Promise.all(reports);
  expect(listCount).toBeLessThanOrEqual(2);
});

test("no task starts on a copy that a move has taken away", async () => {
  await run(aUser(reservation));
  const copy = await reported();
  await request("freeze", { move: "m1" });
  expect(await handOver(copy)).toEqual({ status: 200 });
  await restart();
  await expect(run(aUser(copy))).rejects.toThrow(
    "is outdated on this node: its current copy was on two",
  );
});

test.each([
  ["a task has started", async (copy) => await run(aUser(copy))],
  ["swarmd has restarted", () => restart()],
  ["a container writes to it", () => engine.mounted.set("data", true)],
])("a move cannot take a copy away if %s since its last pass began", async (_, disturb) => {
  await run(aUser(reservation));
  const copy = await reported();
  await request("freeze", { move: "m1" });
  await disturb(copy);
  expect(await handOver(copy)).toMatchObject({ status: 409 });
  expect(await reported()).toMatchObject({ state: "current" });
});

test.each(["prepared", "canceled"])(
  "a failed move removes only the empty volumes that were created for its %s task",
  async (outcome) => {
    const names = ["existing", "written", "data"];
    const mounts = names.map((source) => ({ type: "VOLUME", source, target: `/${source}` }));
    const held = aTask({
      slot: 1,
      desiredState: "READY",
      annotations: { labels: { [taskMarkers.move]: "planned" } },
      spec: { container: { mounts } },
    });
    const tasks = [held];
    await restart(tasks);
    await engine.createVolume({ Name: "existing" });
    const create = async () => {
      for (const Name of names) await engine.createVolume({ Name });
      if (outcome === "canceled") throw new Error(outcome);
    };
    const removed = Promise.withResolvers();
    const prepared = node.guard.prepare(held, signal, create, async () => removed.resolve());
    await (outcome === "canceled" ? expect(prepared).rejects.toThrow(outcome) : prepared);
    await fill("written");
    tasks[0] = { ...held, desiredState: "SHUTDOWN" };
    clock.advance(sweepIntervalMs);
    await removed.promise;
    await expect.poll(() => engine.contents()).toEqual({ existing: [], written: ["file"] });
  },
);

test("a scratch volume needs room, and lasts only while its lease is renewed", async () => {
  const ask = async (rest) => {
    const path = `${volumeRequestPrefix}swarmkit-verify.run${rest}`;
    return (await node.target.connect({ method: "POST", path }, signal).response).status;
  };
  const sweep = () => {
    clock.advance(sweepIntervalMs);
    return new Promise(setImmediate);
  };
  expect(await ask(`/scratch?bytes=${2 ** 52}`)).toBe(507);
  await ask(".0/restore");
  for (let round = 0; round < 10; round += 1) await ask("/scratch?bytes=0").then(sweep);
  expect(Object.keys(engine.contents())).toHaveLength(1);
  for (let round = 0; round < 5; round += 1) await sweep();
  expect(engine.contents()).toEqual({});
});

test("a staging volume that is in use when swarmd starts is removed once it is free", async () => {
  const Labels = { "swarmkit.ts.staging-for": "data" };
  await engine.createVolume({ Name: "data.incoming-0123abcd", Labels });
  engine.mounted.set("data.incoming-0123abcd", true);
  await node.target.prepare();
  for (const count of [1, 0]) {
    clock.advance(sweepIntervalMs);
    await new Promise(setImmediate);
    expect(Object.keys(engine.contents())).toHaveLength(count);
    engine.mounted.clear();
  }
});
