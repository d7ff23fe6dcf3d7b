import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { DirectoryEngine } from "../../../testing/directory-engine.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import { LocalVolumes } from "./local-volumes.ts";

/** `actual` is the result of inspecting the one container that the engine lists. */
function checkUnused(actual: { readonly Running: boolean } | undefined): Promise<void> {
  const engine: Partial<VolumeEngine> = {
    listContainers: async () => [{ Id: "1", Names: ["/db"], Mounts: [{ Name: "data", RW: true }] }],
    findContainer: async () => actual && { State: actual },
  };
  return new LocalVolumes(engine as VolumeEngine, () => {}).checkUnused(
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
  const volumes = new LocalVolumes(engine as VolumeEngine, () => {});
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
    return new LocalVolumes(engine, () => {}, undefined, tasks).checkMovable(
      "data",
      new AbortController().signal,
    );
  };
  await expect(check([])).resolves.toBeUndefined();
  writeFileSync(`${engine.pathOf(Name)}/table`, "rows");
  await expect(check([])).rejects.toThrow("the data in /db/inner is not in volume data");
  await expect(check([{ type: "VOLUME", target: "/db/inner/" }])).resolves.toBeUndefined();
});
