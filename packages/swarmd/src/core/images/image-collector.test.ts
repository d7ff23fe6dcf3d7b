import { imageRecords } from "@swarmkit/spec/images";
import { expect, test } from "vitest";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { listRecords } from "../records/records.ts";
import { ImageCollector } from "./image-collector.ts";
import { recordImage, untaggedKeptMs } from "./pushed-images.ts";

test("a new leader collects the untagged image that its predecessor left", () => {
  const [former, collector] = [new ImageCollector(), new ImageCollector()];
  const harness = new ComponentHarness([former]);
  harness.start();
  expect(former.nextDeadline()).toBeUndefined();
  const digests = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);
  const image = { name: "app:1", platform: { os: "linux", architecture: "amd64" }, blobs: [] };
  for (const digest of digests)
    harness.change((tx) => recordImage(tx, { ...image, digest }, harness.now));
  const listAfter = (durationMs: number) => {
    harness.advance(durationMs);
    return [...listRecords(harness.view, imageRecords).keys()];
  };
  harness.changeLeader([collector], 0);
  expect(listAfter(untaggedKeptMs - 1)).toEqual(digests);
  expect(listAfter(untaggedKeptMs)).toEqual(digests.slice(1));
  expect(collector.nextDeadline()).toBeUndefined();
});
