import { expect, test } from "vitest";
import { parseSignal } from "./stop-signal.ts";

test.each([
  ["SIGTERM", 15],
  ["int", 2],
  ["9", 9],
  ["SIGRTMIN", 34],
  ["RTMIN+3", 37],
  ["RTMAX-1", 63],
  ["RTMIN+31", undefined],
  ["RTMIN-1", undefined],
  ["0", undefined],
  ["65", undefined],
  ["-1", undefined],
  ["NONE", undefined],
  ["", undefined],
])("signal %j is %j", (text, signal) => {
  expect(parseSignal(text)).toBe(signal);
});
