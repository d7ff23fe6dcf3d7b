import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ReplayFilter } from "./replay-filter.ts";

const toPiece = (text, seconds, stream = "LOG_STREAM_STDOUT") => ({
  data: Buffer.from(text),
  timestamp: { seconds, nanos: 0 },
  stream,
});

test("every line passes once, wherever the engine jumps back", async () => {
  const step = fc.record({
    parts: fc.constantFrom(["same\n"], ["long", "long", "\n"]),
    stream: fc.constantFrom("LOG_STREAM_STDOUT", "LOG_STREAM_STDERR"),
    repeated: fc.nat(6),
  });
  const property = fc.property(fc.array(step), (steps) => {
    const lines = steps.map(({ parts, stream }, at) =>
      parts.map((text) => toPiece(text, at, stream)),
    );
    // A file can start with any part of a line.
    const sent = steps.flatMap(({ repeated }, at) => [
      lines[at],
      repeated === 0
        ? []
        : lines
            .slice(0, at + 1)
            .flat()
            .slice(-repeated),
    ]);
    const filter = new ReplayFilter();
    expect(sent.flat().filter((piece) => filter.isNew(piece, 1e9))).toEqual(lines.flat());
  });
  await fc.assert(property, { seed: 65 });
});

test("lines pass when the clock stands still or is set back", () => {
  const filter = new ReplayFilter();
  const passed = [100, 100, 40, 41].map((seconds, at) =>
    filter.isNew(toPiece(`${at}\n`, seconds), seconds * 1000),
  );
  expect(passed).toEqual([true, true, true, true]);
});

test("a long line continues after a jump back to an earlier line", () => {
  const [short, start, end] = [toPiece("short\n", 1), toPiece("long", 2), toPiece("\n", 2)];
  const filter = new ReplayFilter();
  const passed = [short, start, short, start, end].filter((piece) => filter.isNew(piece, 1e9));
  expect(passed).toEqual([short, start, end]);
});
