import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { OutputPiece } from "../../executor/port.ts";
import { FrameLogParser, type LogParser, TerminalLogParser } from "./log-parser.ts";

const head = "2026-12-17T05:58:55.909423193Z X=y+z,a=b ";
const timestamp = { seconds: 1_797_487_135, nanos: 909_423_193 };
const attrs = [
  { key: "X", value: "y z" },
  { key: "a", value: "b" },
];

function frame(stream: number, payload: Buffer): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(payload.length, 4);
  return Buffer.concat([header, payload]);
}

/** What comes out when the bytes arrive in chunks of these lengths, over and over. */
function parse(parser: LogParser, bytes: Buffer, lengths: readonly number[]): OutputPiece[] {
  const pieces: OutputPiece[] = [];
  let offset = 0;
  for (let index = 0; offset < bytes.length; index += 1) {
    const length = lengths[index % lengths.length] ?? 1;
    pieces.push(...parser.push(bytes.subarray(offset, offset + length)));
    offset += length;
  }
  return [...pieces, ...parser.finish()];
}

const anyLengths = fc.array(fc.integer({ min: 1, max: 100 }), { minLength: 1, maxLength: 5 });

test("frames are parsed intact, wherever the stream is split", async () => {
  const anyPiece = fc.tuple(fc.constantFrom(1, 2), fc.uint8Array({ maxLength: 200 }));
  await fc.assert(
    fc.property(fc.array(anyPiece, { maxLength: 10 }), anyLengths, (written, lengths) => {
      const bytes = Buffer.concat(
        written.map(([stream, data]) => frame(stream, Buffer.concat([Buffer.from(head), data]))),
      );
      const pieces = parse(new FrameLogParser(), bytes, lengths);
      expect(pieces.map(({ stream, data }) => [stream, Buffer.from(data)])).toEqual(
        written.map(([stream, data]) => [
          stream === 1 ? "LOG_STREAM_STDOUT" : "LOG_STREAM_STDERR",
          Buffer.from(data),
        ]),
      );
      for (const piece of pieces) expect(piece).toMatchObject({ timestamp, attrs });
    }),
  );
});

test("TTY lines are parsed intact, wherever the stream is split", async () => {
  const anyLine = fc
    .uint8Array({ maxLength: 200 })
    .map((data) => Buffer.from(data.filter((byte) => byte !== 0x0a)));
  await fc.assert(
    fc.property(fc.array(anyLine, { maxLength: 10 }), anyLengths, (lines, lengths) => {
      const bytes = Buffer.concat(
        lines.flatMap((line) => [Buffer.from(head), line, Buffer.from("\n")]),
      );
      const pieces = parse(new TerminalLogParser(), bytes, lengths);
      expect(pieces.map(({ data }) => Buffer.from(data))).toEqual(
        lines.map((line) => Buffer.concat([line, Buffer.from("\n")])),
      );
      for (const piece of pieces) expect(piece).toMatchObject({ timestamp, attrs });
    }),
  );
});
