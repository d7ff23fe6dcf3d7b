// Delivers the messages of one receiver, in order and one at a time, or calls its heartbeat URL. A rejected message stays
// queued: the current pass skips it, and the next pass starts with it again.
import { backOffDelayMs } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import { changeRecord, findRecord, listRecords, removeRecord } from "../records/records.ts";
import type { JobWorld } from "../store/job-planner.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { periodMsMin } from "./receivers.ts";
import {
  type Notice,
  type NotificationRecord,
  notificationRecords,
  openProblemRecords,
  type ReceiverRecord,
  receiverRecords,
} from "./records.ts";

const retryDelays = { firstMs: 2000, maxMs: 5 * 60_000 };
export const messageAgeMsMax: Millis = 24 * 60 * 60_000;
/** Alertmanager resolves an alert that is not repeated. */
const repeatIntervalMs = 60_000;
const briefReason = {
  why: "the receiver has rejected this message with its reasons",
  remedy: "run 'swarmctl status'",
};

export interface Delivery {
  readonly receiver: ReceiverRecord;
  /** The same in every attempt. Empty for a heartbeat, and for the repetition of open alerts. */
  readonly messageId: string;
  readonly notices: readonly Notice[];
}

export interface DeliveryResult {
  /** Empty if the receiver has accepted the request. */
  readonly error: string;
  /** The receiver objects to this message, and may accept the next ones. */
  readonly isRejected?: boolean;
}

type Queued = readonly [key: string, message: NotificationRecord];

export class Courier {
  readonly #name: string;
  readonly #receiver: ReceiverRecord;
  /** The IDs of the messages that were rejected in this pass. */
  readonly #rejected = new Set<string>();
  /** The message to try once more, without its reasons, which are long and quote arbitrary errors. */
  #briefId: string | undefined;
  #isSending = false;
  #failures = 0;
  #retryAt: Millis = 0;
  /** When the rejected messages are tried again. New messages do not wait for it. */
  #nextPassAt: Millis = Infinity;
  #repeatAt: Millis = 0;
  #dueAt: Millis | undefined;

  constructor(name: string, receiver: ReceiverRecord) {
    this.#name = name;
    this.#receiver = receiver;
  }

  get dueAt(): Millis | undefined {
    return this.#dueAt;
  }

  next({ committed, now, store }: JobWorld): readonly Delivery[] {
    const receiver = this.#receiver;
    this.#dueAt = undefined;
    if (this.#isSending) return [];
    if (now >= this.#nextPassAt) this.#startPass();
    const [, message] = this.#findNext(committed) ?? [];
    // Waiting for commits means that a new leader knows every message that was sent, and repeats only the last one.
    if (message?.id !== this.#findNext(store)?.[1].id) return [];
    const isHeartbeat = receiver.format === "heartbeat";
    const isRepeating = message === undefined && receiver.format === "alertmanager";
    const open = isRepeating
      ? [...listRecords(committed, openProblemRecords, `${receiver.id}/`).values()]
      : [];
    const isRepeatDue = open.length > 0 && now >= this.#repeatAt;
    if (message === undefined && this.#rejected.size > 0 && !isRepeatDue) {
      if (this.#nextPassAt === Infinity) this.#nextPassAt = this.#backOff(now);
      this.#dueAt = Math.min(this.#nextPassAt, open.length > 0 ? this.#repeatAt : Infinity);
      return [];
    }
    if (message === undefined && !isHeartbeat && open.length === 0) return [];
    const dueAt = Math.max(this.#retryAt, message === undefined ? this.#repeatAt : 0);
    if (now < dueAt) {
      this.#dueAt = dueAt;
      return [];
    }
    this.#isSending = true;
    if (message === undefined)
      this.#repeatAt =
        now + (isHeartbeat ? Math.max(receiver.periodMs, periodMsMin) : repeatIntervalMs);
    const notices = message?.notices ?? open.flatMap((it) => it.notices);
    const messageId = message?.id ?? "";
    return [
      { receiver, messageId, notices: messageId === this.#briefId ? toBrief(notices) : notices },
    ];
  }

  finish(
    { messageId }: Delivery,
    { error, isRejected }: DeliveryResult,
    { now, store }: JobWorld,
    wallNow: Millis,
  ): void {
    this.#isSending = false;
    const [key, message] = this.#listQueue(store).find(([, { id }]) => id === messageId) ?? [];
    const isRefused = isRejected === true && message !== undefined;
    const hasReasons = message?.notices.some(({ reasons }) => reasons.length > 0);
    // The first rejection may be temporary, and is not worth the loss of the reasons.
    const triesBrief = isRefused && hasReasons && this.#failures > 0 && this.#briefId !== messageId;
    this.#briefId = triesBrief ? messageId : undefined;
    if (triesBrief) return;
    const isDropped =
      message !== undefined && error !== "" && wallNow - message.createdAt >= messageAgeMsMax;
    const awaitsRepeat = this.#receiver.format === "heartbeat" || (isRejected && messageId === "");
    const isRetried = error !== "" && !isDropped && !awaitsRepeat;
    if (isRetried && isRefused) this.#rejected.add(messageId);
    else if (isRetried) {
      this.#retryAt = this.#backOff(now);
      this.#startPass();
    } else if (this.#rejected.size === 0) this.#failures = 0;
    store.update((tx) => {
      if (key !== undefined && !isRetried) removeRecord(tx, notificationRecords, key);
      if (isDropped) this.#forget(tx, message.notices);
      const old = findRecord(tx, receiverRecords, this.#name);
      if (old?.id !== this.#receiver.id || (error === "" && this.#rejected.size > 0)) return;
      // An unchanged record is not written, so a steady heartbeat costs no Raft entries.
      const state = error === "" ? "ok" : "failing";
      const since = state === old.state ? old.since : wallNow;
      changeRecord(tx, receiverRecords, this.#name, {
        state,
        since,
        error,
        dropped: old.dropped + Number(isDropped),
      });
    });
  }

  #backOff(now: Millis): Millis {
    this.#failures += 1;
    return now + backOffDelayMs(retryDelays, this.#failures - 1);
  }

  #startPass(): void {
    this.#nextPassAt = Infinity;
    this.#rejected.clear();
  }

  /** The receiver has not heard of these problems, so those that still exist must open again. */
  #forget(tx: WriteTransaction, notices: readonly Notice[]): void {
    for (const [key, open] of listRecords(tx, openProblemRecords, `${this.#receiver.id}/`))
      if (notices.some(({ id }) => id === open.notices[0]?.id))
        removeRecord(tx, openProblemRecords, key);
  }

  /** A message never overtakes one about the same object, or a problem could close before it opens. */
  #findNext(view: ReadView): Queued | undefined {
    const waiting = new Set<string>();
    return this.#listQueue(view).find(([, { id, notices }]) => {
      const subjects = notices.map((it) => (it.deployment ? it.id : `${it.kind}/${it.name}`));
      if (!this.#rejected.has(id) && !subjects.some((subject) => waiting.has(subject))) return true;
      for (const subject of subjects) waiting.add(subject);
      return false;
    });
  }

  #listQueue(view: ReadView): readonly Queued[] {
    const messages = [...listRecords(view, notificationRecords, `${this.#receiver.id}/`)];
    return messages.sort(([, left], [, right]) => left.number - right.number);
  }
}

function toBrief(notices: readonly Notice[]): readonly Notice[] {
  return notices.map((notice, index) => ({
    ...notice,
    taskId: "",
    reasons: index === 0 ? [briefReason] : [],
  }));
}
