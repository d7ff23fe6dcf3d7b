import { getCodec } from "@swarmkit/proto";
import type { Volume, VolumePublishStatus } from "@swarmkit/proto/types";
import { currentKey, firstLineage, lineageRecords } from "@swarmkit/spec/backups";
import { describe, expect, test } from "vitest";
import { aNode, aVolume, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { volumeRetryDelayMsMax } from "../model/volume-retry.ts";
import { putRecord } from "../records/records.ts";
import type { JobWorld } from "../store/job-planner.ts";
import type { Batch } from "../store/types.ts";
import { type VolumeCall, VolumeManager, volumeCallsMax } from "./volume-manager.ts";
import type { JobResult } from "./volume-results.ts";

/** A manager on a store that commits at once, with a record of the calls that it wants made. */
class World {
  readonly manager = new VolumeManager();
  readonly harness: ComponentHarness;
  #calls: VolumeCall[] = [];
  /** The latest call for each volume. */
  readonly #latest = new Map<string, VolumeCall>();

  constructor(...volumes: readonly Volume[]) {
    this.harness = new ComponentHarness([
      {
        start: (store) => this.#record(this.manager.start(this.#world(store))),
        handle: (commit, store) => this.#record(this.manager.handle(commit, this.#world(store))),
        tick: (store) => this.#record(this.manager.tick(this.#world(store))),
        nextDeadline: () => this.manager.nextDeadline(),
      },
    ]);
    const csiInfo = [{ pluginName: "disks", nodeId: "csi-1" }];
    this.harness.create("node", aNode({ description: { csiInfo } }), aNode({ id: "node-2" }));
    this.harness.create("volume", ...volumes);
    this.harness.start();
  }

  /** Calls since the last time, as `publish volume-1 node-1`. */
  take(): readonly string[] {
    return this.takeCalls().map(({ job, volume }) => `${job.kind} ${volume.id} ${job.nodeId}`);
  }

  takeCalls(): readonly VolumeCall[] {
    const calls = this.#calls;
    this.#calls = [];
    return calls;
  }

  finish(result: JobResult, volumeId = "volume-1"): void {
    const call = this.#latest.get(volumeId);
    if (call === undefined) throw new Error(`there is no call for ${volumeId}`);
    this.harness.batch((store) =>
      this.#record(this.manager.finished(call, result, this.#world(store))),
    );
    this.harness.settle();
  }

  get volume(): Volume {
    return this.harness.get("volume", "volume-1");
  }

  setStatus(...publishStatus: readonly VolumePublishStatus[]): void {
    this.harness.patch("volume", "volume-1", { publishStatus });
  }

  #record(calls: readonly VolumeCall[]): void {
    this.#calls.push(...calls);
    for (const call of calls) this.#latest.set(call.volume.id, call);
  }

  #world(store: Batch): JobWorld {
    return { committed: this.harness.view, store, now: this.harness.now };
  }
}

const on = (
  nodeId: string,
  state: VolumePublishStatus["state"],
  more: Partial<VolumePublishStatus> = {},
): VolumePublishStatus => ({ nodeId, state, publishContext: {}, message: "", ...more });

const unmade = aVolume({ volumeInfo: undefined });
const failure = { ok: false, message: "disk full" } as const;
const volumeInfo = getCodec("VolumeInfo").create({ volumeId: "disk-1", capacityBytes: 10 });

test("a volume is created, published to its node, unpublished and deleted", () => {
  const world = new World(unmade);
  expect(world.take()).toEqual(["create volume-1 "]);
  world.finish({ ok: true, volumeInfo });
  expect(world.volume.volumeInfo).toEqual(volumeInfo);
  world.setStatus(on("node-1", "PENDING_PUBLISH"));
  expect(world.takeCalls()).toMatchObject([
    { job: { kind: "publish", nodeId: "node-1" }, pluginNodeId: "csi-1" },
  ]);
  const publishContext = { device: "sdb" };
  world.finish({ ok: true, publishContext });
  expect(world.volume.publishStatus).toEqual([on("node-1", "PUBLISHED", { publishContext })]);
  world.setStatus(on("node-1", "PENDING_NODE_UNPUBLISH"));
  expect(world.take()).toEqual([]);
  world.setStatus(on("node-1", "PENDING_UNPUBLISH"));
  expect(world.take()).toEqual(["unpublish volume-1 node-1"]);
  world.finish({ ok: true });
  expect(world.volume.publishStatus).toEqual([]);
  world.harness.patch("volume", "volume-1", { pendingDelete: true });
  expect(world.take()).toEqual(["delete volume-1 "]);
  world.finish({ ok: true });
  expect(world.harness.view.count("volume")).toBe(0);
  expect(world.take()).toEqual([]);
});

test("plugins get the volume's secrets under the configured keys", () => {
  const world = new World();
  const data = new Uint8Array([1, 2]);
  const spec = { annotations: { name: "key" }, data };
  world.harness.create("secret", getCodec("Secret").create({ id: "s1", spec }));
  const secrets = [{ key: "password", secret: "s1" }];
  world.harness.create("volume", aVolume({ volumeInfo: undefined, spec: { secrets } }));
  expect(world.takeCalls()[0]?.secrets).toEqual(new Map([["password", data]]));
});

