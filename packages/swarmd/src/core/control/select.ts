import { compareText } from "@swarmkit/spec";
import type { Query, ReadView, TableName, Tables } from "../store/types.ts";

/** The filters that every list RPC supports. */
export interface CommonFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly namePrefixes: readonly string[];
}

/** Describes how to read the name and labels of a table's objects. */
export interface Traits<T extends TableName> {
  readonly table: T;
  readonly name: (object: Tables[T]) => string | undefined;
  /** Returns the labels that the `labels` filter matches, or undefined if the object has none yet. */
  readonly labels: (object: Tables[T]) => Readonly<Record<string, string>> | undefined;
}

/**
 * Returns the objects that match all filters, sorted by ID. `others` are queries derived from additional filters. They
 * only narrow the search, so the caller must still apply those filters.
 */
export function selectAll<T extends TableName>(
  view: ReadView,
  traits: Traits<T>,
  filters: CommonFilters | undefined,
  others: readonly Query<T>[] = [],
): readonly Tables[T][] {
  if (filters === undefined) return view.find(traits.table, { by: "all" });
  const { names, namePrefixes, idPrefixes, labels } = filters;
  const queries = toQueries<T>(filters).find(({ length }) => length > 0) ?? others;
  return findAny(view, traits.table, queries).filter((object) => {
    const name = traits.name(object);
    return (
      passes(names, (wanted) => wanted === name) &&
      passes(namePrefixes, (prefix) => name?.startsWith(prefix) === true) &&
      passes(idPrefixes, (prefix) => object.id.startsWith(prefix)) &&
      matchesLabels(traits.labels(object), labels)
    );
  });
}

/**
 * Filtering for secrets, configs and resources. An object is selected if it matches any name, name prefix or ID prefix
 * (case-insensitively) and all label filters.
 */
export function selectAny<T extends TableName>(
  view: ReadView,
  traits: Traits<T>,
  filters: CommonFilters | undefined,
): readonly Tables[T][] {
  if (filters === undefined) return view.find(traits.table, { by: "all" });
  return findAny(view, traits.table, toQueries<T>(filters).flat()).filter((object) =>
    matchesLabels(traits.labels(object), filters.labels),
  );
}

/** Whether the filter is empty or any of its values matches. */
export function passes<V>(wanted: readonly V[], fits: (value: V) => boolean): boolean {
  return wanted.length === 0 || wanted.some(fits);
}

/** Whether every wanted label is present with the wanted value. An empty wanted value matches any value. */
export function matchesLabels(
  labels: Readonly<Record<string, string>> | undefined,
  wanted: Readonly<Record<string, string>>,
): boolean {
  return Object.entries(wanted).every(
    ([key, value]) =>
      labels !== undefined && Object.hasOwn(labels, key) && (value === "" || labels[key] === value),
  );
}

/** Returns the queries for the names, the name prefixes and the ID prefixes, in this order. */
function toQueries<T extends TableName>(filters: CommonFilters): readonly (readonly Query<T>[])[] {
  return [
    filters.names.map((name) => ({ by: "name", name }) as const),
    filters.namePrefixes.map((prefix) => ({ by: "name-prefix", prefix }) as const),
    filters.idPrefixes.map((prefix) => ({ by: "id-prefix", prefix }) as const),
  ];
}

/** Returns the union of the queries' results, sorted by ID. With no queries, returns all objects. */
function findAny<T extends TableName>(
  view: ReadView,
  table: T,
  queries: readonly Query<T>[],
): readonly Tables[T][] {
  const [only, ...more] = queries;
  if (only === undefined) return view.find(table, { by: "all" });
  if (more.length === 0) return view.find(table, only);
  const found = new Map<string, Tables[T]>();
  for (const query of queries) {
    for (const object of view.find(table, query)) found.set(object.id, object);
  }
  return [...found.values()].sort((left, right) => compareText(left.id, right.id));
}
