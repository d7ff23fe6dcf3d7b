// How rules read a swarm. A manager's store implements this interface as it is, and swarmctl's `readSwarm` implements it
// with list requests, so a client can run the leader's rules when the leader is too old to.
import type {
  Cluster,
  Config,
  Extension,
  Network,
  Node,
  NodeRole,
  NodeSpecMembership,
  Resource,
  Secret,
  Service,
  Task,
  TaskState,
  Volume,
} from "@swarmkit/proto/types";
import { readLabel } from "./labels.ts";
import type { RecordKind } from "./records/record-kind.ts";
import { compareText } from "./task-lists.ts";
import { taskName } from "./task-name.ts";

/** Maps each table to the type of its objects. */
export interface Tables {
  readonly node: Node;
  readonly service: Service;
  readonly network: Network;
  readonly task: Task;
  readonly cluster: Cluster;
  readonly secret: Secret;
  readonly config: Config;
  readonly resource: Resource;
  readonly extension: Extension;
  readonly volume: Volume;
}

export type TableName = keyof Tables;

/** The queries that every table supports. */
export type CommonQuery =
  | { readonly by: "all" }
  | { readonly by: "id-prefix"; readonly prefix: string }
  /** Names are compared case-insensitively, as in SwarmKit's index. */
  | { readonly by: "name"; readonly name: string }
  | { readonly by: "name-prefix"; readonly prefix: string };

/** Queries by a task's service, node, slot or state. */
export type TaskQuery =
  | { readonly by: "service"; readonly serviceId: string }
  | { readonly by: "node"; readonly nodeId: string }
  | { readonly by: "slot"; readonly serviceId: string; readonly slot: number }
  | { readonly by: "task-state"; readonly state: TaskState }
  /** Finds the few running tasks that report an error. */
  | { readonly by: "running-error" };

export const runningErrorKey = "error";

export function runningErrorOf({ status }: Task): string {
  return status.state === "RUNNING" && status.err !== "" ? runningErrorKey : "";
}

export type NodeQuery =
  | { readonly by: "role"; readonly role: NodeRole }
  | { readonly by: "membership"; readonly membership: NodeSpecMembership };

/** Finds the records of a directory that has left a copy on another host. */
type MovedPathQuery = { readonly by: "moved-path"; readonly path: string };

export function movedPathOf({ annotations: { labels } }: Resource): string {
  return (readLabel(labels, "formerHostnames") && readLabel(labels, "path")) ?? "";
}

export type Query<T extends TableName> =
  | CommonQuery
  | (T extends "task" ? TaskQuery : never)
  | (T extends "node" ? NodeQuery : never)
  | (T extends "resource" ? Extract<TaskQuery, { by: "node" }> | MovedPathQuery : never);

export interface SwarmState {
  get<T extends TableName>(table: T, id: string): Tables[T] | undefined;
  /** Returns the matching objects, sorted by ID. */
  find<T extends TableName>(table: T, query: Query<T>): readonly Tables[T][];
}

/**
 * Returns the swarm's cluster object, if it exists. It is always named "default", because managers reject renaming it.
 */
export function findCluster(view: SwarmState): Cluster | undefined {
  return view.find("cluster", { by: "name", name: "default" })[0];
}

export function findResource<T>(
  view: SwarmState,
  kind: RecordKind<T>,
  key: string,
): Resource | undefined {
  return view.find("resource", { by: "name", name: kind.namePrefix + key })[0];
}

export function findRecord<T>(view: SwarmState, kind: RecordKind<T>, key: string): T | undefined {
  const resource = findResource(view, kind, key);
  return resource && kind.read(resource);
}

/** Like `listRecords`, but without parsing them. */
export function findResources(
  view: SwarmState,
  { namePrefix }: { readonly namePrefix: string },
  keyPrefix = "",
): readonly Resource[] {
  return view.find("resource", { by: "name-prefix", prefix: namePrefix + keyPrefix });
}

/** Returns the records of a kind whose keys start with `keyPrefix`, by key. */
export function listRecords<T>(
  view: SwarmState,
  kind: RecordKind<T>,
  keyPrefix = "",
): ReadonlyMap<string, T> {
  const resources = findResources(view, kind, keyPrefix);
  return new Map(resources.map((resource) => [keyOf(kind, resource), kind.read(resource)]));
}

