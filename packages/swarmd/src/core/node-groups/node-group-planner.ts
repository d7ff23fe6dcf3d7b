// Runs a controller for each node group.
import type { Millis } from "../lib/time.ts";
import { groupRecords, machineRecords } from "../records/node-groups.ts";
import { changedKey, findRecord, listRecords, removeRecord } from "../records/records.ts";
import type { JobPlanner, JobWorld } from "../store/job-planner.ts";
import type { Commit, StoreEvent } from "../store/types.ts";
import { Census } from "./census.ts";
import { GroupController } from "./group-controller.ts";
import type { GroupJob, GroupResult } from "./jobs.ts";
import { type GroupOptions, releaseMachine } from "./transitions.ts";

/** Machines take minutes to boot, so polling the nodes is simpler than following their events, and as good. */
const passIntervalMs: Millis = 2000;

export class NodeGroupPlanner implements JobPlanner<GroupJob, GroupResult> {
  readonly #options: GroupOptions;
  readonly #controllers = new Map<string, GroupController>();
  /** One dry run at a time, so that two groups do not both grow for the same tasks. */
  #dryRun: GroupJob | undefined;
  #dueAt: Millis | undefined;

  constructor(options: GroupOptions) {
    this.#options = options;
  }

  concerns(event: StoreEvent): boolean {
    return (changedKey(event, groupRecords) ?? changedKey(event, machineRecords)) !== undefined;
  }

  start(world: JobWorld): readonly GroupJob[] {
    const hasGroups = listRecords(world.store, groupRecords).size > 0;
    this.#dueAt = hasGroups ? world.now + passIntervalMs : undefined;
    return [];
  }

  handle(_commit: Commit, world: JobWorld): readonly GroupJob[] {
    return this.tick(world);
  }

  tick(world: JobWorld): readonly GroupJob[] {
    const ids = [...listRecords(world.store, groupRecords).keys()];
    this.#dueAt = ids.length > 0 ? world.now + passIntervalMs : undefined;
    // The group that has run the latest dry run is last in the map, so that the others get their turn.
    return [...new Set([...this.#controllers.keys(), ...ids])].flatMap((id) =>
      this.#step(id, world),
    );
  }

  finished(job: GroupJob, result: GroupResult, world: JobWorld): readonly GroupJob[] {
    this.#controllers.get(job.group.id)?.finished(job, result, world);
    const jobs = this.#step(job.group.id, world);
    if (job === this.#dryRun) this.#dryRun = undefined;
    return jobs;
  }

  nextDeadline(): Millis | undefined {
    return this.#dueAt;
  }

  #step(id: string, world: JobWorld): readonly GroupJob[] {
    const { store } = world;
    const group = findRecord(store, groupRecords, id);
    const machines = group ? new Census(store, group).machines : [];
    if (
      !group ||
      group.state === "disbanded" ||
      (group.state === "removed" && machines.length === 0)
    ) {
      for (const machine of machines) store.update((tx) => releaseMachine(tx, machine));
      store.update((tx) => removeRecord(tx, groupRecords, id));
      this.#controllers.delete(id);
      return [];
    }
    const controller = this.#controllers.get(id) ?? new GroupController(this.#options);
    const jobs = controller.step(group, world, this.#dryRun === undefined);
    const dryRun = jobs.find(({ kind }) => kind === "grow" || kind === "shrink");
    this.#dryRun ??= dryRun;
    if (dryRun !== undefined) this.#controllers.delete(id);
    this.#controllers.set(id, controller);
    return jobs;
  }
}
