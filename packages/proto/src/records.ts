// Reads and writes typed records through the Control API's resource RPCs. swarmctl and the Docker API share this
// module. It is here because the package that defines the kinds, @swarmkit/spec, is synchronous.
import type { Services } from "../gen/services.ts";
import type { Annotations, Any, DeepPartial, MessageTypes, Resource } from "../gen/types.ts";

type Labels = Annotations["labels"];

/** How the records of one kind are stored as resources. */
export interface RecordKind<T> {
  readonly kind: string;
  readonly description: string;
  /** Every name starts with this. Resources of all kinds share one namespace. */
  readonly namePrefix: string;
  /** A missing field has its initial value, so that later releases can add fields. */
  read(resource: Resource): T;
  write(key: string, record: T): Annotations;
  toLabels(fields: Partial<T>): Labels;
}

type Call<Name extends keyof Services["Control"]> = (
  name: Name,
  request: DeepPartial<MessageTypes[`${Name}Request`]>,
) => Promise<MessageTypes[`${Name}Response`]>;

export interface RecordClient {
  /** A rejection has a `status` such as `NOT_FOUND`, or a `code` such as `not-found`. */
  readonly call: Call<"CreateExtension"> &
    Call<"CreateResource"> &
    Call<"ListResources"> &
    Call<"RemoveResource"> &
    Call<"UpdateResource">;
}

export interface Stored<T> {
  readonly key: string;
  readonly record: T;
  readonly resource: Resource;
}

export interface RecordFilter<T> {
  readonly key?: string;
  readonly keyPrefix?: string;
  readonly fields?: Partial<T>;
}

export async function listRecords<T>(
  client: RecordClient,
  kind: RecordKind<T>,
  { key, keyPrefix, fields = {} }: RecordFilter<T> = {},
): Promise<readonly Stored<T>[]> {
  const filters = {
    kind: kind.kind,
    names: key === undefined ? [] : [kind.namePrefix + key],
    namePrefixes: keyPrefix === undefined ? [] : [kind.namePrefix + keyPrefix],
    labels: kind.toLabels(fields),
  };
  const { resources } = await client.call("ListResources", { filters });
  return resources.map((resource) => ({
    key: resource.annotations.name.slice(kind.namePrefix.length),
    record: kind.read(resource),
    resource,
  }));
}

/** Reads the records of several kinds with one request, without decoding them. */
export async function listResources(
  client: RecordClient,
  kinds: readonly Pick<RecordKind<unknown>, "namePrefix">[],
): Promise<readonly Resource[]> {
  return await selectResources(client, { namePrefixes: kinds.map((it) => it.namePrefix) });
}

export type ResourceFilter = DeepPartial<MessageTypes["ListResourcesRequestFilters"]>;

export async function selectResources(
  client: RecordClient,
  filters: ResourceFilter,
): Promise<readonly Resource[]> {
  return (await client.call("ListResources", { filters })).resources;
}

export async function findRecord<T>(
  client: RecordClient,
  kind: RecordKind<T>,
  key: string,
): Promise<Stored<T> | undefined> {
  return (await listRecords(client, kind, { key }))[0];
}

/** Lists the numbered records of one service or stack, oldest first. */
export async function listRecordsOf<T extends { readonly number: number }>(
  client: RecordClient,
  kind: RecordKind<T>,
  owner: string,
): Promise<readonly Stored<T>[]> {
  const all = await listRecords(client, kind, { keyPrefix: `${owner}/` });
  return all.toSorted((left, right) => left.record.number - right.record.number);
}

/** Registers the kind on first use. Throws if the key is taken. */
export async function createRecord<T>(
  client: RecordClient,
  { description, kind, write }: RecordKind<T>,
  key: string,
  record: T,
  payload?: Any,
): Promise<Resource | undefined> {
  const request = { kind, annotations: write(key, record), payload };
  const created = await client.call("CreateResource", request).catch(ignoring("invalid-argument"));
  if (created !== undefined) return created.resource;
  const extension = { annotations: { name: kind }, description };
  await client.call("CreateExtension", extension).catch(ignoreTaken);
  return (await client.call("CreateResource", request)).resource;
}

/** A `catch` handler for `createRecord`. */
export const ignoreTaken: (error: unknown) => undefined = ignoring("already-exists");

/** Keeps the other labels, including those of later releases. Throws if the record has changed since it was read. */
export async function updateRecord<T>(
  client: RecordClient,
  kind: RecordKind<T>,
  { annotations, id, meta }: Resource,
  changes: Partial<T>,
  payload?: Any,
): Promise<void> {
  await client.call("UpdateResource", {
    resourceId: id,
    resourceVersion: meta.version,
    annotations: { ...annotations, labels: { ...annotations.labels, ...kind.toLabels(changes) } },
    payload,
  });
}

/** Creates a record, or replaces all labels of `old`. Throws if another client has written it since it was read. */
export async function putRecord<T>(
  client: RecordClient,
  kind: RecordKind<T>,
  key: string,
  record: T,
  old: Resource | undefined,
): Promise<void> {
  if (old === undefined) await createRecord(client, kind, key, record);
  else await updateRecord(client, kind, { ...old, annotations: kind.write(key, record) }, {});
}

export async function removeRecord(client: RecordClient, { id }: Resource): Promise<void> {
  await client.call("RemoveResource", { resourceId: id }).catch(ignoring("not-found"));
}

function ignoring(code: string): (error: unknown) => undefined {
  return (error) => {
    const given = error as { readonly code?: unknown; readonly status?: unknown };
    if (given.code !== code && given.status !== code.toUpperCase().replace("-", "_")) throw error;
  };
}
