import { expect, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { pause } from "../../../base/pause.ts";
import { PullTally } from "./pull-progress.ts";
import { restartStalled } from "./restart-stalled.ts";

const download = (current) => ({ status: "Downloading", progressDetail: { current, total: 999 } });

/** Runs a pull that needs 100 s and reports once a second. Returns the second in which each attempt began. */
async function listAttempts(report, canceledAt = Infinity) {
  const [clock, cancel] = [new ManualClock({ isEager: true }), new AbortController()];
  const [startMs, starts] = [clock.now(), []];
  const pull = { tally: new PullTally(), signal: cancel.signal };
  const attempt = async ({ signal, tally }) => {
    starts.push(Math.round((clock.now() - startMs) / 1000));
    for (let second = 0; second < 100; second += 1) {
      for (const line of report(second, starts.length)) tally.add({ id: "layer", ...line });
      await pause(clock, 1000, signal);
      if (clock.now() - startMs >= canceledAt * 1000) cancel.abort();
      signal.throwIfAborted();
    }
  };
  const options = { clock, countAllChanges: () => pull.tally.changeCount, stalled() {} };
  await restartStalled(pull, attempt, options).catch(() => starts.push("failed"));
  return starts;
}

const withLayer = (report) => (second, attempt) =>
  second === 0 ? [{ status: "Pulling fs layer" }] : [report(second, attempt)];

test("a slow download and a silent extraction are left alone", async () => {
  expect(await listAttempts(withLayer(download))).toEqual([0]);
  expect(await listAttempts(withLayer(() => ({ status: "Download complete" })))).toEqual([0]);
});

test("a repeated report is no progress", async () => {
  const report = withLayer((second, attempt) => download(attempt === 1 ? 1 : second));
  expect(await listAttempts(report)).toEqual([0, 30]);
});

test("a registry that is slow to respond gets enough time in the end", async () => {
  expect(await listAttempts(() => [])).toEqual([0, 15, 45, 105]);
});

test("a canceled pull is not restarted", async () => {
  expect(await listAttempts(() => [], 20)).toEqual([0, 15, "failed"]);
});
