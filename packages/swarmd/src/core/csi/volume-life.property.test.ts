// Random lives of volumes under the scheduler and the part of the leader that has plug-ins work, with plug-ins that
// fail, nodes that take their time, and new leaders.
import type { Task, Volume } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aNode, aTask, aVolume } from "../../testing/builders.ts";
import { ComponentHarness, type Participant } from "../../testing/component-harness.ts";
import { markUnpublished } from "../dispatcher/volume-writes.ts";
import { volumeRetryDelayMsMax } from "../model/volume-retry.ts";
import { Scheduler } from "../scheduler/scheduler.ts";
import type { JobWorld } from "../store/job-planner.ts";
import { type VolumeCall, VolumeManager } from "./volume-manager.ts";

const nodeIds = ["a", "b", "c"];
const sources = ["alone", "shared", "group:pool"];

const steps = fc.oneof(
  fc.record({
    kind: fc.constant("start" as const),
    source: fc.constantFrom(...sources),
    isReadonly: fc.boolean(),
    nodeId: fc.constantFrom("", "", ...nodeIds),
  }),
  fc.record({ kind: fc.constantFrom("end" as const, "release" as const), pick: fc.nat(9) }),
  fc.record({
    kind: fc.constant("answer" as const),
    isDone: fc.constantFrom(true, true, true, false),
    pick: fc.nat(9),
  }),
  fc.record({ kind: fc.constant("lead" as const), isDone: fc.boolean() }),
  fc.constant({ kind: "wait" } as const),
);
type Step = typeof steps extends fc.Arbitrary<infer T> ? T : never;

const modes = {
  alone: { scope: "SINGLE_NODE", sharing: "NONE", mount: {} },
  shared: { scope: "MULTI_NODE", sharing: "ONE_WRITER", mount: {} },
  pool: { scope: "SINGLE_NODE", sharing: "ALL", mount: {} },
} as const;

class World {
  #manager = new VolumeManager();
  #calls: VolumeCall[] = [];
  /** Where the plug-in has attached each volume. */
  readonly #attached = new Map<string, Set<string>>();
  readonly #harness: ComponentHarness;
  #taskCount = 0;

  constructor() {
    this.#harness = new ComponentHarness(this.#leader());
    const csiInfo = [{ pluginName: "disks", nodeId: "x" }];
    for (const id of nodeIds) {
      this.#harness.create("node", aNode({ id, description: { csiInfo } }));
    }
    const volume = (id: string, mode: keyof typeof modes): Volume =>
      aVolume({
        id,
        // One has to be made first; with all of them little else would happen.
        ...(mode === "shared" && { volumeInfo: undefined }),
        spec: { annotations: { name: id }, group: mode, accessMode: modes[mode] },
      });
    this.#harness.create("volume", volume("alone", "alone"), volume("shared", "shared"));
    this.#harness.create("volume", volume("pool-1", "pool"), volume("pool-2", "pool"));
    this.#harness.start();
  }

  take(step: Step): void {
    if (step.kind === "start") this.#start(step);
    else if (step.kind === "end") this.#end(this.#pick(this.#users(), step.pick));
    else if (step.kind === "release") this.#release(this.#pick(this.#volumes, step.pick));
    else if (step.kind === "answer") this.#answer(step.pick, step.isDone);
    else if (step.kind === "lead") this.#changeLeader(step.isDone);
    else this.#harness.advance(1000);
    this.#harness.settle();
  }

  check(): void {
    for (const { id, spec, publishStatus } of this.#volumes) {
      const users = this.#users().filter(({ volumes }) => volumes.some((one) => one.id === id));
      const places = new Set(users.map(({ nodeId }) => nodeId));
      const writers = users.filter(({ spec: { container } }) => !container?.mounts[0]?.readonly);
      const { scope, sharing } = spec.accessMode ?? modes.alone;
      if (sharing === "NONE") expect(users.length, id).toBeLessThanOrEqual(1);
      if (sharing === "ONE_WRITER") expect(writers.length, id).toBeLessThanOrEqual(1);
      const attached = this.#attached.get(id)?.size ?? 0;
      if (scope === "SINGLE_NODE")
        expect(Math.max(places.size, attached), id).toBeLessThanOrEqual(1);
      for (const place of places) {
        const state = publishStatus.find(({ nodeId }) => nodeId === place)?.state;
        expect(["PENDING_PUBLISH", "PUBLISHED"], `${id} on ${place}`).toContain(state);
      }
    }
  }

