import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { createPrng } from "../../../core/lib/prng.ts";
import { uncommittedBytesMax } from "../../../core/replica/raft-node.ts";
import type { AppliedEntry } from "../../../core/replica/replica-host.ts";
import { type CancelTimer, systemClock } from "../../base/clock.ts";
import type { RaftDriverOptions } from "./raft-driver.ts";
import { MemoryDisk, systemError } from "./testing/memory-disk.ts";
import { openLeader, RecordingHost } from "./testing/recording-host.ts";

const segmentBytes = 16_384;
const policy = { snapshotIntervalEntries: 12, slowFollowerEntries: 3, segmentBytes: 2048 };

/** Proposes texts in bursts of changing size until `count` are applied or the disk fails. */
async function work(
  files: MemoryDisk,
  count: number,
  prng: () => number,
  pace: Partial<RaftDriverOptions> = {},
): Promise<RecordingHost> {
  const host = new RecordingHost();
  const opening = openLeader("/raft", { ...policy, ...pace, files }, host);
  const opened = await opening.catch(() => undefined);
  if (opened === undefined) return host;
  const { driver } = opened;
  let proposed = host.applied.length;
  while (host.applied.length < count && host.failure === undefined) {
    for (let burst = Math.floor(prng() * 8); burst >= 0; burst -= 1) {
      const text = `${proposed} ${"x".repeat(Math.floor(prng() * 200))}`;
      if (driver.replica.propose(Buffer.from(text)).ok) proposed += 1;
    }
    await host.until(() => host.applied.length >= proposed || host.failure !== undefined);
  }
  await driver.stop().catch(() => undefined);
  return host;
}

/** Every text in order of its number, none missing, none twice. */
const expectSequence = (applied: readonly string[]): void => {
  expect(applied.map((text) => Number.parseInt(text, 10))).toEqual(
    applied.map((_, index) => index),
  );
};

/** Each look at the clock is later than a turn may last, and ticks write what is sealed by then. */
function slowPace(): Partial<RaftDriverOptions> {
  let lateMs = 0;
  const now = (): number => {
    lateMs += 11;
    return systemClock.now() + lateMs;
  };
  const setTimer = (_: number, fire: () => void): CancelTimer => systemClock.setTimer(0, fire);
  return { clock: { now, setTimer }, tickMs: 1 };
}

test.each([
  ["", () => ({})],
  [", also of a write in pieces", slowPace],
])(
  "after a kill or power loss at any step%s, the driver restarts with all applied entries",
  async (_, pace) => {
    const prng = createPrng(3);
    for (let step = 1; ; step += 1) {
      const disk = new MemoryDisk();
      let count = 0;
      disk.fault = () => {
        count += 1;
        return count > step ? new Error("killed") : undefined;
      };
      const host = await work(disk, 40, createPrng(step), pace());
      expectSequence(host.applied);
      const left = step % 2 === 0 ? disk.copy() : disk.copyAfterPowerLoss(prng);
      const restarted = await openLeader("/raft", { ...policy, files: left });
      expect(restarted.host.failure, `step ${step}`).toBeUndefined();
      expectSequence(restarted.host.applied);
      const recovered = restarted.host.applied;
      expect(recovered.slice(0, host.applied.length), `step ${step}`).toEqual(host.applied);
      expect(restarted.driver.replica.membership.members()).toHaveLength(1);
      await restarted.driver.stop();
      if (count <= step) return;
    }
  },
);

test("repeated kills never lose or duplicate an entry", async () => {
  let disk = new MemoryDisk();
  const prng = createPrng(11);
  let applied: readonly string[] = [];
  for (let round = 0; round < 60; round += 1) {
    let stepsLeft = 20 + Math.floor(prng() * 120);
    disk.fault = () => {
      stepsLeft -= 1;
      return stepsLeft < 0 ? new Error("killed") : undefined;
    };
    const host = await work(disk, applied.length + 50, prng);
    // A kill before the restart was complete shows nothing new.
    if (host.applied.length >= applied.length) {
      expect(host.applied.slice(0, applied.length)).toEqual(applied);
      applied = [...host.applied];
    }
    expectSequence(applied);
    disk = prng() < 0.5 ? disk.copy() : disk.copyAfterPowerLoss(prng);
  }
  expect(applied.length).toBeGreaterThan(200);
});

