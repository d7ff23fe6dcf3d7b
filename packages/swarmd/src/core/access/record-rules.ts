// The records that viewers and deployers may see and write. Kinds that extensions register are for administrators.
import type { Any, Resource } from "@swarmkit/proto/types";
import { maskAnnotations } from "@swarmkit/spec/access";
import { withoutOutput } from "@swarmkit/spec/backups";
import { directoryRecords } from "@swarmkit/spec/directories";
import { resourceKinds } from "@swarmkit/spec/labels";
import { unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { claimRecords, copyRecords, deploymentRecords, isObjectKind } from "@swarmkit/spec/records";
import {
  digestRevision,
  messageRecords,
  readRevisionSpec,
  revisionRecords,
  stackRecords,
  toRevisionPayload,
} from "@swarmkit/spec/releases";
import { withoutDigest } from "@swarmkit/spec/stack";
import { hideDigests } from "../docker-api/content-digests.ts";
import { findResources } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { describeForeignStack } from "./field-rules.ts";
import { toViewersSpec } from "./hide-commands.ts";
import { showImageRecord } from "./image-rules.ts";
import {
  listSpellings,
  ownsName,
  ownsObject,
  ownsServiceId,
  ownsServiceName,
  ownsStack,
} from "./ownership.ts";
import type { Problems, RequestScope, Scope } from "./scope.ts";
import { checkSnapshot, confineSnapshot, hideInSnapshot } from "./snapshot-rules.ts";

type Show = (resource: Resource, scope: RequestScope) => Resource | undefined;

interface RecordRule {
  readonly viewer: Show;
  readonly deployer: Show;
}

/** The part of a record that says what it is. */
type Named = Pick<Resource, "annotations" | "kind">;

const shown: Show = (resource) => resource;
const hidden: Show = () => undefined;
/** Payloads hold specs, with their environment variables. */
const withoutPayload: Show = (resource) => ({ ...resource, payload: undefined });

const withoutCommand = (resource: Resource): Resource => ({
  ...resource,
  annotations: maskAnnotations(resource.annotations),
});

/** Errors, warnings and notes may quote an application's output. */
function hideOutput({ annotations, ...resource }: Resource): Resource {
  const labels = Object.entries(annotations.labels).map(([key, text]) => [
    key,
    withoutOutput(text),
  ]);
  return { ...resource, annotations: { ...annotations, labels: Object.fromEntries(labels) } };
}

function shownIf(isOwn: (scope: Scope, key: string, resource: Resource) => boolean): Show {
  return (resource, scope) => (isOwn(scope, keyOf(resource), resource) ? resource : undefined);
}

const byServiceId = shownIf((scope, key) => ownsServiceId(scope, firstPart(key)));
const byServiceName = shownIf(ownsServiceName);
const bySlot = shownIf((scope, key) => ownsServiceName(scope, key.replace(/\.\d+$/, "")));
const byStack = shownIf((scope, key) => ownsStack(scope, firstPart(key)));

const forAdmins: RecordRule = { viewer: hidden, deployer: hidden };
const forViewers: RecordRule = { viewer: shown, deployer: hidden };

/** Does not compile unless every kind has a rule. */
const rules: { readonly [Kind in keyof typeof resourceKinds]: RecordRule } = {
  deployment: { viewer: withoutDigests, deployer: byStack },
  // The name of a secret's version has a digest of its data.
  ownership: {
    viewer: shownIf((_, key) => withoutDigest(firstPart(key)) === firstPart(key)),
    deployer: shownIf(seesClaim),
  },
  stackRevision: {
    viewer: (resource, scope) => ({
      ...resource,
      payload: hideInSnapshot(resource.payload, scope),
    }),
    deployer: byStack,
  },
  revision: { viewer: hideInRevision, deployer: byServiceId },
  revisionMessage: { viewer: hideInRevision, deployer: byServiceId },
  warning: forViewers,
  hold: { viewer: withoutPayload, deployer: byServiceId },
  autoscale: { viewer: shown, deployer: byServiceId },
  cron: { viewer: shown, deployer: byServiceId },
  rebalance: { viewer: shown, deployer: byServiceId },
  lease: { viewer: shown, deployer: byServiceId },
  run: { viewer: shown, deployer: byServiceId },
  slot: { viewer: shown, deployer: bySlot },
  identity: { viewer: shown, deployer: bySlot },
  move: { viewer: shown, deployer: bySlot },
  backupStatus: { viewer: hideOutput, deployer: byServiceName },
  backupVerification: { viewer: (it) => hideOutput(withoutDigests(it)), deployer: byServiceName },
  restore: { viewer: (it) => hideOutput(withoutCommand(it)), deployer: byServiceName },
  volumeCopy: {
    viewer: shown,
    deployer: shownIf((scope, _, resource) =>
      ownsName(scope, copyRecords.read(resource).name, "volume"),
    ),
  },
  image: { viewer: showImageRecord, deployer: showImageRecord },
  imageTag: { viewer: showImageRecord, deployer: showImageRecord },
  // A deployer must learn whether the backups that its services ask for can run.
  backupCheck: { viewer: shown, deployer: shown },
  backupRepository: { viewer: shown, deployer: shown },
  backupLineage: { viewer: shown, deployer: shown },
  backupPin: forViewers,
  acme: forViewers,
  backup: forViewers,
  certificate: forViewers,
  container: forViewers,
  copyLease: forViewers,
  // A deployment must learn which image has written the data of a removed service.
  unmounted: {
    viewer: shown,
    deployer: shownIf((scope, _, resource) =>
      ownsStack(scope, unmountedRecords.read(resource).stack),
    ),
  },
  slotLease: forViewers,
  pathSurvey: forViewers,
  laterImage: forViewers,
  lostHistory: forViewers,
  directory: {
    viewer: shown,
    deployer: shownIf((scope, _, resource) =>
      ownsStack(scope, directoryRecords.read(resource).stack),
    ),
  },
  stackHome: { viewer: shown, deployer: byStack },
  drain: forViewers,
  recovery: forViewers,
  volumeLocation: forViewers,
  // The leader looks tags up with its own client certificates, which users must not get answers through.
  imageWatch: forAdmins,
  barredImages: forAdmins,
  registryLimit: forAdmins,
  joinToken: forAdmins,
  loginRule: forAdmins,
  user: forAdmins,
  userKey: forAdmins,
  offboarding: forAdmins,
  nodeGroup: forAdmins,
  machine: forAdmins,
  retiredRoot: forAdmins,
  receiver: forAdmins,
  openProblem: forAdmins,
  notification: forAdmins,
};

const rulesByKind: ReadonlyMap<string, RecordRule> = new Map(
  Object.entries(resourceKinds).map(([name, kind]) => [kind, rules[name as keyof typeof rules]]),
);

/** The kinds that `swarmctl` writes during a deployment. */
const writable = [deploymentRecords, messageRecords, stackRecords];

export function showRecord(resource: Resource, scope: RequestScope): Resource | undefined {
  const rule = rulesByKind.get(resource.kind) ?? forAdmins;
  return (scope.user.role === "viewer" ? rule.viewer : rule.deployer)(resource, scope);
}

export function checkWritableKind(kind: string): Problems {
  return writable.some((known) => known.kind === kind)
    ? []
    : [`a record of kind ${kind} needs the admin role`];
}

/** `old` is the payload that the record has. */
export function checkRecordWrite(
  record: Named,
  payload: Any | undefined,
  old: Any | undefined,
  scope: RequestScope,
): Problems {
  const kind = writable.find((known) => known.kind === record.kind);
  const { name } = record.annotations;
  // Records are found by their names, whatever their kinds.
  if (kind === undefined || !name.startsWith(kind.namePrefix))
    return [`record ${name} needs the admin role`];
  const owner = firstPart(keyOf(record));
  if (kind === messageRecords)
    return ownsServiceId(scope, owner) ? [] : [`record ${name} is outside the user's stacks`];
  const problems = checkOwnStack(owner, scope);
  return problems.length === 0 && kind === stackRecords
    ? checkSnapshot(owner, payload, old, scope)
    : problems;
}

export function checkOwnStack(stack: string, scope: Scope): Problems {
  if (!ownsStack(scope, stack)) return [describeForeignStack(stack, scope)];
  // The names of records ignore case, so the two stacks would share one history.
  const twin = listSpellings(scope.view, stack).find((other) => other !== stack);
  if (twin === undefined) return [];
  return [
    `stack ${stack} differs only in case from stack ${twin}, so deploying it needs the admin role`,
  ];
}

export function prepareRecordPayload(
  kind: string,
  payload: Any | undefined,
  old: Any | undefined,
  scope: RequestScope,
): Any | undefined {
  return kind === stackRecords.kind ? confineSnapshot(payload, old, scope) : payload;
}

/** A stack must know which of its objects others have borrowed, because it may not remove them. */
function seesClaim(scope: Scope, _: string, resource: Resource): boolean {
  const { kind, objectId, stack } = claimRecords.read(resource);
  const object = isObjectKind(kind) ? scope.view.get(kind, objectId) : undefined;
  return ownsStack(scope, stack) || (object !== undefined && ownsObject(scope, object));
}

/** One character separates the kind from the key. */
function keyOf({ annotations, kind }: Named): string {
  return annotations.name.slice(kind.length + 1);
}

function firstPart(key: string): string {
  return key.replace(/\/[^/]*$/, "");
}

/** A digest could confirm a guess of the stack's files. */
function withoutDigests(resource: Resource): Resource {
  const {
    digest: _digest,
    fingerprint: _fingerprint,
    pendingDigests: _pending,
    ...rest
  } = resource.annotations.labels;
  const labels = { ...rest, ...(rest["pending"] && { pending: hideDigests(rest["pending"]) }) };
  return { ...resource, annotations: { ...resource.annotations, labels } };
}

/** Clients match revisions by their digests, which must therefore be those of the specs that the viewer sees. */
function hideInRevision(resource: Resource, { view }: Scope): Resource {
  const field = resource.kind === revisionRecords.kind ? "nextDigest" : "digest";
  const { annotations } = resource;
  const digest = findHiddenDigest(view, firstPart(keyOf(resource)), annotations.labels[field]);
  const spec = readRevisionSpec(resource);
  return {
    ...resource,
    annotations: { ...annotations, labels: { ...annotations.labels, [field]: digest } },
    payload: spec && toRevisionPayload(toViewersSpec(spec)),
  };
}

function findHiddenDigest(view: ReadView, serviceId: string, digest: string | undefined): string {
  const stored = findResources(view, revisionRecords, `${serviceId}/`);
  const specs = [view.get("service", serviceId)?.spec, ...stored.map(readRevisionSpec)];
  const spec = specs.find((candidate) => candidate && digestRevision(candidate) === digest);
  return spec === undefined ? "" : digestRevision(toViewersSpec(spec));
}
