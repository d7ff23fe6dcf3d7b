// Reads and writes the records in which the leader keeps the state of moves, drains, backups and releases.

import type { Any, Resource } from "@swarmkit/proto/types";
import type { RecordKind } from "@swarmkit/spec/stateful";
import type { ControlClient } from "./control-client.ts";
import { ignoring } from "./rpc-error.ts";

export interface Stored<T> {
  readonly key: string;
  readonly record: T;
  readonly resource: Resource;
}

export async function listRecords<T>(
  client: ControlClient,
  kind: RecordKind<T>,
  key?: string,
): Promise<readonly Stored<T>[]> {
  return await list(client, kind, { names: key === undefined ? [] : [kind.namePrefix + key] });
}

/** Lists the numbered records of one service or stack, oldest first. */
export async function listRecordsOf<T extends { readonly number: number }>(
  client: ControlClient,
  kind: RecordKind<T>,
  owner: string,
): Promise<readonly Stored<T>[]> {
  const all = await list(client, kind, { namePrefixes: [`${kind.namePrefix}${owner}/`] });
  return all.toSorted((left, right) => left.record.number - right.record.number);
}

async function list<T>(
  client: ControlClient,
  kind: RecordKind<T>,
  filters: { readonly names?: readonly string[]; readonly namePrefixes?: readonly string[] },
): Promise<readonly Stored<T>[]> {
  const { resources } = await client.call("ListResources", {
    filters: { kind: kind.kind, ...filters },
  });
  return resources.map((resource) => ({
    key: resource.annotations.name.slice(kind.namePrefix.length),
    record: kind.read(resource),
    resource,
  }));
}

export async function createRecord<T>(
  client: ControlClient,
  { description, kind, write }: RecordKind<T>,
  key: string,
  record: T,
  payload?: Any,
): Promise<void> {
  await client
    .call("CreateExtension", { annotations: { name: kind }, description })
    .catch(ignoring("ALREADY_EXISTS"));
  await client.call("CreateResource", {
    kind,
    annotations: write(key, record),
    payload,
  });
}

export async function removeRecord(client: ControlClient, { id }: Resource): Promise<void> {
  await client.call("RemoveResource", { resourceId: id }).catch(ignoring("NOT_FOUND"));
}