test("a failed fdatasync ends leadership, then the driver, and nothing is applied", async () => {
  const files = new MemoryDisk();
  const { driver, host } = await openLeader("/raft", { files, segmentBytes });
  files.fault = (operation) => (operation === "datasync" ? systemError("EIO") : undefined);
  expect(driver.replica.propose(Buffer.from("lost"))).toMatchObject({ ok: true });
  await host.until(() => host.failure !== undefined);
  expect(host.failure).toMatchObject({
    code: "disk-failed",
    message: expect.stringMatching(/^cannot write the Raft log \/raft\/wal-v3-encrypted\/0{16}-/),
  });
  expect(host.leaderships).toEqual([true, false]);
  expect(host.applied).toEqual([]);
  expect(driver.replica.propose(Buffer.from("late"))).toEqual({ ok: false, reason: "stopped" });
  await driver.stop();
});

test.each([0, 1, 2, 3])(
  "a disk that is full at random times loses nothing: seed %i",
  async (seed) => {
    const [files, prng] = [new MemoryDisk(), createPrng(seed)];
    const hurried = {
      ...systemClock,
      setTimer: (atMs, fire) => systemClock.setTimer(Math.min(atMs, systemClock.now() + 2), fire),
    };
    const options = { files, clock: hurried, segmentBytes: 512, electionTicks: 10_000 };
    const { driver, host } = await openLeader("/raft", options);
    const refused = new Set();
    files.fault = (operation) => {
      if (!["open", "write"].includes(operation) || prng() < 0.5) return undefined;
      refused.add(operation);
      return systemError("ENOSPC");
    };
    for (let index = 0; index < 40; index += 1) {
      driver.replica.propose(Buffer.from(`${index}`));
      await host.until(() => host.applied.length > index || host.failure !== undefined);
    }
    const disk = files.copyAfterPowerLoss(prng);
    await driver.stop();
    expect([host.failure, refused.size]).toEqual([undefined, 2]);
    const restarted = await openLeader("/raft", { files: disk, segmentBytes: 512 });
    expect(restarted.host.applied).toEqual(host.applied);
    await restarted.driver.stop();
  },
);

test.each([
  ["frees up", ["kept", "torn"]],
  ["stays full", ["kept"]],
])("a write that fits only in part is whole or absent if the disk %s", async (_, expected) => {
  const files = new MemoryDisk();
  const { driver, host } = await openLeader("/raft", { files, segmentBytes });
  driver.replica.propose(Buffer.from("kept"));
  await host.until(() => host.applied.length === 1);
  files.failWriteAfter(30, systemError("ENOSPC"));
  const [fail, refused] = [files.fault, Promise.withResolvers<void>()];
  files.fault = (operation, path) => {
    const error = fail(operation, path);
    if (error !== undefined) refused.resolve();
    return error;
  };
  driver.replica.propose(Buffer.from("torn"));
  await refused.promise;
  if (expected.includes("torn")) files.fault = () => undefined;
  await host.until(() => host.applied.length === expected.length);
  await driver.stop();
  expect([host.failure, host.applied]).toEqual([undefined, expected]);
  const restarted = await openLeader("/raft", { files: files.copy(), segmentBytes });
  expect(restarted.host.applied).toEqual(expected);
  await restarted.driver.stop();
});

test("a failed snapshot save does not stop the driver", async () => {
  const files = new MemoryDisk();
  const { driver, host } = await openLeader("/raft", {
    files,
    segmentBytes,
    snapshotIntervalEntries: 5,
  });
  let failures = 0;
  files.fault = (operation, path) => {
    if (operation !== "open" || !path.includes("/snap-v3-encrypted/")) return undefined;
    failures += 1;
    return systemError("ENOSPC");
  };
  for (let index = 0; index < 20; index += 1) {
    driver.replica.propose(Buffer.from(`${index}`));
    await host.until(() => host.applied.length > index);
  }
  await driver.stop();
  expect(failures).toBeGreaterThan(0);
  expect(host.failure).toBeUndefined();
  const restarted = await openLeader("/raft", { files: files.copy(), segmentBytes });
  expectSequence(restarted.host.applied);
  expect(restarted.host.applied).toHaveLength(20);
  await restarted.driver.stop();
});

test("proposals beyond the in-flight limit are rejected until some are applied", async () => {
  const { driver, host } = await openLeader("/raft", { files: new MemoryDisk(), segmentBytes });
  const data = Buffer.alloc(1024 * 1024, "x");
  let accepted = 0;
  while (driver.replica.propose(data).ok) accepted += 1;
  expect(accepted).toBe(Math.floor(uncommittedBytesMax / (data.length + 32)));
  expect(driver.replica.propose(data)).toEqual({ ok: false, reason: "queue-full" });
  await host.until(() => host.applied.length === accepted);
  // The loop takes note of what was applied within the same turn.
  await setImmediate();
  expect(driver.replica.propose(Buffer.from("again"))).toMatchObject({ ok: true });
  await driver.stop();
});

