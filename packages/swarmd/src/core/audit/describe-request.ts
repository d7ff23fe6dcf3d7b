// Decides which RPCs the audit log lists, and names the object that a request is about.

import type { Annotations, Message, PlannedChange } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { loginRuleRecords, userRecords } from "@swarmkit/spec/access";
import { admissionRules, readFindings, readIntent } from "@swarmkit/spec/admission";
import { imageRecords, listOwners } from "@swarmkit/spec/images";
import { labelPrefix, resourceKinds } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import type { Action } from "../access/action.ts";
import { listChangedFields } from "../events/changed-fields.ts";
import { findRecord } from "../records/records.ts";
import type { ReadView, TableName, Tables } from "../store/types.ts";
import type { AuditedObject, AuditedRequest } from "./audit-entry.ts";

/** The fields by which requests name their objects. No other field of a request is read. */
export interface NamingFields extends Message, Partial<Readonly<Record<`${TableName}Id`, string>>> {
  readonly backupId?: string;
  readonly backupIds?: readonly string[];
  readonly several?: readonly { readonly name: string }[];
  readonly serviceIds?: readonly string[];
  readonly spec?: { readonly annotations: Annotations };
  readonly annotations?: Annotations;
  readonly kind?: string;
  readonly name?: string;
  readonly stack?: string;
  readonly host?: string;
  readonly digest?: string;
  readonly changes?: readonly PlannedChange[];
  readonly rule?: string | { readonly name: string };
}

type AuditType = AuditedRequest["type"] | undefined;

const typesByVerb: Readonly<Record<Action["verb"], AuditType>> = {
  create: "change",
  update: "change",
  delete: "change",
  reveal: "reveal",
  login: "login",
  // `EngineApi` records sessions, because only it knows the task.
  exec: undefined,
  identify: undefined,
  participate: undefined,
  read: undefined,
};

/** The RPCs whose verbs say what they may reveal or who may call them, rather than what they do. */
const typesByRpc: ReadonlyMap<string, AuditType> = new Map([
  // Each of its changes is listed as a request of its own.
  ["ApplyChanges", undefined],
  ["AnnounceChanges", undefined],
  ["CheckChanges", undefined],
  ["CheckVariables", undefined],
  ["PlanChanges", undefined],
  ["PlanRecreation", undefined],
  ["CheckRecovery", undefined],
  ["MaskOutput", undefined],
  ["ResolveImage", undefined],
  // CommitImage stands for the upload.
  ["PushBlob", undefined],
  // The request to the node stands for an import or a removal.
  ["LeaseCopy", undefined],
  ["RenewCopyLease", undefined],
  ["CreateLoginLink", "change"],
  ["ListRootCertificates", undefined],
  ["Logout", "change"],
  ["RunOneOff", "exec"],
  ["DebugTask", "exec"],
  // It can stop a command that someone else started.
  ["EndOneOff", "change"],
]);

/** Every deployment writes these records. */
const bookkeepingKinds: ReadonlySet<string> = new Set([
  resourceKinds.deployment,
  resourceKinds.revisionMessage,
  resourceKinds.stackRevision,
]);

/** If a request has several IDs, the first one in this order is its object. */
const tables: readonly TableName[] = [
  "resource",
  "extension",
  "service",
  "task",
  "network",
  "secret",
  "config",
  "volume",
  "cluster",
  "node",
];

const omittedFields: ReadonlySet<string> = new Set(["meta"]);

/** Returns undefined for an RPC that is listed only if it is refused. */
export function findAuditType({ name, verb }: Action): AuditType {
  return typesByRpc.has(name) ? typesByRpc.get(name) : typesByVerb[verb];
}

/** Whether the request only keeps a deployment's records, or registers one of the swarm's own kinds of records. */
export function isBookkeeping({ name }: Action, request: NamingFields, before: ReadView): boolean {
  if (name === "CreateExtension") return request.annotations?.name.startsWith(labelPrefix) === true;
  const { kind, resourceId } = request;
  return bookkeepingKinds.has((resourceId ? before.get("resource", resourceId)?.kind : kind) ?? "");
}

