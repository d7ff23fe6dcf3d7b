// The stored state of notifications. Each receiver has its own open problems and messages, so it never hears that a
// problem has closed without having heard of it. Times are Unix milliseconds.
import { noProvenance, type Provenance } from "@swarmkit/spec/access";
import { resourceKinds } from "@swarmkit/spec/labels";
import type { Problem } from "@swarmkit/spec/problems";
import { defineRecordKind, json, type RecordKind, selectLike } from "@swarmkit/spec/records";
import type { StackRecord } from "@swarmkit/spec/releases";
import { readAction } from "@swarmkit/spec/text";

export const formats = ["json", "slack", "ntfy", "alertmanager", "heartbeat"] as const;
export type Format = (typeof formats)[number];

/** Keyed by name. The URL is in the internal secret `urlSecretOf(id)`. */
export interface ReceiverRecord extends Required<Provenance> {
  /** Tells the receiver from an earlier one with the same name. */
  readonly id: string;
  readonly format: Format;
  /** The delay of messages, or the interval of a heartbeat. */
  readonly periodMs: number;
  readonly state: "new" | "ok" | "failing";
  readonly since: number;
  readonly error: string;
  readonly dropped: number;
  readonly swarmName: string;
  readonly deployments: boolean;
  readonly logLines: boolean;
  /** The version of the last stack revision that was considered for a message. */
  readonly revisionIndex: number;
}

export const newReceiver: ReceiverRecord = {
  ...noProvenance,
  id: "",
  format: "json",
  periodMs: 30_000,
  state: "new",
  since: 0,
  error: "",
  dropped: 0,
  swarmName: "",
  deployments: false,
  logLines: false,
  revisionIndex: 0,
};

export const receiverRecords: RecordKind<ReceiverRecord> = defineRecordKind(
  resourceKinds.receiver,
  "The receivers of notifications",
  newReceiver,
);

export function urlSecretOf(receiverId: string): string {
  return `${resourceKinds.receiver}/${receiverId}`;
}

/** Why a problem has closed. */
export type Resolution =
  "recovered" | "removed" | "stopped" | "settled" | "restored" | "superseded";

/** One occurrence of a problem. It keeps the words with which it was last announced. */
export interface Notice extends Pick<Problem, "kind" | "name" | "title" | "reasons"> {
  readonly severity: Problem["severity"] | "info";
  readonly id: string;
  readonly openedAt: number;
  /** 0 while the problem is open. */
  readonly closedAt: number;
  /** Absent while the problem is open, and if an earlier release has closed it. */
  readonly resolution?: Resolution;
  /** Set for an outage in which nothing has failed, which is announced again if it gets worse. */
  readonly isWaiting?: boolean;
  /** The task whose log a receiver may ask for. The lines are read at each delivery, and never stored. */
  readonly taskId?: string;
  /** Set if the notice reports a deployment instead of a problem. Such a notice never closes. */
  readonly deployment?: Pick<StackRecord, "author" | "cause" | "message" | "number" | "outcome">;
  /** Set if the notice reports a newer image, and likewise never closes. */
  readonly image?: {
    readonly state: "outdated" | "updating" | "held" | "failed" | "unknown";
    readonly tag: string;
    readonly digest: string;
  };
}

/** Keyed by `RECEIVER_ID/PROBLEM_KEY`. */
export interface OpenProblemRecord {
  /** A list with the problem's notice. */
  readonly notices: readonly Notice[];
  /** The problem closes once it has been absent this long. */
  readonly quietMs: number;
}

export const openProblemRecords: RecordKind<OpenProblemRecord> =
  defineRecordKind<OpenProblemRecord>(
    resourceKinds.openProblem,
    "The open problems of each receiver",
    { notices: json(toNotices), quietMs: 0 },
  );

/** An undelivered message, keyed by `RECEIVER_ID/NUMBER`. The numbers order the messages that exist at one time. */
export interface NotificationRecord {
  readonly id: string;
  readonly number: number;
  readonly createdAt: number;
  readonly notices: readonly Notice[];
}

export const notificationRecords: RecordKind<NotificationRecord> =
  defineRecordKind<NotificationRecord>(resourceKinds.notification, "Undelivered notifications", {
    id: "",
    number: 0,
    createdAt: 0,
    notices: json(toNotices),
  });

const anyNotice: Notice = {
  id: "",
  kind: "test",
  name: "",
  severity: "error",
  title: "",
  reasons: [],
  openedAt: 0,
  closedAt: 0,
};

function toNotices(list: unknown): readonly Notice[] {
  return selectLike(list, anyNotice).map((notice) => ({
    ...notice,
    reasons: selectLike(notice.reasons, { why: "", remedy: "" }).map(({ action, ...texts }) => ({
      ...texts,
      ...readAction(action),
    })),
  }));
}
