import { expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { withLastAnswer } from "./last-answer.ts";

test("the previous address is used only while a lookup is late", async () => {
  const clock = new ManualClock();
  const pending: ((error: null, address: string) => void)[] = [];
  const lookup = withLastAnswer((_host, _options, done) => pending.push(done), clock);
  const found: unknown[] = [];
  const ask = async (): Promise<void> => lookup("manager", {}, (_, address) => found.push(address));
  await ask();
  clock.advance(5000);
  pending.shift()?.(null, "first");
  await ask();
  clock.advance(1000);
  await ask();
  expect(pending).toHaveLength(1);
  pending.shift()?.(null, "late");
  await ask();
  pending.shift()?.(null, "new");
  expect(found).toEqual(["first", "first", "first", "new"]);
});
