// A stack's history: the specs of all its services after each deployment. The client writes it, because only the client
// knows where a deployment begins and ends.
import { gunzipSync, gzipSync } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import type { Any, Resource, ServiceSpec } from "@swarmkit/proto/types";
import { resourceKinds } from "@swarmkit/spec/labels";
import {
  type Revision,
  type RevisionOutcome,
  revisionKey,
  revisionsMax,
  withoutCredentials,
} from "@swarmkit/spec/releases";
import { defineRecordKind } from "@swarmkit/spec/stateful";
import type { ControlClient } from "../client/control-client.ts";
import { createRecord, listRecordsOf, removeRecord } from "../client/records.ts";
import { listDataIds } from "./data-plan.ts";

/** Compressed. Keeps a whole history within one response. */
const snapshotBytesMax = 256 * 1024;
const expandedBytesMax = 64 * 1024 * 1024;
const changesLengthMax = 2000;
/** Besides the one in progress, this many successful deployments keep their versions of configs and secrets. */
const revisionsWithData = 2;
const snapshotType = "swarmkit.extension.v1.StackSnapshot+gzip";

interface StackRecord extends Revision {
  readonly changes: string;
}

const stackRecords = defineRecordKind<StackRecord>(
  resourceKinds.stackRevision,
  "Earlier deployments of stacks",
  {
    number: 0,
    createdAt: 0,
    cause: "",
    outcome: "deployed",
    changes: "",
  },
);

export interface StackRevision extends StackRecord {
  /** Undefined if they were too large to keep. */
  readonly specs: readonly ServiceSpec[] | undefined;
  readonly resource: Resource;
}

/** Returns the revisions, oldest first. */
export async function loadStackHistory(
  client: ControlClient,
  stack: string,
): Promise<readonly StackRevision[]> {
  const stored = await listRecordsOf(client, stackRecords, stack);
  return stored.map(({ record, resource }) => ({
    ...record,
    specs: decode(resource.payload),
    resource,
  }));
}

/** Throws RpcError if another client has added a revision since `history` was read. */
export async function addRevision(
  client: ControlClient,
  { history, stack }: { readonly stack: string; readonly history: readonly StackRevision[] },
  { specs, ...revision }: Omit<StackRecord, "number"> & { readonly specs: readonly ServiceSpec[] },
): Promise<void> {
  const number = (history.at(-1)?.number ?? 0) + 1;
  const record = { ...revision, number, changes: revision.changes.slice(0, changesLengthMax) };
  await createRecord(client, stackRecords, revisionKey(stack, number), record, encode(specs));
  // A series of failures must not push out the revision that a rollback needs.
  const lastGood = history.findLast(({ outcome }) => outcome === "deployed");
  const removable = history.filter((old) => old !== lastGood);
  for (const { resource } of removable.slice(0, Math.max(0, history.length + 1 - revisionsMax))) {
    await removeRecord(client, resource);
  }
}

export async function setOutcome(
  client: ControlClient,
  { outcome: old, resource }: StackRevision,
  outcome: RevisionOutcome,
): Promise<void> {
  if (outcome === old) return;
  const { annotations, id: resourceId, meta } = resource;
  const labels = { ...annotations.labels, outcome };
  await client.call("UpdateResource", {
    resourceId,
    resourceVersion: meta.version,
    annotations: { ...annotations, labels },
  });
}

export async function removeStackHistory(client: ControlClient, stack: string): Promise<void> {
  for (const { resource } of await listRecordsOf(client, stackRecords, stack))
    await removeRecord(client, resource);
}

/** Only a deployment that adds a revision lets older data go, so that repeating it has nothing left to do. */
export function listKeptDataIds(
  history: readonly StackRevision[],
  addsRevision: boolean,
): ReadonlySet<string> {
  const recent = history.filter(({ outcome }) => outcome === "deployed").slice(-revisionsWithData);
  return new Set(
    (addsRevision ? recent : history).flatMap(({ specs = [] }) => specs.flatMap(listDataIds)),
  );
}

function encode(specs: readonly ServiceSpec[]): Any | undefined {
  const value = gzipSync(
    getCodec("StackSnapshot").encode({ services: specs.map(withoutCredentials) }),
  );
  return value.length > snapshotBytesMax ? undefined : { typeUrl: snapshotType, value };
}

function decode(payload: Any | undefined): readonly ServiceSpec[] | undefined {
  if (payload?.typeUrl !== snapshotType) return undefined;
  return getCodec("StackSnapshot").decode(
    gunzipSync(payload.value, { maxOutputLength: expandedBytesMax }),
  ).services;
}
