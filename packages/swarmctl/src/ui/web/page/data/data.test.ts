import * as fc from "fast-check";
import { expect, test } from "vitest";
import { logLinesMax } from "../../../../view-model/log-limits.ts";
import type { LogLine, SearchListener } from "../../../../view-model/session.ts";
import { LogBuffer, lineCharactersMax } from "./log-buffer.ts";
import { collectFile, fileCharactersMax, toTimeRange } from "./log-search.ts";
import { byName, filterRows, reorder } from "./order.ts";

const line = (at: number, text = ""): LogLine => ({
  at,
  text,
  taskId: "t",
  task: "web.1",
  stream: "stdout",
});

test("the log buffer keeps only the newest lines, in time order", () => {
  const buffer = new LogBuffer();
  buffer.add(Array.from({ length: logLinesMax }, (_, index) => line(2 * index)));
  buffer.add([line(1), line(5)]);
  expect(buffer.lines).toHaveLength(logLinesMax);
  expect(buffer.lines.slice(0, 4).map(({ at }) => at)).toEqual([2, 4, 5, 6]);
});

test("the log buffer truncates a long line and says so", () => {
  const buffer = new LogBuffer();
  buffer.add([line(0, "x".repeat(lineCharactersMax + 1))]);
  expect(buffer.lines[0]?.text).toBe(`${"x".repeat(lineCharactersMax)} [truncated]`);
});

test("reordering gives the same names as sorting, whatever the previous rows were", async () => {
  const row = fc.record({ id: fc.nat(9).map(String), name: fc.nat(99).map(String) });
  const rows = fc.uniqueArray(row, { selector: ({ id }) => id });
  await fc.assert(
    fc.property(rows, rows, (before, after) => {
      const ordered = reorder(before, new Map(after.map((item) => [item.id, item])), byName);
      expect(ordered.map(({ name }) => Number(name))).toEqual(
        after.map(({ name }) => Number(name)).sort((left, right) => left - right),
      );
    }),
    { seed: 1 },
  );
});

test("a filter requires every word, in any case and order", () => {
  expect(filterRows(["Shop web", "shop db", "web"], " WEB shop", String)).toEqual(["Shop web"]);
});

test("yesterday is the previous calendar day, and a custom range may be open", () => {
  const range = (query: string) =>
    toTimeRange(new URLSearchParams(query), new Date(2026, 2, 1, 9).getTime());
  expect(range("range=yesterday")).toEqual({
    since: new Date(2026, 1, 28).getTime(),
    until: new Date(2026, 2, 1).getTime() - 1,
  });
  expect(range("range=1h")).toEqual({ since: new Date(2026, 2, 1, 8).getTime() });
  expect(range("range=custom&from=x&to=1970-01-01T00:01Z")).toEqual({ until: 60_000 });
});

test("a download stops its search at the size limit, and the file says so", () => {
  let listener: SearchListener | undefined;
  let parts: readonly string[] = [];
  const searchLogs = (_: unknown, given: SearchListener) => {
    listener = given;
    return () => {
      listener = undefined;
    };
  };
  collectFile({ searchLogs }, { kind: "task", id: "t", text: "" }, (outcome) => {
    if (outcome.ok) parts = outcome.value.parts;
  });
  const text = "x".repeat(fileCharactersMax / 10);
  for (let at = 0; at < 20; at += 1)
    void listener?.onData([{ at, task: "web.1", taskId: "t", stream: "stdout", text }]);
  expect(listener).toBeUndefined();
  expect(parts.slice(9)).toEqual([expect.stringMatching(/^# Incomplete: the download stops/)]);
});
