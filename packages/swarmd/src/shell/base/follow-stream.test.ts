import { expect, test } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { followStream } from "./follow-stream.ts";
import { RefusalError } from "./refusal-error.ts";

/** Each list is one stream. The message "abort" aborts the signal. */
async function follow(...streams: (string | Error)[][]): Promise<string[]> {
  const seen: string[] = [];
  const abort = new AbortController();
  await followStream<string>({
    clock: new ManualClock({ isEager: true }),
    signal: abort.signal,
    async *open() {
      for (const item of streams.shift() ?? ["abort"]) {
        if (item instanceof Error) throw item;
        yield item;
      }
    },
    receive: (message) => {
      seen.push(message);
      if (message === "abort") abort.abort();
    },
    failed: () => seen.push("failed"),
    unimplemented: () => void seen.push("unimplemented"),
  });
  return seen;
}

test("reopens a stream that closes or fails, but not one that the manager lacks", async () => {
  const seen = await follow(
    ["a"],
    ["b", new Error("lost")],
    [new RefusalError("unimplemented", "")],
  );
  expect(seen).toEqual(["a", "b", "failed", "unimplemented"]);
});

test.each(["late", new Error("canceled")])("ignores %s after the abort", async (item) => {
  expect(await follow(["abort", item])).toEqual(["abort"]);
});
