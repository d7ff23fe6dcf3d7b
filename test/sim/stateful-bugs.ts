// Deliberate bugs in the handling of local volumes, drains and moves.
import type { Task } from "../../packages/proto/gen/types.ts";
import { moveRecords } from "../../packages/spec/src/local-data/index.ts";
import { maxUnavailablePolicy } from "../../packages/spec/src/policies/index.ts";
import { copyRecords } from "../../packages/spec/src/records/index.ts";
import { Budget } from "../../packages/swarmd/src/core/orchestrator/budget.ts";
import { SlotRecorder } from "../../packages/swarmd/src/core/orchestrator/local-data/slot-recorder.ts";
import { RestartSupervisor } from "../../packages/swarmd/src/core/orchestrator/restart/restart-supervisor.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { RunConfig } from "./run-config.ts";

const stateful: Partial<RunConfig> = {
  ...noFaults,
  faults: { availability: 3000 },
  managersCount: 1,
  agentsCount: 3,
  hasServices: true,
  hasStateful: true,
  hasReleases: false,
  hasPlacements: false,
};

export const statefulBugs: readonly PlantedBug[] = [
  {
    title: "nobody records where a slot has its data",
    breaks: ["bound slot"],
    seedsMax: 30,
    config: stateful,
    spoil: () => {
      const { write } = copyRecords;
      const asRemote: typeof write = (key, copy) => write(key, { ...copy, state: "remote" });
      const undos = [
        replace(SlotRecorder.prototype, "handle", { value: () => undefined }),
        replace(copyRecords, "write", { value: asRemote }),
      ];
      return () => {
        for (const undo of undos) undo();
      };
    },
  },
  {
    title: "the availability budget is ignored",
    breaks: ["budget"],
    seedsMax: 30,
    config: stateful,
    spoil: () =>
      replace(maxUnavailablePolicy.type, "parse", {
        value: () => ({ ok: true, value: { amount: 100, isPercent: false } }),
      }),
  },
  {
    title: "an update does not count the replicas that are already down",
    breaks: ["budget"],
    seedsMax: 30,
    config: stateful,
    spoil: () => replace(Budget.prototype, "take", { value: () => true }),
  },
  {
    title: "a move skips its last copy",
    breaks: ["complete copy", "bound slot"],
    seedsMax: 30,
    config: stateful,
    spoil: () => {
      const { write } = moveRecords;
      const skip: typeof write = (key, move) =>
        write(key, move.phase === "syncing" ? { ...move, phase: "synced" } : move);
      return replace(moveRecords, "write", { value: skip });
    },
  },
  {
    title: "a move starts its new task at once",
    breaks: ["one writer", "one task at a place"],
    seedsMax: 30,
    config: stateful,
    spoil: () => {
      const { newReadyTask } = RestartSupervisor.prototype;
      function hasty(this: RestartSupervisor, ...given: Parameters<typeof newReadyTask>): Task {
        const task = newReadyTask.apply(this, given);
        const isSticky = task.serviceAnnotations.name === "sticky";
        return isSticky ? { ...task, desiredState: "RUNNING" } : task;
      }
      return replace(RestartSupervisor.prototype, "newReadyTask", { value: hasty });
    },
  },
];
