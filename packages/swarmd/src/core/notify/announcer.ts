// Decides when problems open and close for one receiver. One transaction records the change and queues its message, so
// a leader change can only restart a delay.

import { type Problem, receiverProblemId } from "@swarmkit/spec/problems";
import { keepAction } from "@swarmkit/spec/text";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import { withoutHealthOutput } from "../model/masking/task-text.ts";
import type { Verdict } from "../problems/problem-scan.ts";
import { findRecord, listRecords, putRecord, removeRecord } from "../records/records.ts";
import type { Batch, WriteTransaction } from "../store/types.ts";
import {
  type Notice,
  notificationRecords,
  type OpenProblemRecord,
  openProblemRecords,
  type ReceiverRecord,
  type Resolution,
} from "./records.ts";
import { findResolution } from "./resolution.ts";

/** At these limits, further changes wait until there is room. */
export const queuedMessagesMax = 50;
const openProblemsMax = 500;
export const noticesPerMessageMax = 50;
const reasonsMax = 3;
const textLengthMax = 400;
/** A problem that returns within this time is flapping, and must then be absent for longer before it closes. */
const flappingMs = 60 * 60_000;
const flappingFactor = 4;

interface Times {
  readonly now: Millis;
  readonly wallNow: Millis;
}

export class Announcer {
  readonly #prefix: string;
  /** A receiver is not told of its own failure, which could only arrive once it is over. */
  readonly #ownProblemId: string;
  readonly #delayMs: Millis;
  readonly #getsOutput: boolean;
  readonly #ids: IdSource;
  /** Problems that are not open yet. A short absence does not restart their delay. */
  readonly #candidates = new Map<string, { readonly firstAt: Millis; readonly lastAt: Millis }>();
  readonly #absentSince = new Map<string, Millis>();
  readonly #closed = new Map<string, { readonly at: Millis; readonly quietMs: Millis }>();
  #groupEndsAt: Millis | undefined;

  constructor({ id, logLines, periodMs }: ReceiverRecord, ids: IdSource) {
    this.#prefix = `${id}/`;
    this.#ownProblemId = receiverProblemId(id);
    this.#delayMs = periodMs;
    this.#getsOutput = logLines;
    this.#ids = ids;
  }

