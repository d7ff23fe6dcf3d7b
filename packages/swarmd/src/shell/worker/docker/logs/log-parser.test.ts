import { expect, test } from "vitest";
import { FrameLogParser, TerminalLogParser } from "./log-parser.ts";

function frame(stream: number, text: string): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(text.length, 4);
  return Buffer.concat([header, Buffer.from(text)]);
}

test("a line without details has two spaces after its timestamp, and keeps its own spaces", () => {
  const [piece] = new FrameLogParser().push(frame(2, "2026-01-01T00:00:00.5Z   text\n"));
  expect(piece).toMatchObject({
    timestamp: { seconds: 1_767_225_600, nanos: 500_000_000 },
    stream: "LOG_STREAM_STDERR",
    attrs: [],
  });
  expect(Buffer.from(piece?.data ?? []).toString()).toBe(" text\n");
});

test("local timestamps of some log drivers are parsed", () => {
  const [piece] = new FrameLogParser().push(frame(1, "2026-01-01T02:00:00.000000001+02:00  a\n"));
  expect(piece?.timestamp).toEqual({ seconds: 1_767_225_600, nanos: 1 });
});

test("an error frame from the engine fails the stream", () => {
  const parser = new FrameLogParser();
  expect(() => parser.push(frame(3, "error from daemon in stream\n"))).toThrow(
    "error from daemon in stream",
  );
});

test.each([
  ["a length that nobody writes", Buffer.from([1, 0, 0, 0, 255, 255, 255, 255])],
  ["a stream that there is not", frame(9, "2026-01-01T00:00:00Z  a")],
  ["a line without its time", frame(1, "hello there you")],
])("%s is refused, and holds no memory", (_, bytes) => {
  expect(() => new FrameLogParser().push(bytes)).toThrow(/invalid log stream/);
});

/** What a terminal's stream comes to: each piece's text behind the seconds of its time. */
function readTerminal(...chunks: readonly string[]): readonly (readonly [number, string])[] {
  const parser = new TerminalLogParser();
  const pieces = chunks.flatMap((chunk) => parser.push(Buffer.from(chunk)));
  return [...pieces, ...parser.finish()].map(({ timestamp, data }) => [
    (timestamp?.seconds ?? 0) - 1_767_225_600,
    Buffer.from(data).toString(),
  ]);
}

test("timestamps that the engine inserts into a long TTY line are stripped", () => {
  const full = "x".repeat(16_384);
  const stream = `2026-01-01T00:00:00Z  ${full}2026-01-01T00:00:01Z  ${full}2026-01-01T00:00:02Z  end\r\n2026-01-01T00:00:03Z  next\r\n`;
  const expected = [
    [0, full],
    [0, full],
    [0, "end\r\n"],
    [3, "next\r\n"],
  ];
  expect(readTerminal(stream)).toEqual(expected);
  expect(readTerminal(...(stream.match(/.{1,1000}/gs) ?? []))).toEqual(expected);
});

test("a long line that the log driver does not split is sent in parts with one timestamp", () => {
  const text = "x".repeat(100_000);
  const pieces = readTerminal(
    `2026-01-01T00:00:00Z  ${text}`,
    "end\r\n2026-01-01T00:00:01Z  next\r\n",
  );
  expect(pieces.slice(0, -1).every(([seconds]) => seconds === 0)).toBe(true);
  expect(
    pieces
      .slice(0, -1)
      .map(([, data]) => data)
      .join(""),
  ).toBe(`${text}end\r\n`);
  expect(pieces.at(-1)).toEqual([1, "next\r\n"]);
});