/** `after` is the state after a successful request. */
export function describeRequest(
  action: Action,
  request: NamingFields,
  before: ReadView,
  after: ReadView | undefined,
): AuditedObject {
  const { changes, digest, host, name, rule, serviceIds } = request;
  // A refused deployment ends with its dry run, whose changes are all in one stack.
  const planned = Object.values(changes?.[0] ?? {}).find((value) => typeof value === "object");
  const first = planned && describeRequest(action, planned, before, undefined);
  if (first) return first.stack ? { kind: "stack", stack: first.stack } : first;
  if (action.resource === "user") {
    const isRule = action.name.endsWith("LoginRule");
    const key = (typeof rule === "object" ? rule.name : name) ?? "";
    const read = (view: ReadView): object | undefined =>
      isRule ? findRecord(view, loginRuleRecords, key) : findRecord(view, userRecords, key);
    const fields = compare(read(before), after && read(after));
    return { kind: isRule ? "login-rule" : "user", name: key, fields };
  }
  if (serviceIds !== undefined) {
    const services = serviceIds.map((id) => describeStored("service", id, before, undefined));
    const [stack, other] = new Set(services.map((service) => service.stack));
    const names = services.map((service) => service.name).join();
    return { kind: "service", name: names, stack: other === undefined ? stack : "" };
  }
  if (action.resource === "volume" && name && request.nodeId) {
    const node = describeStored("node", request.nodeId, before, undefined);
    return { kind: "volume", name: `${node.name}/${name}` };
  }
  for (const table of tables) {
    const id = request[`${table}Id`];
    if (id) return describeStored(table, id, before, after);
  }
  const annotations = request.spec?.annotations ?? request.annotations;
  const backups = request.backupId ?? request.backupIds?.join();
  const copies = request.several?.map((it) => it.name).join();
  const image = digest ? findRecord(before, imageRecords, digest) : undefined;
  const owners = image ? listOwners(image) : [];
  const stack =
    annotations?.labels[stackLabel] ??
    (request.stack || (owners.length === 1 ? owners[0] : undefined));
  return {
    kind: action.resource,
    name: annotations?.name ?? (name || host || backups || digest || copies),
    stack,
  };
}

const auditedRisksMax = 20;

/** Returns the findings that the user has overridden, in this request or in its dry run. */
export function listAccepted(request: Message, response: Message): readonly string[] {
  const { acceptedCodes = [], acceptedRisks = [], isReviewed } = readIntent(request) ?? {};
  const raised = isReviewed
    ? Object.keys(admissionRules)
    : readFindings(response).map(({ code }) => code);
  const risks = isReviewed ? acceptedRisks : readFindings(response).flatMap((it) => it.risk ?? []);
  const codes = raised.filter((code) => acceptedCodes.includes(code));
  return [...new Set([...codes, ...risks.slice(0, auditedRisksMax)])].map((it) => `accepted:${it}`);
}

function describeStored(
  table: TableName,
  id: string,
  before: ReadView,
  after: ReadView | undefined,
): AuditedObject {
  const kind = table === "resource" || table === "extension" ? "record" : table;
  const object = before.get(table, id);
  if (object === undefined) return { kind, name: id };
  const changed = after?.get(table, id);
  const fields = compare(toSettings(object), changed && toSettings(changed));
  if ("serviceAnnotations" in object)
    return { kind, name: taskName(object), stack: object.serviceAnnotations.labels[stackLabel] };
  const { labels, name } = "spec" in object ? object.spec.annotations : object.annotations;
  const hostname = table === "node" ? before.get(table, id)?.description?.hostname : "";
  return { kind, name: name || hostname || id, stack: labels[stackLabel], fields };
}

/** Leaves out what the swarm may change at the same time. Requests also rotate a cluster's keys and tokens. */
function toSettings(object: Tables[TableName]): object {
  return "spec" in object && !("rootCa" in object) ? { spec: object.spec } : object;
}

function compare(old: object | undefined, object: object | undefined): readonly string[] {
  return old && object ? listChangedFields(old, object, omittedFields) : [];
}
