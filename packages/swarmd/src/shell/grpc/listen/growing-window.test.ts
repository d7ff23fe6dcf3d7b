import { expect, test } from "vitest";
import { GrowingWindow, raftWindowBytes } from "./growing-window.ts";

const frameBytes = 16_384;

/** The window after a minute in which the sender always has more. */
function windowOn(line: { readonly bytesPerSecond: number; readonly roundTripMs: number }): number {
  const window = new GrowingWindow(raftWindowBytes);
  let bytes = 65_535;
  for (let now = 0; now < 60_000;) {
    now += frameBytes / Math.min(line.bytesPerSecond / 1000, bytes / line.roundTripMs);
    bytes = window.count(frameBytes, now) ?? bytes;
  }
  return bytes;
}

test.each([1, 50, 250])(
  "on a high-bandwidth link with %i ms latency, the window grows to 4 MiB",
  (roundTripMs) => {
    expect(windowOn({ bytesPerSecond: 1e8, roundTripMs })).toBe(4 * 1024 * 1024);
  },
);

test.each([
  [100_000, 65_535],
  [300_000, 131_070],
  [1_250_000, 524_280],
])(
  "at %i bytes per second the window stays at %i, less than a second of data",
  (bytesPerSecond, bytes) => {
    expect(windowOn({ bytesPerSecond, roundTripMs: 20 })).toBe(bytes);
  },
);
