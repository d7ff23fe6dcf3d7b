// Remembers the results of the full suite for one version of the code, and of the leaves that each job reads. Each
// job has its own file, so the directories of shards that ran on different machines can be merged by copying.
import { hash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Skip } from "../lib/base/skip.ts";
import type { WorkingTree } from "./changed-files.ts";
import { readsLeaf } from "./job-inputs.ts";
import { describeJob, type Job } from "./jobs.ts";
import type { JobResult } from "./run-jobs.ts";

export interface StoredResult {
  /** A job that skipped tests for lack of root, a package or an engine is incomplete. */
  readonly outcome: "passed" | "incomplete" | "failed";
  /** Whether any run on this tree has failed. A job that has also passed is flaky. */
  readonly hasFailed: boolean;
  readonly seconds: number;
  readonly skips: readonly Skip[];
}

export class ResultStore {
  readonly directory: string;
  readonly #leaves: WorkingTree["leaves"];

  constructor(directory: string, leaves: WorkingTree["leaves"] = new Map()) {
    this.directory = directory;
    this.#leaves = leaves;
  }

  read(job: Job): StoredResult | undefined {
    try {
      return JSON.parse(readFileSync(this.#pathOf(job), "utf8"));
    } catch {
      // A job whose result is missing or corrupt runs again.
      return undefined;
    }
  }

  hasPassed(job: Job): boolean {
    return this.read(job)?.outcome === "passed";
  }

  isFlaky(job: Job): boolean {
    return this.hasPassed(job) && this.read(job)?.hasFailed === true;
  }

  describe(job: Job): string {
    return this.isFlaky(job) ? "flaky" : (this.read(job)?.outcome ?? "not run");
  }

  add({ job, hasPassed, seconds, skips }: JobResult): void {
    const isComplete = skips.every(({ isOptional }) => isOptional);
    const result: StoredResult = {
      outcome: hasPassed ? (isComplete ? "passed" : "incomplete") : "failed",
      hasFailed: !hasPassed || this.read(job)?.hasFailed === true,
      seconds,
      skips,
    };
    mkdirSync(this.directory, { recursive: true });
    writeFileSync(this.#pathOf(job), JSON.stringify(result));
  }

  #pathOf(job: Job): string {
    const reads = readsLeaf(job);
    const read = [...this.#leaves].filter(([path]) => reads(path));
    const suffix = read.length === 0 ? "" : `.${hash("sha1", read.join()).slice(0, 12)}`;
    return join(this.directory, `${encodeURIComponent(describeJob(job))}${suffix}.json`);
  }
}