/** Returns the records of a kind that has a `nodeId` field. */
export function listRecordsOn<T>(view: SwarmState, kind: RecordKind<T>, nodeId: string): T[] {
  const resources = view.find("resource", { by: "node", nodeId });
  return resources.filter((resource) => resource.kind === kind.kind).map(kind.read);
}

export function keyOf<T>({ namePrefix }: RecordKind<T>, { annotations }: Resource): string {
  return annotations.name.slice(namePrefix.length);
}

/** Like `Map.groupBy`, but an item can have any number of keys. */
export function groupByEach<T>(
  items: readonly T[],
  listKeys: (item: T) => readonly string[],
): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    for (const key of listKeys(item)) {
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [item]);
      else if (group.at(-1) !== item) group.push(item);
    }
  }
  return groups;
}

/** Computes a value once for each immutable object, such as a stored object or the result of a query. */
export function cacheByIdentity<Key extends object, T>(compute: (key: Key) => T): (key: Key) => T {
  const known = new WeakMap<Key, T>();
  return (key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return known.get(key) as T;
  };
}

type Stored = Tables[TableName];
type Index = ReadonlyMap<string, readonly Stored[]>;
type AnyQuery = Query<TableName> | { readonly by: "id"; readonly id: string };

/** Answers queries from lists of objects. Each index is built on first use. */
export function toSwarmState(
  lists: { readonly [T in TableName]?: readonly Tables[T][] },
): SwarmState {
  const indexes = new Map<string, Index>();
  const find = (table: TableName, query: AnyQuery): readonly Stored[] => {
    const [wanted, keyFor] = toLookup(query);
    const name = `${table} ${query.by}`;
    const objects: readonly Stored[] = lists[table] ?? [];
    const index =
      indexes.get(name) ??
      Map.groupBy(
        objects.toSorted((left, right) => compareText(left.id, right.id)),
        (it) => keyFor(it as never),
      );
    indexes.set(name, index);
    return "prefix" in query ? findByPrefix(index, wanted) : (index.get(wanted) ?? []);
  };
  return { find, get: (table, id) => find(table, { by: "id", id })[0] } as SwarmState;
}

const sortKeys = cacheByIdentity((index: Index) => [...index.keys()].sort());
/** A repeated query returns the same list, as it does in a manager's store, so that `cacheByIdentity` works on it. */
const listsOf = cacheByIdentity((_: Index) => new Map<string, readonly Stored[]>());

function findByPrefix(index: Index, prefix: string): readonly Stored[] {
  const known = listsOf(index).get(prefix);
  if (known !== undefined) return known;
  const keys = sortKeys(index);
  let [start, end] = [0, keys.length];
  while (start < end) {
    const middle = (start + end) >>> 1;
    if ((keys[middle] ?? "") < prefix) start = middle + 1;
    else end = middle;
  }
  while (keys[end]?.startsWith(prefix)) end += 1;
  const found = keys.slice(start, end).flatMap((key) => index.get(key) ?? []);
  found.sort((left, right) => compareText(left.id, right.id));
  listsOf(index).set(prefix, found);
  return found;
}

function toLookup(query: AnyQuery): readonly [wanted: string, keyFor: (object: never) => string] {
  switch (query.by) {
    case "all":
      return ["", () => ""];
    case "id":
    case "id-prefix":
      return ["id" in query ? query.id : query.prefix, ({ id }: Stored) => id];
    case "name":
    case "name-prefix":
      return [
        ("name" in query ? query.name : query.prefix).toLowerCase(),
        (it) => nameOf(it).toLowerCase(),
      ];
    case "service":
      return [query.serviceId, (task: Task) => task.serviceId];
    case "slot":
      return [`${query.serviceId}.${query.slot}`, (task: Task) => `${task.serviceId}.${task.slot}`];
    case "node":
      return [
        query.nodeId,
        (it: Task | Resource) =>
          "nodeId" in it ? it.nodeId : (readLabel(it.annotations.labels, "nodeId") ?? ""),
      ];
    case "task-state":
      return [query.state, (task: Task) => task.status.state];
    case "running-error":
      return [runningErrorKey, runningErrorOf];
    case "moved-path":
      return [query.path, movedPathOf];
    case "role":
      return [query.role, (node: Node) => node.role];
    case "membership":
      return [query.membership, (node: Node) => node.spec.membership];
  }
}

function nameOf(object: Stored): string {
  if ("slot" in object) return taskName(object);
  if ("role" in object) return object.description?.hostname ?? "";
  return ("annotations" in object ? object : object.spec).annotations.name;
}
