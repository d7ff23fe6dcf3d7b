import { expect, test } from "vitest";
import { runInSlices, takeTurn } from "./take-turn.ts";

test("concurrent callers take turns, each in its own turn of the event loop", async () => {
  let loopCount = 0;
  const count = (): void => {
    loopCount += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  const turns: { readonly name: string; readonly loopCount: number }[] = [];
  const work = async (name: string): Promise<void> => {
    for (let left = 3; left > 0; left -= 1) {
      await takeTurn();
      turns.push({ name, loopCount });
    }
  };
  await Promise.all(["a", "b", "c"].map(work));
  clearImmediate(next);
  expect(turns.map(({ name }) => name).join("")).toBe("abcabcabc");
  expect(new Set(turns.map((turn) => turn.loopCount)).size).toBe(turns.length);
});

test("endless work lets other work finish, and stops when it is aborted", async () => {
  const abort = new AbortController();
  function* count(last: number): Generator<void, number> {
    for (let number = 0; number < last; number += 1) yield;
    return last;
  }
  const endless = runInSlices(count(Number.POSITIVE_INFINITY), abort.signal);
  expect(await runInSlices(count(3))).toBe(3);
  abort.abort();
  expect(await endless).toBeUndefined();
});
