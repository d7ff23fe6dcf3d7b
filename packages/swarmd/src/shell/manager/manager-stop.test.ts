// A manager that is stopped while it starts: a demotion may come at any moment, and the process lives on.
import { connect } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type Clock, systemClock } from "../base/clock.ts";
import { makeTempDir } from "./raft/testing/temp-dir.ts";
import { createManager } from "./testing/real-managers.ts";

let directory: ReturnType<typeof makeTempDir>;
/** Timers that are armed. */
let timers: Set<object>;

const clock: Clock = {
  now: () => systemClock.now(),
  setTimer: (atMs, fire) => {
    const timer = {};
    timers.add(timer);
    const cancel = systemClock.setTimer(atMs, () => {
      timers.delete(timer);
      fire();
    });
    return () => {
      timers.delete(timer);
      cancel();
    };
  },
};

beforeEach(() => {
  directory = makeTempDir();
  timers = new Set();
});
afterEach(() => directory.remove());

test("a manager that is stopped at any point of startup leaves nothing running", async () => {
  for (let turns = 0, hasStarted = false; !hasStarted; turns = turns * 2 + 1) {
    const { manager, flags, fatal } = await createManager({
      path: `${directory.path}/${turns}`,
      clock,
    });
    const starting = manager.start().then(
      () => {
        hasStarted = true;
        return "serving";
      },
      () => "given up",
    );
    for (let turn = 0; turn < turns; turn += 1) await new Promise(setImmediate);
    const expected = hasStarted ? "serving" : "given up";
    await manager.stop();
    expect(await starting, `after ${turns} turns`).toBe(expected);
    expect(timers.size, `after ${turns} turns`).toBe(0);
    expect(await isListening(flags.listenControlApi), `after ${turns} turns`).toBe(false);
    expect(fatal).toEqual([]);
  }
});

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on("error", () => resolve(false));
  });
}
