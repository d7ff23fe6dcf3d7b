import { expect, test } from "vitest";
import { formatElapsed, formatTransfer } from "./progress.ts";
import { formatTable } from "./table.ts";

test.each([
  [-5, "0.0s"],
  [999, "0.9s"],
  [59_999, "59s"],
  [65_000, "1m05s"],
  [3_600_000, "1h00m"],
])("%d ms is shown as %s", (elapsedMs, text) => {
  expect(formatElapsed(elapsedMs)).toBe(text);
});

test("a transfer has a percentage only while its total is plausible", () => {
  expect([0, 512, 4096].map((total) => formatTransfer(1024, total))).toEqual([
    "1 KiB",
    "1 KiB",
    "25%, 1 KiB of 4 KiB",
  ]);
  expect(formatTransfer(0, 4096)).toBe("4 KiB in total");
});

test("a table has short digests on a terminal, however wide", () => {
  const image = `web:1@sha256:${"0123456789abcdef".repeat(4)}`;
  const table = { columns: ["Image"], rows: [[image]] };
  expect(formatTable(table, 400)).toContain("web:1@sha256:0123456789ab\n");
  expect(formatTable(table)).toContain(image);
});