  update(verdicts: ReadonlyMap<string, Verdict>, store: Batch, times: Times): void {
    const { now } = times;
    const stored = [...listRecords(store, openProblemRecords, this.#prefix)];
    const open = new Map(stored.map(([key, record]) => [key.slice(this.#prefix.length), record]));
    const closing = [...open].filter(([key, { quietMs }]) =>
      this.#isOver(key, verdicts.get(key), quietMs, now),
    );
    const opening = [
      ...findWorsened(verdicts, open),
      ...this.#findDue(verdicts, open, now).slice(0, Math.max(0, openProblemsMax - open.size)),
    ];
    for (const [key, { at }] of this.#closed) if (now - at > flappingMs) this.#closed.delete(key);
    if (closing.length + opening.length === 0) {
      this.#groupEndsAt = undefined;
      return;
    }
    // Problems with a common cause rarely begin in the same second.
    this.#groupEndsAt ??= now + this.#delayMs / 3;
    if (now < this.#groupEndsAt) return;
    const opened = opening.slice(0, noticesPerMessageMax);
    const closed = closing.slice(0, noticesPerMessageMax - opened.length);
    if (this.#queue(opened, closed, store, times)) this.#groupEndsAt = undefined;
  }

  #isOver(key: string, verdict: Verdict | undefined, quietMs: Millis, now: Millis): boolean {
    // The wait does not restart, or a service that often starts tasks would never recover.
    if (verdict === "undecided") return false;
    const isPresent = verdict !== undefined;
    if (isPresent) this.#absentSince.delete(key);
    else if (!this.#absentSince.has(key)) this.#absentSince.set(key, now);
    return !isPresent && now - (this.#absentSince.get(key) ?? now) >= quietMs;
  }

  #findDue(
    verdicts: ReadonlyMap<string, Verdict>,
    open: ReadonlyMap<string, unknown>,
    now: Millis,
  ): readonly (readonly [string, Problem])[] {
    const due: [string, Problem][] = [];
    for (const [key, verdict] of verdicts) {
      if (verdict === "undecided" || open.has(key) || key === this.#ownProblemId) continue;
      const firstAt = this.#candidates.get(key)?.firstAt ?? now;
      this.#candidates.set(key, { firstAt, lastAt: now });
      if (now - firstAt >= this.#delayMs) due.push([key, verdict]);
    }
    for (const [key, { lastAt }] of this.#candidates)
      if (open.has(key) || now - lastAt >= this.#delayMs) this.#candidates.delete(key);
    return due;
  }

  /** Returns false if the queue is full. */
  #queue(
    opening: readonly (readonly [string, Problem])[],
    closing: readonly (readonly [string, OpenProblemRecord])[],
    store: Batch,
    { now, wallNow }: Times,
  ): boolean {
    if (listRecords(store, notificationRecords, this.#prefix).size >= queuedMessagesMax)
      return false;
    store.update((tx) => {
      const notices: Notice[] = [];
      for (const [key, problem] of opening) {
        const known = findRecord(tx, openProblemRecords, this.#prefix + key);
        const { id, openedAt } = known?.notices[0] ?? { id: this.#ids(), openedAt: wallNow };
        const notice = toNotice(this.#getsOutput ? problem : withoutOutput(problem), id, openedAt);
        const earlierMs = this.#closed.get(key)?.quietMs ?? 0;
        const quietMs = Math.max(
          2 * this.#delayMs,
          Math.min(flappingFactor * earlierMs, flappingMs),
        );
        putRecord(tx, openProblemRecords, this.#prefix + key, {
          notices: [notice],
          quietMs: known?.quietMs ?? quietMs,
        });
        notices.push(notice);
      }
      for (const [key, record] of closing) {
        removeRecord(tx, openProblemRecords, this.#prefix + key);
        this.#absentSince.delete(key);
        this.#closed.set(key, { at: now, quietMs: record.quietMs });
        const openedAt = record.notices[0]?.openedAt ?? 0;
        notices.push(...toClosed(record, findResolution(tx, key, openedAt, wallNow), wallNow));
      }
      queueMessage(tx, this.#prefix, notices, { id: this.#ids(), createdAt: wallNow });
    });
    return true;
  }
}

/** An outage's rank only rises while it is open, so it is announced three times at most, however it flickers. */
function findWorsened(
  verdicts: ReadonlyMap<string, Verdict>,
  open: ReadonlyMap<string, OpenProblemRecord>,
): readonly (readonly [string, Problem])[] {
  const rank = (isWaiting: boolean | undefined, severity: Notice["severity"]): number =>
    isWaiting ? Number(severity === "error") : 2;
  return [...open].flatMap(
    ([
      key,
      {
        notices: [told],
      },
    ]) => {
      const problem = verdicts.get(key);
      if (told === undefined || typeof problem !== "object") return [];
      const isWorse = rank(isWait(problem), problem.severity) > rank(told.isWaiting, told.severity);
      // A wait that has only lasted long counts as a failure too.
      const isNews =
        told.title !== shorten(problem.title) ||
        told.reasons[0]?.remedy !== shorten(problem.reasons[0]?.remedy ?? "");
      return isWorse && isNews ? [[key, problem] as const] : [];
    },
  );
}

/** An outage has the code of its cause, if anything has failed. */
function isWait({ code }: Pick<Problem, "code">): boolean {
  return code === "service-down";
}

/** What a health check, sidecar or step has printed is as private as a log. */
function withoutOutput(problem: Problem): Problem {
  const reasons = problem.reasons.map((it) => ({ ...it, why: withoutHealthOutput(it.why) }));
  return { ...problem, reasons };
}

export function toClosed(
  record: OpenProblemRecord,
  resolution: Resolution,
  wallNow: Millis,
): readonly Notice[] {
  // The clock of the leader that opened the problem may have been ahead.
  return record.notices.map((notice) => ({
    ...notice,
    closedAt: Math.max(wallNow, notice.openedAt),
    resolution,
  }));
}

export function queueMessage(
  tx: WriteTransaction,
  prefix: string,
  notices: readonly Notice[],
  head: { readonly id: string; readonly createdAt: Millis },
): void {
  const queued = [...listRecords(tx, notificationRecords, prefix).values()];
  const number = Math.max(0, ...queued.map((message) => message.number)) + 1;
  putRecord(tx, notificationRecords, prefix + number, {
    ...head,
    number,
    notices,
  });
}

function toNotice(
  { code, kind, name, reasons, severity, taskId, title }: Problem,
  id: string,
  openedAt: Millis,
): Notice {
  const kept = reasons
    .slice(0, reasonsMax)
    .map((it) => ({ why: shorten(it.why), remedy: shorten(it.remedy), ...keepAction(it) }));
  return {
    id,
    kind,
    name: shorten(name),
    severity,
    title: shorten(title),
    reasons: kept,
    ...(isWait({ code }) && { isWaiting: true }),
    ...(taskId !== "" && { taskId }),
    openedAt,
    closedAt: 0,
  };
}

export function shorten(text: string, lengthMax: number = textLengthMax): string {
  // The cut must not leave half of a surrogate pair.
  return text.length <= lengthMax
    ? text
    : `${text.slice(0, lengthMax - 1).replace(/\p{Cs}$/u, "")}…`;
}
