import type { Object as AnyObject, Node, Service, Task } from "@swarmkit/proto/types";
import { formatTime } from "../docker/time.ts";
import { judgeFitness } from "../fitness/index.ts";
import { type CertificateRecord, certificateRecords } from "../gateway/records.ts";
import { nameVolumes } from "../local-data/local-volumes.ts";
import { pressuresOf } from "../local-data/pressure.ts";
import { dataLeftOn } from "../local-data/task-moves.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { wireTexts } from "../text/wire-texts.ts";
import type { EventKind } from "./kinds.ts";

/** Node names by ID. An ID without a name is displayed as is. */
export type EventNames = Pick<ReadonlyMap<string, string>, "get">;

export interface ObjectDescription {
  readonly kind: EventKind;
  /** Empty if the object has no name. */
  readonly name: string;
  /** The object's most frequently changing state. */
  readonly state: string;
  readonly serviceId?: string;
  readonly serviceName?: string;
  /** For a run and its tasks, the service that the run was created from. */
  readonly ownerId?: string | undefined;
  readonly nodeId?: string;
}

const statelessKinds = ["cluster", "config", "network", "secret", "volume"] as const;

/** Returns undefined for the managers' internal records. */
export function describeObject(
  object: AnyObject,
  nodeNames: EventNames,
): ObjectDescription | undefined {
  const { node, resource, service, task } = object;
  if (task !== undefined) return describeTask(task, nodeNames);
  if (node !== undefined) return describeNode(node);
  if (service !== undefined) return describeService(service);
  if (resource?.kind === certificateRecords.kind)
    return describeCertificate(certificateRecords.read(resource));
  const kind = statelessKinds.find((one) => object[one] !== undefined);
  return kind && { kind, name: object[kind]?.spec.annotations.name ?? "", state: "" };
}

/** Warns that a task was scheduled away from its slot's data. Undefined if it was not. */
export function describeLeftData(task: Task, nodeNames: EventNames): string | undefined {
  const nodeId = dataLeftOn(task);
  if (nodeId === undefined) return undefined;
  const node = nodeNames.get(nodeId) ?? nodeId;
  const where = nodeId === task.nodeId ? `${node} no longer has` : `is on ${node}`;
  return `without the current data in ${nameVolumes({ task: task.spec })}, which ${where}`;
}

function describeTask(task: Task, nodeNames: EventNames): ObjectDescription {
  const { desiredState, nodeId, serviceId, slot, status } = task;
  const serviceName = task.serviceAnnotations.name;
  const on = nodeId === "" ? "" : ` on ${nodeNames.get(nodeId) ?? nodeId}`;
  const why = status.err === "" ? "" : `: ${status.err}`;
  const wanted = desiredState === status.state ? "" : wireTexts.desiredState.format(desiredState);
  const left = status.state === "RUNNING" ? describeLeftData(task, nodeNames) : undefined;
  const state = `${status.state}${on}${left ? ` ${left}` : ""}${wanted}${why}`;
  const name = `${serviceName}.${slot}`;
  const ownerId = ownerIdOf({ annotations: task.serviceAnnotations });
  return { kind: "task", name, state, serviceId, serviceName, ownerId, nodeId };
}

function describeNode(node: Node): ObjectDescription {
  const { description, id, role, spec, status } = node;
  const name = spec.annotations.name || (description?.hostname ?? "");
  const pressure = pressuresOf(node).join(", ");
  const fault = judgeFitness(node).fault?.kind ?? "";
  const state = `${role} ${status.state} ${spec.availability}${fault && wireTexts.nodeUnfit.format(fault)}${pressure && wireTexts.nodePressure.format(pressure)}`;
  return { kind: "node", name, state, nodeId: id };
}

function describeService({ id, spec, updateStatus }: Service): ObjectDescription {
  const { name } = spec.annotations;
  const count = spec.replicated?.replicas;
  const size = count === undefined ? "" : `${count} ${count === 1 ? "replica" : "replicas"}`;
  const state = [size, updateStatus?.message].filter(Boolean).join(", ");
  return {
    kind: "service",
    name,
    state,
    serviceId: id,
    serviceName: name,
    ownerId: ownerIdOf(spec),
  };
}

function describeCertificate(record: CertificateRecord): ObjectDescription {
  const { explanationUrl, fingerprint, isOrdering, name, notAfter, problem, renewAt } = record;
  const format = (timeMs: number): string =>
    formatTime({ seconds: Math.floor(timeMs / 1000), nanos: 0 }, "T", "Z");
  const order = isOrdering ? "ordering" : problem && `order failed: ${problem}`;
  const suggestion = [
    renewAt !== 0 && `the CA suggests renewal at ${format(renewAt)}`,
    explanationUrl && `see ${explanationUrl}`,
  ];
  const parts = [fingerprint && `expires ${format(notAfter)}`, ...(order ? [order] : suggestion)];
  return { kind: "certificate", name, state: parts.filter(Boolean).join(", ") };
}
