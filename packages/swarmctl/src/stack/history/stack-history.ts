// A stack's history: the specs of all its services after each deployment. The client writes it, because only the client
// knows where a deployment begins and ends.
import { isDeepStrictEqual } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { createRecord, listRecordsOf, removeRecord, updateRecord } from "@swarmkit/proto/records";
import type { Any, Network, Resource, ServiceSpec } from "@swarmkit/proto/types";
import { wantedNetworks } from "@swarmkit/spec";
import {
  decodeSnapshot,
  encodeSnapshot,
  formatImageUses,
  keptDeploymentsCount,
  revisionKey,
  revisionsMax,
  type StackRecord,
  selectKept,
  snapshotType,
  stackRecords,
  withoutCredentials,
} from "@swarmkit/spec/releases";
import type { ControlClient } from "../../client/control-client.ts";
import { listReferences } from "../../operations/history/obstacles.ts";
import { listDataIds } from "../plan/data-plan.ts";

/** Compressed. Keeps a whole history within one response. */
const snapshotBytesMax = 256 * 1024;
const expandedBytesMax = 64 * 1024 * 1024;
const changesLengthMax = 2000;

export interface StackRevision extends StackRecord {
  /** Undefined if they were too large to keep. */
  readonly specs: readonly ServiceSpec[] | undefined;
  /** By ID. Empty in a revision that an earlier release has recorded. */
  readonly networkNames: Readonly<Record<string, string>>;
  readonly resource: Resource;
}

/** Where a revision is stored, and the networks that its specs may refer to. */
export interface HistoryTarget {
  readonly client: ControlClient;
  readonly stack: string;
  readonly networks: readonly Network[];
}

/** Returns the revisions, oldest first. */
export async function loadStackHistory(
  client: ControlClient,
  stack: string,
): Promise<readonly StackRevision[]> {
  const stored = await listRecordsOf(client, stackRecords, stack);
  return toStackHistory(stored.map(({ resource }) => resource));
}

/** Returns the revisions, oldest first. */
export function toStackHistory(resources: readonly Resource[]): readonly StackRevision[] {
  return resources
    .map((resource) => ({ ...stackRecords.read(resource), ...decode(resource.payload), resource }))
    .sort((left, right) => left.number - right.number);
}

/** Returns the revision's number. Throws RpcError if another client has added a revision since `history` was read. */
export async function addRevision(
  { client, networks, stack }: HistoryTarget,
  history: readonly StackRevision[],
  {
    specs,
    ...revision
  }: Omit<StackRecord, "number" | "images" | "author" | "isUnattended"> & {
    readonly specs: readonly ServiceSpec[];
  },
): Promise<number> {
  const number = (history.at(-1)?.number ?? 0) + 1;
  const changes = revision.changes.slice(0, changesLengthMax);
  const record = {
    ...revision,
    number,
    changes,
    images: formatImageUses(specs),
    author: "",
    isUnattended: false,
  };
  await createRecord(
    client,
    stackRecords,
    revisionKey(stack, number),
    record,
    encode(specs, networks),
  );
  // A series of failures must not push out the revision that a rollback needs.
  const lastGood = history.findLast(({ outcome }) => outcome === "deployed");
  const removable = history.filter((old) => old !== lastGood);
  for (const { resource } of removable.slice(0, Math.max(0, history.length + 1 - revisionsMax))) {
    await removeRecord(client, resource);
  }
  return number;
}

/** Writes nothing if the revision is unchanged. */
export async function saveRevision(
  { client, networks }: HistoryTarget,
  { networkNames, resource, specs, ...revision }: StackRevision,
): Promise<void> {
  const record = { ...revision, images: specs ? formatImageUses(specs) : revision.images };
  // If the leader has recorded the outcome, the payload may still have the plan's placeholders.
  const [stored, resolved] = [decode(resource.payload).specs, specs].map((all) =>
    all?.flatMap((spec) => listReferences(spec)),
  );
  if (isDeepStrictEqual([record, resolved], [stackRecords.read(resource), stored])) return;
  const payload = specs && encode(specs, networks, networkNames);
  await updateRecord(client, stackRecords, resource, record, payload);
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
  // The deployment in progress counts as one.
  const recent = selectKept(history, keptDeploymentsCount - 1);
  return new Set(
    (addsRevision ? recent : history).flatMap(({ specs = [] }) => specs.flatMap(listDataIds)),
  );
}

function encode(
  specs: readonly ServiceSpec[],
  networks: readonly Network[],
  known: StackRevision["networkNames"] = {},
): Any | undefined {
  const used = new Set(
    specs.flatMap((spec) => wantedNetworks(spec.task, spec)).map(({ target }) => target),
  );
  const names = networks
    .filter(({ id }) => used.has(id))
    .map(({ id, spec }) => [id, spec.annotations.name]);
  const networkNames = { ...known, ...Object.fromEntries(names) };
  const value = gzipSync(encodeSnapshot({ services: specs.map(withoutCredentials), networkNames }));
  return value.length > snapshotBytesMax ? undefined : { typeUrl: snapshotType, value };
}

function decode(payload: Any | undefined): Pick<StackRevision, "specs" | "networkNames"> {
  if (payload?.typeUrl !== snapshotType) return { specs: undefined, networkNames: {} };
  const snapshot = decodeSnapshot(gunzipSync(payload.value, { maxOutputLength: expandedBytesMax }));
  return { specs: snapshot?.services, networkNames: snapshot?.networkNames ?? {} };
}
