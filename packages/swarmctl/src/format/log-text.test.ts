import { getCodec } from "@swarmkit/proto";
import type { LogMessage } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { type LogFormat, LogFormatter } from "./log-text.ts";

const plain: LogFormat = { timestamps: false, details: false, raw: false, isTerminal: false };
const terminal = { ...plain, isTerminal: true };

function aMessage(data: string | Uint8Array, taskId = "a"): LogMessage {
  const bytes = typeof data === "string" ? Buffer.from(data) : data;
  return getCodec("LogMessage").create({ context: { taskId }, data: bytes });
}

function format(options: LogFormat, ...messages: readonly LogMessage[]): string {
  const formatter = new LogFormatter(options);
  return messages
    .map((message) => Buffer.from(formatter.toBytes(message, message.context.taskId)))
    .join("");
}

test("a terminal gets colors, reset at each line end, and no other control characters", () => {
  const message = aMessage("\u001b[1;31mred\u001b[2J\u001b]0;title\u0007 a\tb\r\u009b\u007f\r\n");
  expect(format(terminal, message)).toBe(
    "a | \u001b[1;31mred^[[2J^[]0;title^G a\tb^MM-^[^?\u001b[0m\n",
  );
});

test("binary data is passed through unchanged, except to a terminal", () => {
  const bytes = Uint8Array.of(0xff, 0x1b, 0x0a);
  const written = new LogFormatter(plain).toBytes(aMessage(bytes), "a");
  expect(Buffer.from(written)).toEqual(Buffer.concat([Buffer.from("a | "), bytes]));
  expect(format(terminal, aMessage(bytes))).toBe("a | \ufffd^[\n");
});

test("raw output is passed to a terminal on request", () => {
  expect(format({ ...terminal, raw: true }, aMessage("\u001b[2J"))).toBe("\u001b[2J");
});

test("partial lines of one task are joined, and other tasks get separate lines", () => {
  const parts = [aMessage("one "), aMessage("line"), aMessage("other\n", "b"), aMessage("next\n")];
  expect(format(plain, ...parts)).toBe("a | one line\nb | other\na | next\n");
});
