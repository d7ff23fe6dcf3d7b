import { expect, test } from "vitest";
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
