import { expect, test } from "vitest";
import { type Frame, FrameReader, flags, frameTypes, unpad, writeFrame } from "./frames.ts";
import { Http2Error } from "./http2-error.ts";

const aFrame = (parts: Partial<Frame>): Frame => ({
  type: frameTypes.data,
  flags: 0,
  streamId: 1,
  payload: Buffer.from("abc"),
  ...parts,
});

test("a frame round-trips", () => {
  const frame = aFrame({ type: 250, flags: 0xff, streamId: 0x7fffffff });
  const bytes = writeFrame(frame.type, frame.flags, frame.streamId, frame.payload);
  expect([...new FrameReader().push(bytes)]).toEqual([frame]);
});

test("an oversized frame is rejected before its payload arrives", () => {
  const head = writeFrame(0, 0, 1, Buffer.alloc(16_385)).subarray(0, 9);
  expect(() => [...new FrameReader().push(head)]).toThrow(Http2Error);
});

test("padding and priority are stripped", () => {
  const padded = Buffer.from([2, 0x61, 0, 0]);
  expect(String(unpad(aFrame({ flags: flags.padded, payload: padded })))).toBe("a");
  const both = Buffer.from([1, 0, 0, 0, 3, 16, 0x61, 0]);
  const type = frameTypes.headers;
  const bits = flags.padded | flags.priority;
  expect(String(unpad(aFrame({ type, flags: bits, payload: both })))).toBe("a");
});

test.each([
  ["that is longer than its frame", [3, 0, 0]],
  ["without a length", []],
])("padding %s is refused", (_, payload) => {
  const frame = aFrame({ flags: flags.padded, payload: Buffer.from(payload) });
  expect(() => unpad(frame)).toThrow(Http2Error);
});
