// Adds, lists and removes the receivers of notifications.
import type { AddReceiverRequest, Duration, ListReceiversResponse } from "@swarmkit/proto/types";
import { findNameFault, type Provenance } from "@swarmkit/spec/access";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { fromTimestamp, type Millis, toTimestamp } from "../lib/time.ts";
import { putInternalSecret, removeInternalSecret } from "../records/internal-secrets.ts";
import { warnOfFirstUse } from "../records/manager-support.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import {
  formats,
  newReceiver,
  notificationRecords,
  openProblemRecords,
  type ReceiverRecord,
  receiverRecords,
  urlSecretOf,
} from "./records.ts";

const receiversMax = 10;
export const periodMsMin = 1000;
const periodMsMax = 60 * 60_000;
const defaultInterval: Duration = { seconds: 60, nanos: 0 };

/** The caller has checked the URL. */
export function addReceiver(
  request: AddReceiverRequest,
  tx: WriteTransaction,
  { ids, now }: { readonly ids: IdSource; readonly now: Millis },
  provenance?: Provenance,
): Outcome<object> {
  const { delay, deployments, format: word, interval, logLines, name, swarmName, url } = request;
  const fault = findNameFault(name) ?? (swarmName ? findNameFault(swarmName) : undefined);
  if (fault !== undefined) return refuse("invalid-argument", fault);
  const format = formats.find((known) => known === word);
  if (format === undefined)
    return refuse("invalid-argument", `the format is unknown; use one of ${formats.join(", ")}`);
  const isHeartbeat = format === "heartbeat";
  if ((swarmName || logLines) && isHeartbeat)
    return refuse(
      "invalid-argument",
      `a heartbeat has no text; omit ${swarmName ? "--swarm-name" : "--log-lines"}`,
    );
  if (deployments && (isHeartbeat || format === "alertmanager"))
    return refuse("invalid-argument", "--deployments needs the format json, slack or ntfy");
  if (isHeartbeat && delay !== undefined)
    return refuse("invalid-argument", "a heartbeat has no delay; use --interval");
  if (!isHeartbeat && interval !== undefined)
    return refuse("invalid-argument", "only a heartbeat has an interval; use --delay");
  const period = isHeartbeat ? (interval ?? defaultInterval) : delay;
  const periodMs = period === undefined ? newReceiver.periodMs : Math.round(fromTimestamp(period));
  if (periodMs < periodMsMin || periodMs > periodMsMax)
    return refuse(
      "invalid-argument",
      `the ${isHeartbeat ? "interval" : "delay"} is out of range; use 1s to 1h`,
    );
  if (findRecord(tx, receiverRecords, name) !== undefined)
    return refuse(
      "already-exists",
      `receiver ${name} already exists; choose another name, or remove it first`,
    );
  if (listRecords(tx, receiverRecords).size >= receiversMax)
    return refuse(
      "resource-exhausted",
      `a swarm can have ${receiversMax} receivers; remove one first`,
    );
  const id = ids();
  putRecord(tx, receiverRecords, name, {
    ...newReceiver,
    ...provenance,
    id,
    format,
    periodMs,
    deployments,
    logLines,
    swarmName,
    since: Math.floor(now),
  });
  putInternalSecret(tx, urlSecretOf(id), url);
  return warnOfFirstUse(tx, deployments || swarmName ? "receiver-options" : "notifications", {});
}

export function findReceiver(view: ReadView, name: string): Outcome<ReceiverRecord> {
  const receiver = findRecord(view, receiverRecords, name);
  return receiver === undefined
    ? refuse(
        "not-found",
        `receiver ${name} not found; run 'swarmctl notify ls' to list the receivers`,
      )
    : succeed(receiver);
}

/** Once its messages have expired, only a sample can show that a receiver works again. */
export function recordAcceptedSample(
  { id, name }: { readonly id: string; readonly name: string },
  tx: WriteTransaction,
  now: Millis,
): Outcome<object> {
  const receiver = findRecord(tx, receiverRecords, name);
  const isIdle = listRecords(tx, notificationRecords, `${id}/`).size === 0;
  if (isIdle && receiver?.id === id && receiver.state === "failing")
    changeRecord(tx, receiverRecords, name, { state: "ok", since: now, error: "" });
  return succeed({});
}

/** The notifier removes the problems and messages, which may be too many for one transaction. */
export function removeReceiver(
  { name }: { readonly name: string },
  tx: WriteTransaction,
): Outcome<object> {
  const found = findReceiver(tx, name);
  if (!found.ok) return found;
  removeRecord(tx, receiverRecords, name);
  removeInternalSecret(tx, urlSecretOf(found.value.id));
  return succeed({});
}

export function listReceivers(_request: object, view: ReadView): Outcome<ListReceiversResponse> {
  const receivers = [...listRecords(view, receiverRecords)].map(
    ([name, { createdBy, dropped, format, id, periodMs, since, ...receiver }]) => ({
      name,
      format,
      [format === "heartbeat" ? "interval" : "delay"]: toTimestamp(periodMs),
      state: receiver.state,
      since: toTimestamp(since),
      error: receiver.error,
      openProblems: listRecords(view, openProblemRecords, `${id}/`).size,
      queuedMessages: listRecords(view, notificationRecords, `${id}/`).size,
      droppedMessages: dropped,
      deployments: receiver.deployments,
      swarmName: receiver.swarmName,
      logLines: receiver.logLines,
      createdBy: createdBy || undefined,
    }),
  );
  return succeed({ receivers });
}
