import { expect, test } from "vitest";
import { summarizeDiskUsage } from "./disk-summary.ts";

const usage = {
  LayersSize: 150,
  Images: [
    { Size: 100, SharedSize: 30, Containers: 1 },
    { Size: 80, SharedSize: 30, Containers: 0 },
  ],
  Containers: [
    { State: "running", SizeRw: 5 },
    { State: "exited", SizeRw: 7 },
  ],
  Volumes: [{ UsageData: { Size: -1, RefCount: 0 } }, { UsageData: { Size: 9, RefCount: 2 } }],
  BuildCache: [],
};

test("only unused objects are reclaimable, without shared layers and unknown sizes", () => {
  expect(summarizeDiskUsage(usage, false)).toEqual({
    ImageUsage: { ActiveCount: 1, TotalCount: 2, Reclaimable: 50, TotalSize: 150 },
    ContainerUsage: { ActiveCount: 1, TotalCount: 2, Reclaimable: 7, TotalSize: 12 },
    VolumeUsage: { ActiveCount: 1, TotalCount: 2, Reclaimable: 0, TotalSize: 9 },
    BuildCacheUsage: { ActiveCount: 0, TotalCount: 0, Reclaimable: 0, TotalSize: 0 },
  });
  expect(summarizeDiskUsage(usage, true)).toMatchObject({ ImageUsage: { Items: usage.Images } });
});
