import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Rows } from "./rows.ts";

test("rows match a plain array, and copies are isolated from later writes", async () => {
  const writes = fc.array(fc.tuple(fc.nat(40_000), fc.option(fc.nat(), { nil: undefined })));
  await fc.assert(
    fc.property(fc.array(writes, { maxLength: 8 }), (rounds) => {
      let rows = new Rows<number>();
      let model = new Map<number, number | undefined>();
      const copies: [Rows<number>, typeof model][] = [];
      for (const [position, round] of rounds.entries()) {
        const copy = rows.clone();
        copies.push([rows, model]);
        // Both sides of a clone go on, in turns.
        if (position % 2 === 0) rows = copy;
        else copies[position] = [copy, model];
        model = new Map(model);
        for (const [row, value] of round) {
          rows.set(row, value);
          model.set(row, value);
        }
      }
      for (const [copy, expected] of [...copies, [rows, model] as const]) {
        for (const row of model.keys()) expect(copy.get(row)).toBe(expected.get(row));
      }
    }),
    { numRuns: 100 },
  );
});

test("an unwritten row is undefined", () => {
  const rows = new Rows<string>();
  rows.set(33, "a");
  expect([0, 1, 33, 34, 1024, 2 ** 30].map((row) => rows.get(row))).toEqual([
    undefined,
    undefined,
    "a",
    undefined,
    undefined,
    undefined,
  ]);
});
