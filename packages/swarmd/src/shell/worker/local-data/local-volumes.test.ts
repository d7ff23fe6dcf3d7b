import { writeFileSync } from "node:fs";
import { findMountedVolume } from "@swarmkit/spec/local-data-operations";
import { expect, onTestFinished, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { DirectoryEngine, volumesOf } from "../../../testing/directory-engine.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import { activate } from "./activation.ts";
import { handlers } from "./volume-handlers.ts";

/** `actual` is the result of inspecting the one container that the engine lists. */
function checkUnused(actual: { readonly Running: boolean } | undefined): Promise<void> {
  const engine: Partial<VolumeEngine> = {
    listContainers: async () => [{ Id: "1", Names: ["/db"], Mounts: [{ Name: "data", RW: true }] }],
    findContainer: async () => actual && { State: actual },
  };
  return volumesOf(engine as VolumeEngine).checkUnused(
    "data",
    "write",
    new AbortController().signal,
  );
}

test("a volume is in use only if its container is actually running", async () => {
  await expect(checkUnused({ Running: true })).rejects.toThrow("in use by container db");
  await expect(checkUnused({ Running: false })).resolves.toBeUndefined();
  await expect(checkUnused(undefined)).resolves.toBeUndefined();
});

test.each([
  ["a standalone writer", {}, true, "volume data is in use by container db"],
  ["a standalone reader", {}, false, undefined],
  ["a task", { "com.docker.swarm.task.id": "task-1" }, true, undefined],
])("only a writer that a move cannot stop prevents it: %s", async (_, Labels, RW, refusal) => {
  const Mounts = [{ Name: "data", Destination: "/data", RW }];
  const engine: Partial<VolumeEngine> = {
    listContainers: async () => [{ Id: "1", Names: ["/db"], State: "running", Labels, Mounts }],
    findContainer: async () => ({ State: { Running: true } }),
  };
  const volumes = volumesOf(engine as VolumeEngine);
  const checked = volumes.checkMovable("data", new AbortController().signal);
  expect(await checked.catch(({ message }) => message)).toBe(refusal);
});

test("a move is refused for data in an image's nested volume, but not in one that the spec declares", async () => {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  const Name = `swarmkit.${"n".repeat(25)}.${"t".repeat(25)}.0`;
  await engine.createVolume({ Name });
  const Mounts = [
    { Name: "data", Destination: "/db", RW: true },
    { Name, Destination: "/db/inner", RW: true },
  ];
  const Labels = { "com.docker.swarm.task.id": "task-1" };
  engine.listContainers = async () => [{ Id: "1", State: "running", Labels, Mounts }];
  const check = (mounts) => {
    const tasks = () => [aTask({ id: "task-1", spec: { container: { mounts } } })];
    return volumesOf(engine, { tasks }).checkMovable("data", new AbortController().signal);
  };
  await expect(check([])).resolves.toBeUndefined();
  writeFileSync(`${engine.pathOf(Name)}/table`, "rows");
  await expect(check([])).rejects.toThrow("the data in /db/inner is not in volume data");
  await expect(check([{ type: "VOLUME", target: "/db/inner/" }])).resolves.toBeUndefined();
});

const { signal } = new AbortController();

async function withData() {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  await engine.createVolume({ Name: "data" });
  writeFileSync(`${engine.pathOf("data")}/old`, "");
  const volumes = volumesOf(engine);
  const mark = (state) =>
    volumes.markers.change("data", signal, (it) => ({ ...it, generation: 1, state }));
  const query = { move: "m", successor: "", marker: await mark("current") };
  const handOver = () => handlers.handover({ volumes, name: "data", query, signal });
  const runImport = (meanwhile = async (): Promise<unknown> => undefined) =>
    volumes.withStaging("data", async (staging) => {
      writeFileSync(`${engine.pathOf(staging)}/new`, "");
      await meanwhile();
      await activate({ volumes, name: "data", query: { staging }, signal });
    });
  return { engine, volumes, mark, handOver, runImport };
}

test.each([
  ["/docker/volumes/data/_data", true, true],
  ["/docker/volumes/data/_data/logs", true, true],
  ["/docker/volumes/data/_data", false, false],
  ["/docker/volumes/data/_data2", true, false],
  ["/docker/volumes/data2/_data", true, false],
  ["/docker/volumes", true, false],
  ["/docker", true, false],
  ["/", true, false],
])("a bind mount of %s (writable: %s) prevents a move: %s", async (Source, RW, prevents) => {
  const { engine, volumes } = await withData();
  const Mounts = [{ Source, Destination: "/data", RW }];
  engine.listContainers = async () => [{ Id: "1", Names: ["/db"], State: "running", Mounts }];
  const refusal = await volumes.checkMovable("data", signal).catch(({ message }) => message);
  expect(refusal).toBe(prevents ? "volume data is in use by container db" : undefined);
});

test("no step of a move overtakes an import", async () => {
  const { engine, volumes, handOver, runImport } = await withData();
  volumes.markers.freeze("data", "m");
  await runImport(async () => {
    await expect(volumes.checkMovable("data", signal)).rejects.toThrow("being imported");
    await expect(volumes.stage("data", "move", signal)).rejects.toThrow("being imported");
    await expect(handOver()).rejects.toThrow("being imported");
    await volumes.unstage("data");
    await volumes.checkMovable("other", signal);
  });
  expect(engine.contents().data).toEqual(["new"]);
  await expect(handOver()).rejects.toThrow("used since it was copied");
  volumes.markers.freeze("data", "m");
  await handOver();
});

test.each(["outdated", "discarded"])("an import fails if its copy becomes %s", async (state) => {
  const { engine, mark, runImport } = await withData();
  await expect(runImport(() => mark(state))).rejects.toThrow("moved to another node");
  expect(engine.contents()).toEqual({ data: ["old"] });
  await runImport();
  expect(engine.contents().data).toEqual(["new"]);
});

test("an import does not bring back a volume that is removed meanwhile", async () => {
  const { engine, runImport } = await withData();
  await expect(runImport(() => engine.removeVolume("data"))).rejects.toThrow("was removed");
  expect(engine.contents()).toEqual({});
});

test("an import's staging volume is safe as soon as the engine has it", async () => {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  const volumes = volumesOf(engine);
  const create = engine.createVolume.bind(engine);
  engine.createVolume = (options) => create(options).then(() => volumes.unstage("data"));
  expect(await volumes.withStaging("data", (it) => engine.findVolume(it))).toBeDefined();
});

test.each([
  ["/var/lib/docker/volumes/data/_data/logs", "data"],
  ["/var/lib/docker/volumes", undefined],
  ["/", undefined],
])("a read-only bind mount of %s uses volume %s", (Source, used) => {
  const container = { Mounts: [{ Source, Destination: "/host", RW: false }] };
  expect(findMountedVolume(container, ["data"], "any")).toBe(used);
  expect(findMountedVolume(container, ["data"], "write")).toBeUndefined();
});
