import type { StoreSnapshot } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { deepFreeze } from "./freeze.ts";
import { type Root, tableOf } from "./root.ts";
import { schemas, tableNames } from "./schema.ts";
import { Table } from "./table.ts";
import type { StoreEvent, TableName, Tables } from "./types.ts";

/** Converts a root to a snapshot: arrays of frozen objects, sorted by ID. */
export function toSnapshot(root: Root): StoreSnapshot {
  return {
    nodes: root.node.all(),
    services: root.service.all(),
    networks: root.network.all(),
    tasks: root.task.all(),
    clusters: root.cluster.all(),
    secrets: root.secret.all(),
    resources: root.resource.all(),
    extensions: root.extension.all(),
    configs: root.config.all(),
    volumes: root.volume.all(),
  };
}

/**
 * Returns the state in a snapshot and its differences from `old`. For each table, removals come first, then other
 * changes by ID. Unchanged objects keep their identity in memory.
 */
export function fromSnapshot(
  snapshot: StoreSnapshot,
  old: Root,
): { readonly root: Root; readonly events: readonly StoreEvent[] } {
  const tables = tableNames.map((name) => [name, loadTable(name, snapshot, old)]);
  const root: Root = Object.fromEntries(tables);
  return { root, events: tableNames.flatMap((name) => listChanges(name, old, root)) };
}

function loadTable<T extends TableName>(name: T, snapshot: StoreSnapshot, old: Root): Table<T> {
  const before = tableOf(old, name);
  const objects = snapshot[schemas[name].snapshotField] as readonly Tables[T][];
  const kept = objects.map((object) => {
    const known = before.get(object.id);
    return known !== undefined && isEqual(known, object) ? known : deepFreeze(object);
  });
  return Table.of(schemas[name], kept);
}

function listChanges<T extends TableName>(name: T, old: Root, root: Root): readonly StoreEvent[] {
  const [before, table] = [tableOf(old, name), tableOf(root, name)];
  const events: object[] = [];
  for (const object of before.all()) {
    if (table.get(object.id) === undefined) events.push({ table: name, kind: "remove", object });
  }
  for (const object of table.all()) {
    const known = before.get(object.id);
    if (known === undefined) events.push({ table: name, kind: "create", object });
    else if (known !== object) events.push({ table: name, kind: "update", object, old: known });
  }
  return events as readonly StoreEvent[];
}
