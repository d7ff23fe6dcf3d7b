import { imageRecords } from "@swarmkit/spec/images";
import { expect, test } from "vitest";
import { recordImage, untaggedKeptMs } from "../../../core/images/pushed-images.ts";
import { listRecords } from "../../../core/store/records.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { ImageCollector } from "./image-collector.ts";

test("a new leader collects the untagged image that its predecessor left", async () => {
  const clock = new ManualClock();
  const leader = new SoloLeader(clock);
  const digests = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);
  const image = { name: "app:1", platform: { os: "linux", architecture: "amd64" }, blobs: [] };
  for (const digest of digests) {
    await leader.change((tx) => recordImage(tx, { ...image, digest }, clock.now()));
  }
  const listAfter = async (durationMs: number) => {
    clock.advance(durationMs);
    await Promise.resolve();
    return [...listRecords(leader.store.view(), imageRecords).keys()];
  };
  const former = new ImageCollector(leader.store, clock);
  former.start();
  former.stop();
  expect(clock.nextTimer()).toBeUndefined();
  new ImageCollector(leader.store, clock).start();
  expect(await listAfter(untaggedKeptMs - 1)).toEqual(digests);
  expect(await listAfter(untaggedKeptMs)).toEqual(digests.slice(1));
  expect(clock.nextTimer()).toBeUndefined();
});
