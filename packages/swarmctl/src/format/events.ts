// Formats swarm events, one per line.

import type { Object as AnyObject, Meta, WatchMessageEvent } from "@swarmkit/proto/types";
import { type CertificateRecord, certificateRecords } from "@swarmkit/spec/gateway";
import { pressuresOf } from "@swarmkit/spec/stateful";
import { describeLeftData } from "./local-data.ts";
import type { NamesById } from "./names.ts";
import { toPrintable } from "./printable.ts";
import { formatTimestamp } from "./time.ts";

const actions: Readonly<Record<string, string>> = {
  WATCH_ACTION_CREATE: "create",
  WATCH_ACTION_UPDATE: "update",
  WATCH_ACTION_REMOVE: "remove",
};

/** Returns `create`, `update` or `remove`. */
export function actionName({ action }: WatchMessageEvent): string {
  return actions[action] ?? action;
}

/** The kind of an event's object, and the object. */
export function kindOf(object: AnyObject | undefined): readonly [string, unknown] {
  if (object?.resource?.kind === certificateRecords.kind) {
    const { id, meta } = object.resource;
    return ["certificate", { id, meta, ...certificateRecords.read(object.resource) }];
  }
  const known = Object.entries(object ?? {}).find(([, value]) => value !== undefined);
  return known ?? ["object", undefined];
}

/** Formats a line such as `2026-03-01T12:00:00Z  task    update  web.1  RUNNING on worker-1`. */
export function formatEvent(event: WatchMessageEvent, nodeNames: NamesById): string {
  const [kind, object] = kindOf(event.object);
  const { id = "", meta } = (object ?? {}) as { readonly id?: string; readonly meta?: Meta };
  const { name, state } = describe(event.object ?? {}, nodeNames);
  const cells = [
    formatTimestamp(meta?.updatedAt).replace(/\.\d+Z$/, "Z"),
    kind.padEnd(8),
    actionName(event),
    name === "" ? id : name,
    event.action === "WATCH_ACTION_REMOVE" ? "" : state,
  ];
  return `${toPrintable(cells.join("  ")).trimEnd()}\n`;
}

interface Description {
  readonly name: string;
  /** The object's most frequently changing state. */
  readonly state: string;
}

function describe(object: AnyObject, nodeNames: NamesById): Description {
  const { task, node, service } = object;
  if (task !== undefined) {
    const on = task.nodeId === "" ? "" : ` on ${nodeNames.get(task.nodeId) ?? task.nodeId}`;
    const why = task.status.err === "" ? "" : `: ${task.status.err}`;
    const wanted = task.desiredState === task.status.state ? "" : ` (desired ${task.desiredState})`;
    const left = task.status.state === "RUNNING" ? describeLeftData(task, nodeNames) : undefined;
    const state = `${task.status.state}${on}${left ? ` ${left}` : ""}${wanted}${why}`;
    return { name: `${task.serviceAnnotations.name}.${task.slot}`, state };
  }
  if (node !== undefined) {
    const { status, spec, description, role } = node;
    const name = spec.annotations.name || (description?.hostname ?? "");
    const pressure = pressuresOf(node).join(", ");
    const state = `${role} ${status.state} ${spec.availability}`;
    return { name, state: pressure === "" ? state : `${state} (pressure: ${pressure})` };
  }
  if (service !== undefined) {
    const { replicated, annotations } = service.spec;
    const size = replicated === undefined ? "" : formatReplicaCount(replicated.replicas);
    const update = service.updateStatus?.message ?? "";
    return { name: annotations.name, state: [size, update].filter(Boolean).join(", ") };
  }
  const [kind, other] = kindOf(object);
  if (kind === "certificate") return describeCertificate(other as CertificateRecord);
  const { spec, annotations } = (other ?? {}) as Named;
  return { name: (spec?.annotations ?? annotations)?.name ?? "", state: "" };
}

function describeCertificate(record: CertificateRecord): Description {
  const { fingerprint, isOrdering, name, notAfter, problem } = record;
  const expiry = new Date(notAfter).toISOString().replace(/\.\d+Z$/, "Z");
  const order = isOrdering ? "ordering" : problem && `order failed: ${problem}`;
  return { name, state: [fingerprint && `expires ${expiry}`, order].filter(Boolean).join(", ") };
}

function formatReplicaCount(count: number): string {
  return count === 1 ? "1 replica" : `${count} replicas`;
}

interface Named {
  readonly annotations?: { readonly name: string };
  readonly spec?: { readonly annotations: { readonly name: string } };
}