  /** Ends all tasks; the nodes let go, and the plug-in does what it is asked. */
  finish(): void {
    for (const task of this.#users(true)) this.#end(task);
    for (let round = 0; round < 10; round += 1) {
      this.#harness.advance(volumeRetryDelayMsMax);
      while (this.#calls.length > 0) this.#answer(0, true);
      for (const volume of this.#volumes) this.#release(volume);
    }
    expect(this.#volumes.flatMap(({ publishStatus }) => publishStatus)).toEqual([]);
    expect([...this.#attached.values()].flatMap((nodes) => [...nodes])).toEqual([]);
  }

  #leader(): readonly Participant[] {
    const manager = new VolumeManager();
    this.#manager = manager;
    const run = (calls: readonly VolumeCall[]): void => void this.#calls.push(...calls);
    const world = (store: JobWorld["store"]): JobWorld => ({
      committed: this.#harness.view,
      store,
      now: this.#harness.now,
    });
    return [
      new Scheduler(),
      {
        start: (store) => run(manager.start(world(store))),
        handle: (commit, store) => run(manager.handle(commit, world(store))),
        tick: (store) => run(manager.tick(world(store))),
        nextDeadline: () => manager.nextDeadline(),
      },
    ];
  }

  get #volumes(): readonly Volume[] {
    return this.#harness.view.find("volume", { by: "all" });
  }

  /** Tasks that have not ended, on a node or also those that wait. */
  #users(isWaitingToo = false): readonly Task[] {
    return this.#harness.view
      .find("task", { by: "all" })
      .filter(({ status }) => !isTerminal(status.state))
      .filter(({ status }) => isWaitingToo || status.state !== "PENDING");
  }

  #pick<T>(all: readonly T[], pick: number): T | undefined {
    return all[pick % Math.max(all.length, 1)];
  }

  #start({ source, isReadonly, nodeId }: Step & { readonly kind: "start" }): void {
    this.#taskCount += 1;
    const id = `t${this.#taskCount}`;
    const mounts = [{ type: "CLUSTER", source, target: "/data", readonly: isReadonly }] as const;
    const spec = { container: { mounts } };
    const status = { state: "PENDING" } as const;
    this.#harness.create("task", aTask({ id, serviceId: "", nodeId, spec, status }));
  }

  #end(task: Task | undefined): void {
    if (task === undefined) return;
    const status = { ...task.status, state: "SHUTDOWN" } as const;
    this.#harness.patch("task", task.id, { status });
  }

  /** Every node lets go of the volume if it is asked to. */
  #release(volume: Volume | undefined): void {
    for (const { nodeId } of volume?.publishStatus ?? []) {
      this.#harness.batch((store) => markUnpublished(volume?.id ?? "", nodeId, store));
    }
    this.#harness.settle();
  }

  /** The old leader gives up its calls; the plug-in may have done what it was asked, and nobody hears of it. */
  #changeLeader(isDone: boolean): void {
    if (isDone) for (const call of this.#calls) this.#obey(call);
    this.#calls = [];
    this.#harness.changeLeader(this.#leader(), 0);
  }

  /** The plug-in does what it was asked, or fails. */
  #answer(pick: number, isDone: boolean): void {
    const call = this.#pick(this.#calls, pick);
    if (call === undefined) return;
    this.#calls = this.#calls.filter((one) => one !== call);
    if (isDone) this.#obey(call);
    const volumeInfo = aVolume().volumeInfo ?? expect.fail("a volume of tests is made already");
    const result = isDone
      ? ({ ok: true, volumeInfo } as const)
      : ({ ok: false, message: "no" } as const);
    this.#harness.batch((store) => {
      const world = { committed: this.#harness.view, store, now: this.#harness.now };
      this.#calls.push(...this.#manager.finished(call, result, world));
    });
    this.#harness.settle();
  }

  #obey({ job, volume }: VolumeCall): void {
    const nodes = this.#attached.get(volume.id) ?? new Set();
    this.#attached.set(volume.id, nodes);
    if (job.kind === "publish") nodes.add(job.nodeId);
    if (job.kind === "unpublish") nodes.delete(job.nodeId);
  }
}

test("volumes follow their tasks, respect their access mode, and end up unpublished", async () => {
  await fc.assert(
    fc.property(fc.array(steps, { minLength: 30, maxLength: 60 }), (history) => {
      const world = new World();
      for (const step of history) {
        world.take(step);
        world.check();
      }
      world.finish();
    }),
    { numRuns: 30 },
  );
});
