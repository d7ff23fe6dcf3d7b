import {
  appendFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { logBytesMax, marksMax, OutputFile } from "./output-file.ts";
import { OutputReader } from "./output-reader.ts";

let directory: string;
let file: OutputFile;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "output-file-"));
  file = new OutputFile(join(directory, "stdout.log"));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

/** Lines that a reader finds now, each with the second in which it was seen. */
function readLines(reader: OutputReader, isOver = false): readonly string[] {
  const lines: string[] = [];
  for (let piece = reader.peek(isOver); piece !== undefined; piece = reader.peek(isOver)) {
    lines.push(`${piece.timestamp?.seconds} ${Buffer.from(piece.data).toString().trimEnd()}`);
    reader.take();
  }
  return lines;
}

test("output that exceeds the size limit is rotated", () => {
  writeFileSync(file.path, Buffer.alloc(logBytesMax + 1));
  file.trim(1000);
  expect(statSync(file.path).size).toBe(0);
  expect(statSync(`${file.path}.1`).size).toBe(logBytesMax + 1);
});

test.each([
  [logBytesMax + 1, logBytesMax + 5],
  [2 * logBytesMax, 2 * logBytesMax],
])(
  "output that arrives while %i bytes are rotated is kept once, within the limit",
  (size, kept) => {
    class BusyFile extends OutputFile {
      override mark(now: number) {
        const mark = super.mark(now);
        appendFileSync(this.path, "late");
        return mark;
      }
    }
    writeFileSync(file.path, Buffer.alloc(size, "x"));
    new BusyFile(file.path).trim(1000);
    const text = readFileSync(`${file.path}.1`, "latin1");
    expect([text.length, text.slice(-5)]).toEqual([kept, "xlate"]);
  },
);

test("short output is not rotated", () => {
  writeFileSync(file.path, "short");
  file.trim(1000);
  expect(readFileSync(file.path, "utf8")).toBe("short");
});

test("only the tail is kept of output that is too large to copy", () => {
  writeFileSync(file.path, "begin");
  truncateSync(file.path, 64 * logBytesMax);
  appendFileSync(file.path, "end");
  file.trim(1000);
  const kept = readFileSync(`${file.path}.1`);
  expect(kept.length).toBe(2 * logBytesMax);
  expect(kept.subarray(-3).toString()).toBe("end");
});

test("a line is timestamped when its end is first seen", () => {
  const reader = new OutputReader(file, "LOG_STREAM_STDOUT");
  appendFileSync(file.path, "one\ntw");
  file.mark(1000);
  expect(readLines(reader)).toEqual(["1 one"]);
  appendFileSync(file.path, "o\nthree");
  file.mark(2000);
  expect(readLines(reader)).toEqual(["2 two"]);
  expect(readLines(reader, true)).toEqual(["2 three"]);
  expect(readLines(new OutputReader(file, "LOG_STREAM_STDOUT"))).toEqual(["1 one", "2 two"]);
});

test("a reader keeps its position when the file is truncated during the read", () => {
  const reader = new OutputReader(file, "LOG_STREAM_STDOUT");
  appendFileSync(file.path, `one\n${"x".repeat(10)}\n`);
  file.mark(1000);
  expect(reader.peek(false)?.data.length).toBe(4);
  reader.take();
  appendFileSync(file.path, `${`${"y".repeat(1023)}\n`.repeat(logBytesMax / 1024)}two\n`);
  file.trim(2000);
  appendFileSync(file.path, "three\n");
  file.mark(3000);
  const lines = readLines(reader);
  expect(lines.length).toBe(1 + logBytesMax / 1024 + 2);
  expect([lines[0], ...lines.slice(-2)]).toEqual([`1 ${"x".repeat(10)}`, "2 two", "3 three"]);
});

test("a slow reader skips discarded output and gets the rest", () => {
  const reader = new OutputReader(file, "LOG_STREAM_STDOUT");
  for (const second of [1, 2, 3]) {
    appendFileSync(file.path, Buffer.alloc(logBytesMax, "x"));
    appendFileSync(file.path, `\nline ${second}\n`);
    file.trim(second * 1000);
  }
  const lines = readLines(reader);
  expect(lines.at(-1)).toBe("3 line 3");
  expect(lines).not.toContain("2 line 2");
});

test("frequent small writes do not fill the disk with timestamps", () => {
  appendFileSync(file.path, Buffer.alloc(marksMax + 1, "x"));
  const marks = Array.from({ length: marksMax + 1 }, (_, index) => [1000, 0, index + 1]);
  writeFileSync(`${file.path}.times`, new Uint8Array(Float64Array.from(marks.flat()).buffer));
  file.trim(2000);
  expect(statSync(file.path).size).toBe(0);
  expect(statSync(`${file.path}.times`).size).toBeLessThan((marksMax * 24) / 2 + 100);
  appendFileSync(file.path, "end\n");
  file.mark(3000);
  const lines = readLines(new OutputReader(file, "LOG_STREAM_STDOUT"));
  expect(lines.at(-1)).toMatch(/^3 x*end$/);
});
