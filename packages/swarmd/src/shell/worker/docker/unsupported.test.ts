import type { DeepPartial, Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { toMounts } from "./mounts.ts";
import { findUnsupported } from "./unsupported.ts";

const image = "web:1";

test.each<[string, DeepPartial<Task>, RegExp]>([
  ["no image", { spec: { container: { image: "" } } }, /has no image.*--image/],
  [
    "a cluster volume that did not come with the task",
    { spec: { container: { image, mounts: [{ type: "CLUSTER" }] } } },
    /did not assign a cluster volume to the task/,
  ],
  [
    "an overlay network",
    { networks: [{ network: { spec: { annotations: { name: "back" } } } }] },
    /network back is an overlay/,
  ],
  [
    "a port of the routing mesh",
    { networks: [{ network: { spec: { annotations: { name: "ingress" }, ingress: true } } }] },
    /routing mesh.*mode=host/,
  ],
  [
    "a health check without a command",
    { spec: { container: { image, healthcheck: { test: ["CMD"] } } } },
    /has no command after CMD/,
  ],
  [
    "a host name that a template has made too long",
    { spec: { container: { image, hostname: "a".repeat(71) } } },
    /hostname is 71 characters long, but Linux allows at most 64/,
  ],
  [
    "a dir of a volume",
    { spec: { container: { image, mounts: [{ volumeOptions: { subpath: "a" } }] } } },
    /volume-subpath/,
  ],
])("a task with %s is refused with the reason", (_, init, reason) => {
  expect(findUnsupported(aTask(init))).toMatch(reason);
});

test("a plain container task is not refused", () => {
  expect(findUnsupported(aTask())).toBeUndefined();
});

test("the engine's own networks are not treated as overlays", () => {
  const spec = { annotations: { name: "host" }, driverConfig: { name: "host" } };
  expect(findUnsupported(aTask({ networks: [{ network: { spec } }] }))).toBeUndefined();
});

test("a volume's subdirectory is mounted on an engine that supports it", () => {
  const mounts = [{ type: "VOLUME", volumeOptions: { subpath: "a" } }] as const;
  const task = aTask({ spec: { container: { image, mounts } } });
  expect(findUnsupported(task, { hasSubpaths: true })).toBeUndefined();
  expect(toMounts(task.spec.container?.mounts ?? [])).toMatchObject([
    { VolumeOptions: { Subpath: "a" } },
  ]);
});
