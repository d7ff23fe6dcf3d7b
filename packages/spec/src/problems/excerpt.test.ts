import { getCodec } from "@swarmkit/proto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { keepCause } from "../text/excerpts.ts";
import { Excerpt } from "./excerpt.ts";

const task = getCodec("Task").create({ spec: { container: { image: "app" } } });

function read(pieces: readonly string[]): string {
  const queue = [...pieces];
  const excerpt = new Excerpt(task, () => queue.shift() ?? "");
  for (const _ of pieces) excerpt.add([getCodec("LogMessage").create({})]);
  return excerpt.text;
}

test("an excerpt is the last ten lines, each cut at 500 characters, however the log arrives", async () => {
  const line = fc.tuple(fc.stringMatching(/^[a-z]{1,3}$/), fc.constantFrom(1, 166, 250, 500, 4000));
  const lines = fc.array(
    line.map(([word, count]) => word.repeat(count)),
    { maxLength: 70, size: "max" },
  );
  const property = fc.asyncProperty(
    lines,
    fc.integer({ min: 50, max: 20_000 }),
    async (all, size) => {
      const pieces = `${all.join("\n")}\n`.match(new RegExp(`[^]{1,${size}}`, "g")) ?? [];
      const wanted = all.slice(-10).map((it) => (it.length > 500 ? `${it.slice(0, 500)}...` : it));
      expect(read(pieces)).toBe(wanted.join("\n"));
    },
  );
  await fc.assert(property, { numRuns: 50 });
});

test("a stack trace does not displace its cause, and colors do not split a value", () => {
  const frames = "    at run (app.js:1:1)\r\n".repeat(20);
  const log = `starting\r\nError: no \u001b[31mdata\u001b[0mbase\r\n${frames}\r\nNode.js v26\r\n`;
  const lines = read([log]).split("\n");
  expect(lines).toEqual(["starting", "Error: no database", "Node.js v26"]);
  expect([1, 3, 4].map((count) => keepCause(lines, count))).toEqual([[lines[1]], lines, lines]);
  expect(keepCause(["a", "b", "c"], 2)).toEqual(["b", "c"]);
});

test("the lines of stdout and stderr are in the order of their timestamps", () => {
  const queue = ["FATAL: bad config\n", "starting\n"];
  const excerpt = new Excerpt(task, () => queue.shift() ?? "");
  for (const nanos of [9000, 2000])
    excerpt.add([getCodec("LogMessage").create({ timestamp: { seconds: 1.8e9, nanos } })]);
  expect(excerpt.text).toBe("starting\nFATAL: bad config");
});
