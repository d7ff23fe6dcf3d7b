import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, LogMessage } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { toFailureFrame, toLogLine } from "./log-frames.ts";

const plain = { timestamps: false, details: false, isRaw: false };

function aLine(init: DeepPartial<LogMessage> = {}): LogMessage {
  return getCodec("LogMessage").create({
    context: { nodeId: "n1", serviceId: "s1", taskId: "t1" },
    timestamp: { seconds: 1_797_792_427, nanos: 790_376 },
    stream: "LOG_STREAM_STDOUT",
    data: Buffer.from("out 1\n"),
    ...init,
  });
}

test("a frame header has the stream and the length", () => {
  expect([...toLogLine(aLine(), plain).subarray(0, 8)]).toEqual([1, 0, 0, 0, 0, 0, 0, 6]);
  expect(toLogLine(aLine(), plain).subarray(8).toString()).toBe("out 1\n");
  expect(toLogLine(aLine({ stream: "LOG_STREAM_STDERR" }), plain)[0]).toBe(2);
  expect(toFailureFrame("gone").toString("latin1")).toBe("\x03\0\0\0\0\0\0\x04gone");
});

test("a long line uses all four length bytes", () => {
  const frame = toLogLine(aLine({ data: Buffer.alloc(70_000) }), plain);
  expect([...frame.subarray(4, 8)]).toEqual([0, 1, 0x11, 0x70]);
});

test("TTY output is passed through unchanged", () => {
  const data = Buffer.of(0, 255, 10, 195);
  expect([...toLogLine(aLine({ data }), { ...plain, isRaw: true })]).toEqual([...data]);
});

test("timestamps have nine fractional digits, and details are sorted and escaped", () => {
  const attrs = [
    { key: "z", value: "1,2" },
    { key: "a b", value: "ü=" },
  ];
  const line = toLogLine(aLine({ attrs }), { timestamps: true, details: true, isRaw: true });
  const own =
    "com.docker.swarm.node.id=n1,com.docker.swarm.service.id=s1,com.docker.swarm.task.id=t1";
  expect(line.toString()).toBe(
    `2026-12-20T18:47:07.000790376Z a+b=%C3%BC%3D,${own},z=1%2C2 out 1\n`,
  );
});
