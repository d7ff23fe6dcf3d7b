// The leases of this node's fenced tasks: when to request them, how long they last, and when they have expired.
//
// Contract: `now` comes from a clock that keeps running while the host is suspended. A task starts only after its first
// `extend`, and gets no `extend` after `expire`. Requests can overlap, and a response can be late or never arrive.
import { earliest, type Millis } from "../lib/time.ts";

const renewalsPerLease = 5;
/** A retry waits for between one and two times this share of the rest of the lease. */
const retryShare = 1 / 20;
/** Minimum delay before the next request while a lease is not granted or a manager does not respond. */
export const leaseRetryMs: Millis = 1000;
/** Minimum delay between requests that fail, which spares the managers while they have no leader. */
const failureRetryMs: Millis = 250;
/** A release only saves the successor a wait, so it is not repeated forever. */
const releaseMsMax: Millis = 600_000;

export interface LeaseGrant {
  readonly taskId: string;
  readonly durationMs: Millis;
}

export interface LeaseRequest {
  readonly sentAt: Millis;
  readonly taskIds: readonly string[];
  readonly releasedTaskIds: readonly string[];
}

export type LeaseInput =
  /** The task is about to start. `until` is the last `extend` that an earlier process of swarmd has performed. */
  | { readonly type: "want"; readonly taskId: string; readonly until?: Millis | undefined }
  /** The task has no processes and cannot start any. Also follows `expire`. */
  | { readonly type: "release"; readonly taskId: string }
  | { readonly type: "answered"; readonly sentAt: Millis; readonly grants: readonly LeaseGrant[] }
  | { readonly type: "failed"; readonly sentAt: Millis }
  | { readonly type: "tick" };

export type LeaseEffect =
  /** Calls `RenewLeases`, on another manager unless the previous request was answered. */
  | ({ readonly type: "request" } & LeaseRequest)
  /** The task may run until this time, which the watchdog must enforce. */
  | { readonly type: "extend"; readonly taskId: string; readonly until: Millis }
  /** Send the stop signal, and kill the task one grace period after its last `until`. */
  | { readonly type: "expire"; readonly taskId: string };

interface Lease {
  /** Undefined before the first grant. */
  until: Millis | undefined;
  requestAt: Millis;
}

export class Leases {
  readonly #leases = new Map<string, Lease>();
  readonly #releases = new Map<string, { readonly at: Millis; requestAt: Millis }>();
  readonly #jitter: number;
  #lastSentAt: Millis | undefined;

  /** `jitter` is between 0 and 1, and keeps nodes from retrying together. */
  constructor(jitter = 0) {
    this.#jitter = jitter;
  }

  step(input: LeaseInput, now: Millis): readonly LeaseEffect[] {
    // A release that is on its way could overtake a new grant.
    if (input.type === "want" && this.#releases.has(input.taskId))
      return [{ type: "expire", taskId: input.taskId }];
    if (input.type === "want" && !this.#leases.has(input.taskId))
      this.#leases.set(input.taskId, { until: input.until, requestAt: now });
    if (input.type === "release") {
      this.#leases.delete(input.taskId);
      this.#releases.set(input.taskId, { at: now, requestAt: now });
    }
    // Only a later request confirms a release, because the first can overtake one that acquires the lease.
    const confirmedAt = input.type === "answered" ? input.sentAt : now - releaseMsMax;
    for (const [taskId, { at }] of this.#releases)
      if (at < confirmedAt) this.#releases.delete(taskId);
    if (input.type === "failed" && input.sentAt === this.#lastSentAt)
      for (const lease of this.#leases.values())
        lease.requestAt = this.#retryAt(lease, input.sentAt, failureRetryMs);
    // Expiry comes first, because the watchdog may have acted while the response was waiting.
    const expired = this.#expire(now);
    const extended = input.type === "answered" ? this.#extend(input.grants, input.sentAt, now) : [];
    return [...expired, ...extended, ...this.#request(now)];
  }

  nextDeadline(): Millis | undefined {
    return earliest([
      ...[...this.#leases.values()].flatMap(({ requestAt, until }) => [requestAt, until]),
      ...[...this.#releases.values()].map(({ requestAt }) => requestAt),
    ]);
  }

  #expire(now: Millis): readonly LeaseEffect[] {
    const due = [...this.#leases].filter(([, { until = Infinity }]) => until <= now);
    for (const [taskId] of due) this.#leases.delete(taskId);
    return due.map(([taskId]) => ({ type: "expire", taskId }));
  }

  /** The leader counts from a moment after `sentAt`, so a lease always expires here first. */
  #extend(grants: readonly LeaseGrant[], sentAt: Millis, now: Millis): readonly LeaseEffect[] {
    return grants.flatMap(({ taskId, durationMs }) => {
      const lease = this.#leases.get(taskId);
      const until = sentAt + durationMs;
      if (lease === undefined || until <= (lease.until ?? now)) return [];
      lease.until = until;
      lease.requestAt = sentAt + durationMs / renewalsPerLease;
      return { type: "extend", taskId, until };
    });
  }

  #retryAt({ until = 0 }: Partial<Lease>, sentAt: Millis, delayMsMin: Millis): Millis {
    return (
      sentAt + Math.max(delayMsMin, Math.round((until - sentAt) * retryShare * (1 + this.#jitter)))
    );
  }

  #request(now: Millis): readonly LeaseEffect[] {
    const leases = [...this.#leases.values(), ...this.#releases.values()];
    if (leases.every(({ requestAt }) => requestAt > now)) return [];
    for (const lease of leases) lease.requestAt = this.#retryAt(lease, now, leaseRetryMs);
    this.#lastSentAt = now;
    const releasedTaskIds = [...this.#releases.keys()];
    return [{ type: "request", sentAt: now, taskIds: [...this.#leases.keys()], releasedTaskIds }];
  }
}
