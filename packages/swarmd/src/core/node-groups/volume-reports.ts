// The volume index can lag behind a node, so a running node reports its volumes once more before it is deleted.
import type { Millis } from "../lib/time.ts";
import type { GroupRecord } from "../records/node-groups.ts";
import type { JobWorld } from "../store/job-planner.ts";
import type { Member } from "./census.ts";
import type { GroupResult, ReportJob } from "./jobs.ts";
import { markToKeep } from "./transitions.ts";

/** A failed report is repeated after this long, and so is one that has not been used. */
const lifetimeMs: Millis = 10_000;

interface Report extends GroupResult {
  readonly job: ReportJob;
  readonly endedAt?: Millis;
}

export class VolumeReports {
  #byName = new Map<string, Report>();

  get error(): string | undefined {
    return [...this.#byName.values()].find(({ error }) => error)?.error;
  }

  /** Discards the reports of all other machines. */
  plan(group: GroupRecord, due: readonly Member[], now: Millis): readonly ReportJob[] {
    const jobs: ReportJob[] = [];
    const reports = due.map(({ name, node }): [string, Report] => {
      const old = this.#byName.get(name);
      if (old !== undefined && now < (old.endedAt ?? now) + lifetimeMs) return [name, old];
      const job = { kind: "report", group, name, node } as const;
      jobs.push(job);
      return [name, { job, ...(old?.error && { error: old.error }) }];
    });
    this.#byName = new Map(reports);
    return jobs;
  }

  /** The result names the outdated copies that have been written to. That is stored, because the node may go down. */
  finished(job: ReportJob, result: GroupResult, { now, store }: JobWorld): void {
    for (const name of result.names ?? [])
      store.update((tx) =>
        markToKeep(
          tx,
          job.node.id,
          `volume ${name} has been written to since its data was moved: export it if you need it, and remove it`,
        ),
      );
    if (this.#byName.get(job.name)?.job === job)
      this.#byName.set(job.name, { ...result, job, endedAt: now });
  }

  hasFailed(name: string): boolean {
    return this.#byName.get(name)?.error !== undefined;
  }

  /** Returns true once for each successful report. */
  take(name: string): boolean {
    const { endedAt, error } = this.#byName.get(name) ?? {};
    return endedAt !== undefined && error === undefined && this.#byName.delete(name);
  }
}
