import { setImmediate } from "node:timers/promises";
import { taskMarkers } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { sweepIntervalMs, sweepStaging } from "./staging-sweeper.ts";

test("a copy is kept while its task is held, and then removed as soon as the engine can", async () => {
  const clock = new ManualClock();
  const volumes = new Set(["data", "data.incoming-1"]);
  const annotations = { labels: { [taskMarkers.move]: "planned" } };
  const held = aTask({ desiredState: "READY", annotations });
  const state = { isHeld: true, isFull: false };
  const removeVolume = async (name: string): Promise<void> => {
    if (state.isFull) throw new Error("no space left on device");
    volumes.delete(name);
  };
  const swept = sweepStaging("data.incoming-1", "move", {
    engine: { removeVolume, findVolume: async (name) => (volumes.has(name) ? {} : undefined) },
    tasks: () => (state.isHeld ? [held] : []),
    findLease: () => undefined,
    clock,
    log: silentLogger,
    signal: new AbortController().signal,
  });
  for (const change of [{}, { isHeld: false, isFull: true }, { isFull: false }]) {
    expect(volumes.size).toBe(2);
    Object.assign(state, change);
    clock.advance(sweepIntervalMs);
    await setImmediate();
  }
  await swept;
  expect([...volumes]).toEqual(["data"]);
});
