// Shares the event loop among long computations, such as dry runs. However many are in progress, each turn of the loop
// runs a slice of only one of them, so heartbeats and writes are served in between.
import { setImmediate, setTimeout } from "node:timers/promises";
import type { Millis } from "../../core/lib/time.ts";

const sliceMs: Millis = 10;
/** A write needs several turns of the loop, so a longer turn is followed by a pause of the same length. */
const longTurnMs: Millis = 50;
const pauseMsMax: Millis = 1000;

/** Resolves when the last caller has had its turn. Like the event loop, it belongs to the whole process. */
let lastTurn: Promise<void> = Promise.resolve();

/** Resolves for one caller in each turn of the event loop, in the order of the calls. */
export function takeTurn(): Promise<void> {
  const turn = lastTurn;
  lastTurn = turn.then(async () => {
    const begunAt = performance.now();
    await setImmediate();
    const tookMs = performance.now() - begunAt;
    if (tookMs > longTurnMs) await setTimeout(Math.min(tookMs, pauseMsMax));
  });
  return turn;
}

/** Runs the work to its end. Returns undefined if the signal is aborted first. */
export function runInSlices<T>(work: Generator<void, T>): Promise<T>;
export function runInSlices<T>(
  work: Generator<void, T>,
  signal: AbortSignal,
): Promise<T | undefined>;
export async function runInSlices<T>(
  work: Generator<void, T>,
  signal?: AbortSignal,
): Promise<T | undefined> {
  for (await takeTurn(); !signal?.aborted; await takeTurn()) {
    const endsAt = performance.now() + sliceMs;
    let step = work.next();
    while (!step.done && performance.now() < endsAt) step = work.next();
    if (step.done) return step.value;
  }
  return undefined;
}