describe("a failed plugin call", () => {
  test("is retried with back-off, and its error is stored in the node's publish status", () => {
    const world = new World(aVolume({ publishStatus: [on("node-1", "PENDING_PUBLISH")] }));
    const waits: number[] = [];
    for (let attempt = 0; attempt < 16; attempt += 1) {
      expect(world.take()).toEqual(["publish volume-1 node-1"]);
      world.finish(failure);
      const wait = (world.manager.nextDeadline() ?? 0) - world.harness.now;
      waits.push(wait);
      world.harness.advance(wait - 1);
      expect(world.take()).toEqual([]);
      world.harness.advance(1);
    }
    expect(waits.slice(0, 4)).toEqual([200, 400, 800, 1600]);
    expect(waits.at(-1)).toBe(volumeRetryDelayMsMax);
    const message = "error publishing volume: disk full";
    expect(world.volume.publishStatus).toEqual([on("node-1", "PENDING_PUBLISH", { message })]);
    world.finish({ ok: true });
    expect(world.volume.publishStatus).toEqual([on("node-1", "PUBLISHED")]);
    expect(world.manager.nextDeadline()).toBeUndefined();
  });

  test("is retried immediately when a node's plugins change", () => {
    const world = new World(aVolume({ publishStatus: [on("node-2", "PENDING_PUBLISH")] }));
    expect(world.takeCalls()).toMatchObject([{ pluginNodeId: undefined }]);
    world.finish(failure);
    const { description } = aNode({
      description: { csiInfo: [{ pluginName: "disks", nodeId: "csi-2" }] },
    });
    world.harness.patch("node", "node-2", { description });
    expect(world.takeCalls()).toMatchObject([{ pluginNodeId: "csi-2" }]);
  });
});

test("a single-node volume is unpublished before it moves, and a multi-node one does not wait", () => {
  const publishStatus = [on("node-2", "PENDING_PUBLISH"), on("node-1", "PENDING_NODE_UNPUBLISH")];
  const world = new World(aVolume({ publishStatus }));
  expect(world.take()).toEqual([]);
  world.setStatus(on("node-2", "PENDING_PUBLISH"), on("node-1", "PENDING_UNPUBLISH"));
  expect(world.take()).toEqual(["unpublish volume-1 node-1"]);
  world.finish({ ok: true });
  expect(world.take()).toEqual(["publish volume-1 node-2"]);
  const accessMode = { scope: "MULTI_NODE", sharing: "ALL", mount: {} } as const;
  const other = new World(aVolume({ spec: { accessMode }, publishStatus }));
  expect(other.take()).toEqual(["publish volume-1 node-2"]);
});

test("writes made while a call is in flight are kept, and take precedence", () => {
  const world = new World(aVolume({ publishStatus: [on("node-1", "PENDING_PUBLISH")] }));
  world.take();
  world.setStatus(on("node-1", "PENDING_UNPUBLISH"), on("node-2", "PENDING_PUBLISH"));
  world.finish({ ok: true });
  expect(world.volume.publishStatus).toEqual([
    on("node-1", "PENDING_UNPUBLISH"),
    on("node-2", "PENDING_PUBLISH"),
  ]);
  expect(world.take()).toEqual(["unpublish volume-1 node-1"]);
});

test("a volume is unpublished from a removed node by the plugin's node ID", () => {
  const status = on("node-1", "PENDING_NODE_UNPUBLISH");
  const world = new World(aVolume({ publishStatus: [status] }));
  world.harness.remove("node", "node-1");
  world.setStatus(on("node-1", "PENDING_UNPUBLISH"));
  expect(world.takeCalls()).toMatchObject([{ pluginNodeId: "csi-1" }]);
});

test("a new leader unpublishes from all nodes if the volume's last node is unknown to it", () => {
  const gone = on("gone", "PENDING_UNPUBLISH");
  expect(new World(aVolume({ publishStatus: [gone] })).takeCalls()).toMatchObject([
    { pluginNodeId: "" },
  ]);
  const publishStatus = [gone, on("node-1", "PUBLISHED")];
  expect(new World(aVolume({ publishStatus })).takeCalls()).toMatchObject([
    { pluginNodeId: undefined },
  ]);
});

test("calls are limited to one per volume, and to a maximum overall", () => {
  const names = Array.from({ length: volumeCallsMax + 2 }, (_, index) => `v${index}`);
  const world = new World(
    ...names.map((id) =>
      aVolume({ id, volumeInfo: undefined, spec: { annotations: { name: id } } }),
    ),
  );
  expect(world.take()).toHaveLength(volumeCallsMax);
  world.finish(failure, "v0");
  expect(world.take()).toHaveLength(1);
  expect(world.manager.nextDeadline()).toBeUndefined();
  world.finish({ ok: true, volumeInfo }, "v1");
  expect(world.take()).toHaveLength(1);
  world.finish({ ok: true, volumeInfo }, "v2");
  expect(world.manager.nextDeadline()).toBe(testEpoch + 200);
});

test("no plugin is called before the change is committed", () => {
  const world = new World(aVolume());
  const { harness } = world;
  const publishStatus = [on("node-1", "PENDING_PUBLISH")];
  harness.batch((store) =>
    store.update((tx) => tx.update("volume", { ...world.volume, publishStatus })),
  );
  harness.batch((store) => {
    const state = { committed: harness.view, store, now: harness.now };
    expect(world.manager.tick(state)).toEqual([]);
  });
  harness.settle();
  expect(world.take()).toEqual(["publish volume-1 node-1"]);
});

test("a drill never calls the plugin", () => {
  const world = new World(aVolume());
  world.harness.change((tx) =>
    putRecord(tx, lineageRecords, currentKey, { ...firstLineage, isDrill: true }),
  );
  world.setStatus(on("node-1", "PENDING_PUBLISH"));
  expect(world.take()).toEqual([]);
});
