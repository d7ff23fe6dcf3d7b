import { expect, test } from "vitest";
import { Profiler } from "./profiles.ts";

const never = new AbortController().signal;

function seconds(value: string): URLSearchParams {
  return new URLSearchParams({ seconds: value });
}

test("one profile is recorded at a time, until its client disconnects", async () => {
  const profiler = new Profiler();
  const gone = new AbortController();
  const recording = profiler.record("cpu", seconds("300"), gone.signal);
  await expect(profiler.record("heap", seconds("1"), never)).rejects.toMatchObject({ status: 409 });
  gone.abort();
  await expect(recording).rejects.toThrow("aborted");
  await profiler.record("heap", seconds("0.001"), never);
});

test.each(["0", "301", "-1", "x"])("%s seconds are refused", async (value) => {
  const recorded = new Profiler().record("cpu", seconds(value), never);
  await expect(recorded).rejects.toMatchObject({ status: 400 });
});
