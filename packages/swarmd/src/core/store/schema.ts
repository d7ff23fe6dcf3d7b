// Defines each table's names and indexes (swarmkit manager/state/store).
import type { Message, StoreSnapshot } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { readLabel } from "@swarmkit/spec/labels";
import { movedPathOf, runningErrorKey, runningErrorOf } from "@swarmkit/spec/swarm-state";
import type { Query, TableName, Tables } from "./types.ts";

/** A snapshot field that holds a table. */
export type SnapshotField = Exclude<keyof StoreSnapshot, keyof Message>;

/** Describes a table's snapshot field and its secondary indexes. */
export interface TableSchema<T extends TableName> {
  /** The table's field in a snapshot. */
  readonly snapshotField: SnapshotField;
  /** Returns an object's name in its original case, or undefined if it has none yet. */
  readonly name: (object: Tables[T]) => string | undefined;
  /** True if names must be unique, ignoring case. */
  readonly isNameUnique: boolean;
  /** True if names are found by a full scan instead of an index, for the same reason as `scanned`. */
  readonly areNamesScanned?: true;
  /**
   * Secondary indexes, keyed by the `by` of the query that they serve. Each has one key per object. Empty keys are not
   * indexed and are found by a full scan, because every task starts without a node and gets one moments later.
   */
  readonly indexes: Readonly<Record<string, (object: Tables[T]) => string>>;
  /** A fast check that returns true only if two objects have the same keys in all indexes. */
  readonly areFiledAlike?: (left: Tables[T], right: Tables[T]) => boolean;
  /**
   * Keys that are found by a full scan, keyed by the `by` of their query. They change often or are rarely queried, so
   * maintaining an index would cost more than it saves.
   */
  readonly scanned?: Readonly<Record<string, (object: Tables[T]) => string>>;
}

/** The schema of every table. The order matches a snapshot's fields and determines the order of events in a restore. */
export const schemas: { readonly [T in TableName]: TableSchema<T> } = {
  node: {
    snapshotField: "nodes",
    name: (node) => node.description?.hostname,
    isNameUnique: false,
    indexes: { role: (node) => node.role, membership: (node) => node.spec.membership },
  },
  service: {
    snapshotField: "services",
    name: (service) => service.spec.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
  network: {
    snapshotField: "networks",
    name: (network) => network.spec.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
  task: {
    snapshotField: "tasks",
    name: taskName,
    isNameUnique: false,
    areNamesScanned: true,
    indexes: {
      service: (task) => serviceKey(task.serviceId),
      node: (task) => task.nodeId,
      slot: (task) => slotKey(task.serviceId, task.slot),
      "running-error": runningErrorOf,
    },
    areFiledAlike: (left, right) =>
      left.nodeId === right.nodeId &&
      left.slot === right.slot &&
      left.serviceId === right.serviceId &&
      runningErrorOf(left) === runningErrorOf(right),
    scanned: { "task-state": (task) => task.status.state },
  },
  cluster: {
    snapshotField: "clusters",
    name: (cluster) => cluster.spec.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
  secret: {
    snapshotField: "secrets",
    name: (secret) => secret.spec.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
  resource: {
    snapshotField: "resources",
    name: (resource) => resource.annotations.name,
    isNameUnique: true,
    indexes: {
      node: (resource) => readLabel(resource.annotations.labels, "nodeId") ?? "",
      "moved-path": movedPathOf,
    },
  },
  extension: {
    snapshotField: "extensions",
    name: (extension) => extension.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
  config: {
    snapshotField: "configs",
    name: (config) => config.spec.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
  volume: {
    snapshotField: "volumes",
    name: (volume) => volume.spec.annotations.name,
    isNameUnique: true,
    indexes: {},
  },
};

/** All table names, in the order of `schemas`. */
export const tableNames: readonly TableName[] = Object.keys(schemas) as TableName[];

/** An index lookup for all objects whose key is `key`. */
export interface IndexLookup {
  readonly index: string;
  readonly key: string;
}

type KeyedQuery = Exclude<Query<TableName>, { by: "all" | "id-prefix" | "name" | "name-prefix" }>;

/** Converts a query by reference or state to an index lookup. */
export function toIndexLookup(query: KeyedQuery): IndexLookup {
  switch (query.by) {
    case "service":
      return { index: query.by, key: serviceKey(query.serviceId) };
    case "node":
      return { index: query.by, key: query.nodeId };
    case "slot":
      return { index: query.by, key: slotKey(query.serviceId, query.slot) };
    case "task-state":
      return { index: query.by, key: query.state };
    case "running-error":
      return { index: query.by, key: runningErrorKey };
    case "moved-path":
      return { index: query.by, key: query.path };
    case "role":
      return { index: query.by, key: query.role };
    case "membership":
      return { index: query.by, key: query.membership };
  }
}

/**
 * Returns a name's index key, lowercasing each character independently, like Go's `strings.ToLower`. JavaScript's
 * `toLowerCase` is context-sensitive and can turn one character into two, but Go and TypeScript managers must agree on
 * which names are equal.
 */
export function toNameKey(name: string): string {
  if (isAscii(name)) return name.toLowerCase();
  let key = "";
  for (const character of name) {
    const [first] = character.toLowerCase();
    key += first ?? "";
  }
  return key;
}

function isAscii(text: string): boolean {
  for (let position = 0; position < text.length; position += 1) {
    if (text.charCodeAt(position) > 0x7f) return false;
  }
  return true;
}

/** Never empty, so that the attachments of standalone containers are indexed too. */
function serviceKey(serviceId: string): string {
  return serviceId || "\0";
}

function slotKey(serviceId: string, slot: number): string {
  return `${serviceId}\0${slot}`;
}
