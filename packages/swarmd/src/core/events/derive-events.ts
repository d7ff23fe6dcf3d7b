// Summarizes the changes of a commit for the event history. Specs, labels and payloads are never copied.

import type { SwarmEvent, Task } from "@swarmkit/proto/types";
import { autoscaleRecords, describeAutoscaleChange } from "@swarmkit/spec/autoscale";
import {
  checkRecords,
  describeCheckChange,
  describeRestoreChange,
  describeStatusChange,
  describeVerificationChange,
  newBackupStatus,
  restoreRecords,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import {
  describeObject,
  type EventCategory,
  type EventNames,
  type ObjectDescription,
} from "@swarmkit/spec/events";
import { listImages } from "@swarmkit/spec/pods";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { wireTexts } from "@swarmkit/spec/text";
import { isEqual } from "../lib/equal.ts";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import { maskReportedError } from "../model/masking/task-text.ts";
import { findChanges } from "../model/object-changes.ts";
import { changedKey } from "../records/records.ts";
import { warningRecords } from "../records/warnings.ts";
import { findAuthor } from "../store/authors.ts";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";
import { listChangedFields } from "./changed-fields.ts";

/** Nodes and users control the length of errors and names. */
const textLengthMax = 1000;
/** Leaves room for the whole message of a CA, which can end in a link. */
const certificateLengthMax = 6000;
const failedStates: ReadonlySet<string> = new Set(["FAILED", "REJECTED", "ORPHANED"]);

export interface DerivedEvent {
  readonly category: EventCategory;
  readonly event: SwarmEvent;
}

/** `view` includes the commit. `fallbackMs` is the time of changes that the leader did not timestamp. */
export function deriveEvents(
  commit: Commit,
  view: ReadView,
  fallbackMs: Millis,
): readonly DerivedEvent[] {
  const names = namesIn(view);
  const derived: DerivedEvent[] = [];
  for (const [action, change] of commit.events.entries()) {
    if (change.table === "secret" && change.object.internal) continue;
    const description =
      change.table === "task" ? describeTaskChange(change, names) : describeChange(change, names);
    if (description === undefined) continue;
    const time = change.kind === "remove" ? change.removedAt : change.object.meta.updatedAt;
    const timeMs = time === undefined ? estimateTime(change, fallbackMs) : fromTimestamp(time);
    const author = findAuthor(commit.authors, action);
    const stamp = { version: commit.index, position: derived.length, timeMs, author };
    derived.push({
      category: categoryOf(change),
      event: toEvent(change, description, stamp, names),
    });
  }
  return derived;
}

/** Undefined if the swarm rewrote the task without changing its description. */
function describeTaskChange(
  change: Extract<StoreEvent, { table: "task" }>,
  names: EventNames,
): ObjectDescription | undefined {
  const description = describeObject({ task: hideEnvironment(change.object) }, names);
  if (change.kind !== "update") return description;
  const { object, old } = change;
  // Most events change a state, and need no second description.
  if (old.status.state !== object.status.state || old.desiredState !== object.desiredState)
    return description;
  const before = describeObject({ task: hideEnvironment(old) }, names);
  return before?.state === description?.state ? undefined : description;
}

function describeChange(change: StoreEvent, names: EventNames): ObjectDescription | undefined {
  // V8 is slow to create an object with a computed key, and services change most often.
  const object =
    change.table === "service" ? { service: change.object } : { [change.table]: change.object };
  const description =
    describeObject(object, names) ??
    describeAutoscaling(change) ??
    describeBackup(change) ??
    describeVerification(change) ??
    describeWarning(change);
  if (description === undefined) return undefined;
  const fields = changedFieldsOf(change);
  if (fields.length === 0 && isRepetition(change, description, names)) return undefined;
  const changed = fields.length > 0 && wireTexts.changedFields.format(fields.join(", "));
  const state = [description.state, describeNewImage(change), changed].filter(Boolean).join(", ");
  return { ...description, state };
}

function changedFieldsOf(change: StoreEvent): readonly string[] {
  if (change.kind !== "update" || change.table === "task" || change.table === "resource") return [];
  return listChangedFields(change.old, change.object);
}

/** Whether the swarm rewrote an object without changing its description. A user's update is always an event. */
function isRepetition(
  change: StoreEvent,
  { state }: ObjectDescription,
  names: EventNames,
): boolean {
  if (change.kind !== "update" || !["node", "resource"].includes(change.table)) return false;
  return describeObject({ [change.table]: change.old }, names)?.state === state;
}

function describeNewImage(change: StoreEvent): string {
  if (change.table !== "service") return "";
  const old = change.kind === "update" ? listImages(change.old.spec.task) : [];
  const images = listImages(change.object.spec.task).filter((image) => !old.includes(image));
  return images.map((image) => `image ${image}`).join(", ");
}

function estimateTime({ object: { meta } }: StoreEvent, fallbackMs: Millis): Millis {
  return Math.max(fallbackMs, meta.updatedAt ? fromTimestamp(meta.updatedAt) : 0);
}

function toEvent(
  change: StoreEvent,
  description: ObjectDescription,
  {
    author,
    position,
    timeMs,
    version,
  }: Pick<SwarmEvent, "author" | "position" | "timeMs" | "version">,
  names: EventNames,
): SwarmEvent {
  const { kind, name, nodeId = "", serviceId = "", serviceName = "", state } = description;
  const lengthMax = kind === "certificate" ? certificateLengthMax : textLengthMax;
  return {
    version,
    position,
    timeMs,
    kind,
    action: change.kind,
    objectId: change.object.id,
    name: truncate(name || change.object.id),
    message: change.kind === "remove" ? "" : truncate(state, lengthMax),
    serviceId,
    serviceName,
    nodeId,
    nodeName: truncate(kind === "node" ? name : (names.get(nodeId) ?? "")),
    changes: changesOf(change),
    ownerId: description.ownerId ?? "",
    author,
  };
}

function describeAutoscaling(change: StoreEvent): ObjectDescription | undefined {
  const serviceId = changedKey(change, autoscaleRecords);
  if (change.table !== "resource" || change.kind === "remove" || serviceId === undefined)
    return undefined;
  const record = autoscaleRecords.read(change.object);
  const old = change.kind === "update" ? autoscaleRecords.read(change.old) : undefined;
  const state = describeAutoscaleChange(old, record);
  if (state === undefined) return undefined;
  const { serviceName } = record;
  return { kind: "autoscale", name: serviceName, state, serviceId, serviceName };
}

function describeBackup(change: StoreEvent): ObjectDescription | undefined {
  if (change.table !== "resource" || change.kind === "remove") return undefined;
  const { object } = change;
  if (object.kind === checkRecords.kind && change.kind === "update") {
    const state = describeCheckChange(checkRecords.read(change.old), checkRecords.read(object));
    return state
      ? { kind: "backup", name: swarmKey, state, serviceId: "", serviceName: "" }
      : undefined;
  }
  const name = changedKey(change, statusRecords) ?? changedKey(change, restoreRecords);
  if (name === undefined) return undefined;
  const old = change.kind === "update" ? change.old : undefined;
  const isStatus = object.kind === statusRecords.kind;
  const state = isStatus
    ? describeStatusChange(
        old ? statusRecords.read(old) : newBackupStatus,
        statusRecords.read(object),
      )
    : describeRestoreChange(old && restoreRecords.read(old), restoreRecords.read(object));
  if (state === undefined) return undefined;
  const { serviceId } = (isStatus ? statusRecords : restoreRecords).read(object);
  return { kind: "backup", name, state, serviceId, serviceName: serviceId && name };
}

function describeVerification(change: StoreEvent): ObjectDescription | undefined {
  const name = changedKey(change, verificationRecords);
  if (name === undefined || change.table !== "resource" || change.kind !== "update")
    return undefined;
  const record = verificationRecords.read(change.object);
  const state = describeVerificationChange(verificationRecords.read(change.old), record);
  const { serviceId } = record;
  return state === undefined
    ? undefined
    : { kind: "backup", name, state, serviceId, serviceName: serviceId && name };
}

function describeWarning(change: StoreEvent): ObjectDescription | undefined {
  if (
    change.table !== "resource" ||
    change.kind === "remove" ||
    change.object.kind !== warningRecords.kind
  )
    return undefined;
  const {
    message: state,
    node: nodeId,
    service: serviceId,
    subject: name,
  } = warningRecords.read(change.object);
  return { kind: "warning", name, state, nodeId, serviceId, serviceName: serviceId && name };
}

function namesIn(view: ReadView): EventNames {
  return {
    get: (id) => {
      const node = id === "" ? undefined : view.get("node", id);
      return node && (node.spec.annotations.name || node.description?.hostname || id);
    },
  };
}

function changesOf(change: StoreEvent): SwarmEvent["changes"] {
  if (change.kind !== "update" || change.table === "task") return {};
  const changes = Object.entries(
    findChanges({ [change.table]: change.object }, { [change.table]: change.old }),
  );
  return Object.fromEntries(changes.map(([key, value]) => [key, truncate(value)]));
}

function categoryOf(change: StoreEvent): EventCategory {
  if (change.table === "task") {
    const { state } = change.object.status;
    const isNewState = change.kind === "update" && change.old.status.state !== state;
    return isNewState && failedStates.has(state) ? "task-failures" : "tasks";
  }
  // Each run of a cron job is a short-lived service.
  if (change.table === "service" && ownerIdOf(change.object.spec) !== undefined) return "tasks";
  if (change.table === "node" && change.kind === "update") {
    // A node's network attachments come and go with its tasks.
    const { attachments, meta } = change.object;
    if (isEqual({ ...change.old, attachments, meta }, change.object)) return "tasks";
  }
  if (change.table === "volume" && change.kind === "update") {
    // So do a volume's publications.
    const { meta, publishStatus } = change.object;
    if (isEqual({ ...change.old, meta, publishStatus }, change.object)) return "tasks";
  }
  return "objects";
}

/** A leader of an earlier release stores errors unmasked, and the history outlives the service. */
function hideEnvironment(task: Task): Task {
  const err = maskReportedError(task);
  return err === task.status.err ? task : { ...task, status: { ...task.status, err } };
}

function truncate(text: string, lengthMax: number = textLengthMax): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax).toWellFormed()}...` : text;
}
