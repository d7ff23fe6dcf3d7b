// Decides when to call one group's provider. Only committed records lead to a call, and no response is trusted alone:
// a deletion needs a later listing to confirm it, and is repeated if the machine reappears.
import type { Millis } from "../lib/time.ts";
import { type GroupRecord, machineRecords } from "../records/node-groups.ts";
import { findRecord } from "../records/records.ts";
import type { JobWorld } from "../store/job-planner.ts";
import { Census } from "./census.ts";
import type { GroupResult, ProviderJob } from "./jobs.ts";
import { setPhase } from "./transitions.ts";

const idleListIntervalMs: Millis = 60_000;
const retryDelayMs: Millis = 10_000;
export const callsMax = 10;

interface Deletion {
  readonly endedAt: Millis;
  readonly error: string | undefined;
}

export class ProviderCalls {
  /** The result of the latest listing. */
  listing: GroupResult | undefined;
  /** Only this leader knows the tokens, so no other can call `create` for the same name. */
  readonly #tokens = new Map<string, string>();
  readonly #busy = new Set<string>();
  readonly #deletions = new Map<string, Deletion>();
  /** The deletions that had succeeded when the listing in flight began. */
  #confirmable: readonly string[] | undefined;
  #listAt: Millis = 0;

  get error(): string | undefined {
    return this.listing?.error ?? [...this.#deletions.values()].find(({ error }) => error)?.error;
  }

  isBusy(name: string): boolean {
    return this.#busy.has(name) || this.#tokens.has(name);
  }

  isListed(name: string): boolean {
    return this.listing?.names?.includes(name) === true;
  }

  create(name: string, token: string): void {
    this.#tokens.set(name, token);
  }

  /** Discards what the provider has said, and asks again. */
  refresh(): void {
    this.listing = undefined;
    this.#deletions.clear();
    this.#listAt = 0;
  }

  plan(group: GroupRecord, { committed, now, store }: JobWorld): readonly ProviderJob[] {
    const jobs: ProviderJob[] = [];
    for (const name of this.#tokens.keys())
      if (findRecord(store, machineRecords, name)?.phase !== "joining") this.#tokens.delete(name);
    const census = new Census(committed, group);
    const pending = census.inPhase("joining", "deleting");
    for (const { name, phase } of pending) {
      if (this.#busy.has(name) || this.#busy.size >= callsMax) continue;
      if (findRecord(store, machineRecords, name)?.phase !== phase) continue;
      const token = this.#tokens.get(name);
      if (token !== undefined) jobs.push({ kind: "create", group, name, token });
      else if (
        phase === "deleting" &&
        now >= (this.#deletions.get(name)?.endedAt ?? 0) + retryDelayMs
      )
        jobs.push({ kind: "delete", group, name });
      else continue;
      this.#tokens.delete(name);
      this.#busy.add(name);
    }
    const mayAppear = census.inPhase("deleted").some(({ nodeId }) => nodeId === "");
    if (mayAppear || pending.length > 0 || group.error !== "" || group.warning !== "")
      this.#listAt = Math.min(this.#listAt, now + retryDelayMs);
    if (this.#confirmable !== undefined || now < this.#listAt) return jobs;
    this.#confirmable = [...this.#deletions].flatMap(([name, { error }]) => (error ? [] : name));
    this.#listAt = now + idleListIntervalMs;
    return [...jobs, { kind: "list", group }];
  }

  finished(job: ProviderJob, result: GroupResult, { now, store }: JobWorld): void {
    if (job.kind !== "list") {
      this.#busy.delete(job.name);
      this.#listAt = 0;
      if (
        job.kind === "delete" &&
        findRecord(store, machineRecords, job.name)?.phase === "deleting"
      )
        this.#deletions.set(job.name, { endedAt: now, error: result.error });
      return;
    }
    const confirmable = this.#confirmable ?? [];
    this.#confirmable = undefined;
    this.listing = result;
    if (result.error !== undefined) return;
    for (const machine of new Census(store, job.group).inPhase("deleting", "deleted")) {
      if (this.isListed(machine.name)) store.update((tx) => setPhase(tx, machine, "deleting"));
      else if (confirmable.includes(machine.name)) {
        this.#deletions.delete(machine.name);
        store.update((tx) => setPhase(tx, machine, "deleted"));
      }
    }
  }
}
