import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { taskMarkers } from "@swarmkit/spec/labels";
import { afterAll, expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { systemClock } from "../../base/clock.ts";
import { hostDisk } from "./host-disk.ts";
import { LoanGuard } from "./loan-guard.ts";
import { locateOrigin } from "./stale-mounts.ts";

const root = mkdtempSync(`${tmpdir()}/swarmkit-`);
afterAll(() => rmSync(root, { recursive: true }));
for (const name of ["data/sub", "data2", "private"])
  mkdirSync(`${root}/${name}`, { recursive: true });
// A container has planted the first link, and the host's owner has made the others.
symlinkSync("../private", `${root}/data/planted`);
symlinkSync("data", `${root}/alias`);
symlinkSync(`${root}/data/sub`, `${root}/inward`);
symlinkSync("data/planted", `${root}/through`);
symlinkSync("data/sub/../../private", `${root}/detour`);
symlinkSync("loop", `${root}/loop`);
const table = `1 0 8:1 / / rw - ext4 /dev/sda rw\n2 1 8:1 ${root}/data ${root}/bound rw - ext4 /dev/sda rw`;
const disk = {
  ...hostDisk,
  locate: (real) => locateOrigin(real, table),
  seesHostPaths: async () => true,
};

const forms = {
  "a bind mount": (source) => ({ mounts: [{ type: "BIND", source, target: "/x" }] }),
  "a sidecar's mount": (source) => ({ mounts: [{ type: "BIND", source, target: "@side:/x" }] }),
  "a device": (source) => ({ labels: { "swarmkit.ts.devices": source } }),
  "a volume's device": (device) => {
    const volumeOptions = { driverConfig: { options: { o: "bind", device } } };
    return { mounts: [{ type: "VOLUME", source: "own", target: "/x", volumeOptions }] };
  },
};

function admit(guard: LoanGuard, container: object, lent: string): Promise<string | undefined> {
  const labels = { [taskMarkers.lentDirectories]: JSON.stringify([`${root}/${lent}`]) };
  return guard.admit(aTask({ annotations: { labels }, spec: { container } })).catch(String);
}

test.each([
  ...["data", "data/", "alias", "bound", "data2", "private", "missing/x", "loop"].map((it) => [
    it,
    false,
  ]),
  ...["data/planted", "data/sub", "data/missing", "alias/sub", "bound/sub"].map((it) => [it, true]),
  ...["inward", "through", "detour", "data/planted/..", "inward/../../data2"].map((it) => [
    it,
    true,
  ]),
])("%s leads through the lent directory: %s", async (path, isRefused) => {
  const guard = new LoanGuard({ clock: systemClock, disk });
  for (const lent of ["data", "alias"])
    for (const [form, toContainer] of Object.entries(forms))
      expect(await admit(guard, toContainer(`${root}/${path}`), lent), form).toEqual(
        isRefused ? expect.stringContaining(`leads through ${root}/${lent},`) : undefined,
      );
});

test("a share that hangs delays only its own tasks, and takes one thread", async () => {
  const hanging: string[] = [];
  const readlink = (path) =>
    path.endsWith("/share")
      ? new Promise(() => hanging.push(path))
      : Promise.reject(new Error("EINVAL"));
  // Every limit expires as soon as the other work is done.
  const setTimer = (_, fire) => {
    const immediate = setImmediate(fire);
    return () => clearImmediate(immediate);
  };
  const guard = new LoanGuard({ clock: { now: () => 0, setTimer }, disk: { ...disk, readlink } });
  const mount = (path) => admit(guard, forms["a bind mount"](`${root}/${path}`), "share");
  expect(await mount("data")).toBeUndefined();
  expect(await mount("share")).toContain("not responding");
  expect(hanging).toHaveLength(1);
});
