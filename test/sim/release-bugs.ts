// Deliberate bugs in cron jobs, hooks and canaries.
import type { Task } from "../../packages/proto/gen/types.ts";
import type { RecordKind } from "../../packages/spec/src/local-data/index.ts";
import {
  cronOverlapPolicy,
  cronRecords,
  holdRecords,
} from "../../packages/spec/src/releases/index.ts";
import { RestartSupervisor } from "../../packages/swarmd/src/core/orchestrator/restart/restart-supervisor.ts";
import { findRecord } from "../../packages/swarmd/src/core/records/records.ts";
import { noFaults, type PlantedBug, replace } from "./planted-bug.ts";
import type { RunConfig } from "./run-config.ts";

const releases: Partial<RunConfig> = {
  ...noFaults,
  managersCount: 1,
  agentsCount: 3,
  hasServices: true,
  hasStateful: false,
  hasReleases: true,
  hasPlacements: false,
};

function miswrite<T>(kind: RecordKind<T>, spoil: (record: T) => T): () => void {
  const { write } = kind;
  return replace(kind, "write", { value: (key: string, record: T) => write(key, spoil(record)) });
}

export const releaseBugs: readonly PlantedBug[] = [
  {
    title: "a cron job's record is not advanced with its run",
    breaks: ["no doubled run"],
    seedsMax: 5,
    config: releases,
    spoil: () => miswrite(cronRecords, (cron) => ({ ...cron, nextAt: cron.lastAt || cron.nextAt })),
  },
  {
    title: "a skipped cron run is not recorded",
    breaks: ["no lost run"],
    seedsMax: 20,
    config: releases,
    spoil: () => miswrite(cronRecords, (cron) => ({ ...cron, skippedAt: 0 })),
  },
  {
    title: "the overlap policy is ignored",
    breaks: ["no overlap"],
    seedsMax: 20,
    config: releases,
    spoil: () => replace(cronOverlapPolicy, "default", { value: "allow" }),
  },
  {
    title: "the hold forgets that its hook has failed",
    breaks: ["one hook"],
    seedsMax: 30,
    config: { ...releases, faults: { "task failures": 1000 } },
    spoil: () =>
      miswrite(holdRecords, (hold) =>
        hold.stage === "hook" && hold.failure !== "" ? { ...hold, failure: "", hookId: "" } : hold,
      ),
  },
  {
    title: "an update starts its canaries without its hook",
    breaks: ["hook first"],
    seedsMax: 30,
    config: { ...releases, faults: { "task failures": 1000 } },
    spoil: () =>
      miswrite(holdRecords, (hold) => (hold.stage === "hook" ? { ...hold, canaries: "1" } : hold)),
  },
  {
    title: "a task that is restarted during a hold gets the new version",
    breaks: ["held update"],
    seedsMax: 30,
    config: { ...releases, faults: { "task failures": 3000 } },
    spoil: () => {
      const { restart } = RestartSupervisor.prototype;
      function unpinned(this: RestartSupervisor, ...given: Parameters<typeof restart>): void {
        const [transaction, task, service, now] = given;
        const { id, spec, specVersion } = service;
        const create = (table: "task", successor: Task): unknown =>
          transaction.create(table, { ...successor, spec: spec.task, specVersion });
        const spoiled = new Proxy(transaction, {
          get(target, name) {
            const member = name === "create" ? create : Reflect.get(target, name);
            return typeof member === "function" ? member.bind(target) : member;
          },
        });
        // The check for hooks would notice first.
        const awaitsHook = findRecord(transaction, holdRecords, id)?.stage === "hook";
        restart.call(this, awaitsHook ? transaction : spoiled, task, service, now);
      }
      return replace(RestartSupervisor.prototype, "restart", { value: unpinned });
    },
  },
];