test("slow encryption of entries yields to the event loop before they are written", async () => {
  const files = new MemoryDisk();
  let isSlow = false;
  let lateMs = 0;
  const now = (): number => {
    if (isSlow) lateMs += 11;
    return systemClock.now() + lateMs;
  };
  const clock = { ...systemClock, now };
  // Ticks write too.
  const { driver, host } = await openLeader("/raft", { files, clock, tickMs: 60_000 });
  const order: string[] = [];
  files.fault = (operation) => {
    if (operation === "write") order.push("write");
    return undefined;
  };
  isSlow = true;
  for (const text of ["0", "1", "2", "3"]) driver.replica.propose(Buffer.from(text));
  for (const turn of [1, 2, 3]) {
    await setImmediate();
    order.push(`turn ${turn}`);
  }
  await host.until(() => host.applied.length === 4);
  expect(order.slice(0, 4)).toEqual(["turn 1", "turn 2", "turn 3", "write"]);
  await driver.stop();
});

test.each([
  ["one has", 1, 4],
  ["many have", 8, 1],
])(
  "when %s written at once, writes over four event loop ticks are batched as expected",
  async (_, together, expected) => {
    const files = new MemoryDisk();
    // No time passes, so that no turn is long, nothing waits for too long, and no tick writes.
    const nowMs = systemClock.now();
    const options = {
      files,
      segmentBytes,
      tickMs: 60_000,
      clock: { ...systemClock, now: () => nowMs },
    };
    const { driver, host } = await openLeader("/raft", options);
    for (let count = 0; count < together; count += 1)
      driver.replica.propose(Buffer.from("earlier"));
    await host.until(() => host.applied.length === together);
    let writes = 0;
    files.fault = (operation) => {
      if (operation === "write") writes += 1;
      return undefined;
    };
    for (const text of ["0", "1", "2", "3"]) {
      const turn = setImmediate();
      driver.replica.propose(Buffer.from(text));
      await turn;
    }
    await host.until(() => host.applied.length === together + 4);
    expect(writes).toBe(expected);
    await driver.stop();
  },
);

test("entries are applied while later ones are being written to disk", async () => {
  const files = new MemoryDisk();
  const order: string[] = [];
  class Watcher extends RecordingHost {
    override applyEntry(entry: AppliedEntry): void {
      super.applyEntry(entry);
      order.push(`apply ${this.applied.at(-1)}`);
    }
  }
  // Ticks write too.
  const options = { files, segmentBytes, tickMs: 60_000 };
  const { driver, host } = await openLeader("/raft", options, new Watcher());
  files.fault = (operation) => {
    if (operation !== "write") return undefined;
    order.push("write");
    if (order.length === 1) driver.replica.propose(Buffer.from("second"));
    return undefined;
  };
  driver.replica.propose(Buffer.from("first"));
  await host.until(() => host.applied.length === 2);
  expect(order.slice(0, 3)).toEqual(["write", "write", "apply first"]);
  await driver.stop();
});

test("a failure to apply an entry stops the driver", async () => {
  class FailingHost extends RecordingHost {
    override applyEntry(): void {
      throw new Error("broken invariant");
    }
  }
  const files = new MemoryDisk();
  const { driver, host } = await openLeader("/raft", { files, segmentBytes }, new FailingHost());
  driver.replica.propose(Buffer.from("poison"));
  await host.until(() => host.failure !== undefined);
  expect(host.failure?.message).toBe("broken invariant");
  await driver.stop();
});

test("nothing is proposed before leadership is visible or after a stop", async () => {
  const files = new MemoryDisk();
  const early: unknown[] = [];
  class EagerHost extends RecordingHost {
    override leadershipChanged(isLeader: boolean): void {
      super.leadershipChanged(isLeader);
      if (isLeader) early.push(this.applied.length);
    }
  }
  const first = await openLeader("/raft", { files, segmentBytes });
  for (let index = 0; index < 5; index += 1) first.driver.replica.propose(Buffer.from(`${index}`));
  await first.host.until(() => first.host.applied.length === 5);
  await first.driver.stop();
  const second = await openLeader("/raft", { files, segmentBytes }, new EagerHost());
  expect(early).toEqual([5]);
  await second.driver.stop();
  expect(second.driver.replica.propose(Buffer.from("late"))).toEqual({
    ok: false,
    reason: "stopped",
  });
});
