import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { Turns } from "./turns.ts";

test("waiters are released in order, a few per event loop tick, also after the queue empties", async () => {
  const turns = new Turns(2);
  const gone: number[] = [];
  for (const number of [1, 2, 3]) void turns.next().then(() => gone.push(number));
  await setImmediate();
  expect(gone).toEqual([1, 2]);
  await setImmediate();
  expect(gone).toEqual([1, 2, 3]);
  await turns.next().then(() => gone.push(4));
  expect(gone).toEqual([1, 2, 3, 4]);
});
