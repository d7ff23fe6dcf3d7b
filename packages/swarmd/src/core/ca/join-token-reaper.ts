// Deletes the records of join tokens a day after they expire. Until then, a refused host learns the cause.
import type { Millis } from "../lib/time.ts";
import { deleteJoinToken, joinTokenRecords } from "../records/join-tokens.ts";
import { changedKey, listRecords } from "../records/records.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, StoreEvent } from "../store/types.ts";

const retentionMs: Millis = 24 * 3_600_000;
/** Periodic scans, unlike a deadline for each token, follow a wall clock that is stepped. */
const scanIntervalMs: Millis = 3_600_000;

export class JoinTokenReaper implements Component {
  readonly name = "join-token-reaper";
  readonly #wallNow: (() => Millis) | undefined;
  #scanAt: Millis | undefined;

  constructor(wallNow: (() => Millis) | undefined) {
    this.#wallNow = wallNow;
  }

  concerns(event: StoreEvent): boolean {
    return changedKey(event, joinTokenRecords) !== undefined && event.kind === "create";
  }

  start(store: Batch, now: Millis): void {
    this.tick(store, now);
  }

  handle({ events }: Commit, _store: Batch, now: Millis): void {
    if (events.some((event) => this.concerns(event))) this.#scanAt ??= now + scanIntervalMs;
  }

  tick(store: Batch, now: Millis): void {
    const wallNow = this.#wallNow?.() ?? now;
    this.#scanAt = undefined;
    for (const [id, { expiresAt }] of listRecords(store, joinTokenRecords)) {
      if (expiresAt + retentionMs <= wallNow) store.update((tx) => deleteJoinToken(tx, id));
      else this.#scanAt = now + scanIntervalMs;
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#scanAt;
  }
}
