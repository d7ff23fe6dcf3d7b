import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aTask, aVolume } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { lockDelayMs, VolumeManager } from "../csi/volume-manager.ts";
import { LeaderJobs } from "./leader-jobs.ts";

const failure = { ok: false, message: "disk full" } as const;

/** A manager with one volume that has not been created yet. */
class World {
  isLeading = true;
  readonly harness = new ComponentHarness([]);
  readonly volumes = new LeaderJobs(
    {
      view: () => this.harness.view,
      batch: (run) => {
        if (this.isLeading) this.harness.batch(run);
        return this.isLeading;
      },
    },
    (now) => new VolumeManager(now + lockDelayMs),
  );

  constructor() {
    this.harness.create("volume", aVolume({ volumeInfo: undefined }));
  }

  get now(): number {
    return this.harness.now;
  }
}

test("each time of leading asks for the calls again, and knows nothing of earlier ones", () => {
  const { now, volumes } = new World();
  const [first] = volumes.start(now);
  if (first === undefined) throw new Error("nothing was asked for");
  volumes.stop();
  expect(volumes.finished(first, failure, now)).toEqual([]);
  const [second] = volumes.start(now);
  expect(second?.job).toEqual(first.job);
  expect(volumes.finished(first, failure, now)).toEqual([]);
  expect(volumes.nextDeadline()).toBe(now + lockDelayMs);
});

test("a new leader deletes no volume while the last one may still have it made", () => {
  const { harness, now, volumes } = new World();
  harness.patch("volume", "volume-1", { pendingDelete: true });
  const [create] = volumes.start(now);
  if (create === undefined) throw new Error("nothing was asked for");
  expect(create.job.kind).toBe("create");
  const volumeInfo = getCodec("VolumeInfo").create({ volumeId: "disk-1" });
  expect(volumes.finished(create, { ok: true, volumeInfo }, now)).toEqual([]);
  harness.settle();
  expect(volumes.tick(now + lockDelayMs - 1)).toEqual([]);
  expect(volumes.nextDeadline()).toBe(now + lockDelayMs);
  expect(volumes.tick(now + lockDelayMs)).toMatchObject([{ job: { kind: "delete" } }]);
  expect(volumes.nextDeadline()).toBeUndefined();
});

test("commits of other things make nobody look at the volumes", () => {
  const { harness, now, volumes } = new World();
  const [call] = volumes.start(now);
  if (call === undefined) throw new Error("nothing was asked for");
  expect(volumes.finished(call, failure, now)).toEqual([]);
  const retryAt = volumes.nextDeadline() ?? 0;
  expect(retryAt).toBeGreaterThan(now);
  harness.create("task", aTask());
  harness.patch("volume", call.volume.id, { pendingDelete: false });
  const [ofTask, ofVolume] = harness.commits.slice(-2);
  if (ofTask === undefined || ofVolume === undefined) throw new Error("nothing was committed");
  expect(volumes.handle(ofTask, retryAt)).toEqual([]);
  expect(volumes.handle(ofVolume, retryAt)).toMatchObject([{ job: { kind: "create" } }]);
});

test("when the lead is lost there is nothing to wait for", () => {
  const world = new World();
  const { now, volumes } = world;
  const [call] = volumes.start(now);
  if (call === undefined) throw new Error("nothing was asked for");
  volumes.finished(call, failure, now);
  const retryAt = volumes.nextDeadline() ?? 0;
  world.isLeading = false;
  expect(volumes.tick(retryAt)).toEqual([]);
  expect(volumes.nextDeadline()).toBeUndefined();
});
