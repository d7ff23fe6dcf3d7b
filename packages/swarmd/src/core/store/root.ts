import { schemas } from "./schema.ts";
import { Table } from "./table.ts";
import type { Query, ReadView, TableName, Tables } from "./types.ts";

/** A complete state. Its tables are immutable once shared, and a change clones them. */
export type Root = { readonly [T in TableName]: Table<T> };

/** Creates an empty state. */
export function createRoot(): Root {
  return {
    node: Table.create(schemas.node),
    service: Table.create(schemas.service),
    network: Table.create(schemas.network),
    task: Table.create(schemas.task),
    cluster: Table.create(schemas.cluster),
    secret: Table.create(schemas.secret),
    resource: Table.create(schemas.resource),
    extension: Table.create(schemas.extension),
    config: Table.create(schemas.config),
    volume: Table.create(schemas.volume),
  };
}

/** A read-only view of one root, unaffected by later writes. */
export class RootView implements ReadView {
  readonly #root: Root;

  constructor(root: Root) {
    this.#root = root;
  }

  get<T extends TableName>(table: T, id: string): Tables[T] | undefined {
    return tableOf(this.#root, table).get(id);
  }

  find<T extends TableName>(table: T, query: Query<T>): readonly Tables[T][] {
    return tableOf(this.#root, table).find(query);
  }

  count(table: TableName): number {
    return this.#root[table].size;
  }
}

/** Returns the named table with its specific type. */
export function tableOf<T extends TableName>(root: Root, name: T): Table<T> {
  return root[name] as Table<T>;
}
