// Compiles the filters of a Watch API request. A condition that does not apply to an object kind is rejected. SwarmKit
// ignores it, and so sends more events than were requested.
import type {
  Annotations,
  SelectBy,
  SelectByCustom,
  WatchRequestWatchEntry,
} from "@swarmkit/proto/types";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { Change } from "../store/actions.ts";
import { schemas, tableNames, toNameKey } from "../store/schema.ts";
import type { TableName, Tables } from "../store/types.ts";

/** Returns whether a change matches the watch. */
export type EventFilter = (change: Change) => boolean;

/** The protocol's bit for each action. */
const actionBits: Readonly<Record<Change["kind"], number>> = {
  create: 1,
  update: 2,
  remove: 4,
};

/** Maximum number of entries per watch. Each one is evaluated for every change. */
const entriesMax = 100;

type Condition = Exclude<keyof SelectBy, symbol>;
type Test = (object: Tables[TableName], wanted: never) => boolean;

/** The conditions that every object kind supports. */
const commonTests = {
  id: ({ id }, wanted: string) => id === wanted,
  idPrefix: ({ id }, wanted: string) => id.startsWith(wanted),
  custom: (object, wanted: SelectByCustom) =>
    hasIndex(object, wanted, (value) => value === wanted.value),
  customPrefix: (object, wanted: SelectByCustom) =>
    hasIndex(object, wanted, (value) => value.startsWith(wanted.value)),
} satisfies Readonly<Partial<Record<Condition, Test>>>;

const nodeTests = {
  role: (object, wanted: string) => (object as Tables["node"]).role === wanted,
  membership: (object, wanted: string) => (object as Tables["node"]).spec.membership === wanted,
} satisfies Readonly<Partial<Record<Condition, Test>>>;

const taskTests = {
  serviceId: (object, wanted: string) => (object as Tables["task"]).serviceId === wanted,
  nodeId: (object, wanted: string) => (object as Tables["task"]).nodeId === wanted,
  slot: (object, { serviceId, slot }: NonNullable<SelectBy["slot"]>) => {
    const task = object as Tables["task"];
    return task.serviceId === serviceId && task.slot === slot;
  },
  desiredState: (object, wanted: string) => (object as Tables["task"]).desiredState === wanted,
} satisfies Readonly<Partial<Record<Condition, Test>>>;

/** Returns a filter that matches a change if any of the entries does. */
export function compileFilter(entries: readonly WatchRequestWatchEntry[]): Outcome<EventFilter> {
  if (entries.length === 0) return invalid("no object kind was specified; specify at least one");
  if (entries.length > entriesMax) {
    return invalid(`the request has ${entries.length} entries; the limit is ${entriesMax}`);
  }
  const filters: EventFilter[] = [];
  for (const entry of entries) {
    const filter = compileEntry(entry);
    if (!filter.ok) return filter;
    filters.push(filter.value);
  }
  return succeed((change) => filters.some((filter) => filter(change)));
}

function compileEntry({ kind, action, filters }: WatchRequestWatchEntry): Outcome<EventFilter> {
  if (kind === "") return invalid("an entry has no object kind");
  const known = Object.values(actionBits).reduce((sum, bit) => sum | bit, 0);
  if (action === 0 || (action & ~known) !== 0) {
    return invalid(`invalid action mask ${action}: combine 1 (create), 2 (update) and 4 (remove)`);
  }
  const table = tableNames.find((name) => name === kind && name !== "resource") ?? "resource";
  const tests = testsOf(table);
  const conditions: ((object: Tables[TableName]) => boolean)[] = [];
  const seen = new Set<string>();
  for (const filter of filters) {
    const [condition, ...others] = Object.entries(filter).filter(
      ([, value]) => value !== undefined,
    );
    if (condition === undefined || others.length > 0)
      return invalid("each filter must have exactly one condition");
    const [name, wanted] = condition;
    const test = Object.hasOwn(tests, name) ? tests[name] : undefined;
    if (test === undefined) return invalid(`${kind} objects cannot be filtered by ${name}`);
    const subject = name.replace("Prefix", "");
    if (seen.has(subject)) return invalid(`${kind} objects are filtered by ${subject} twice`);
    seen.add(subject);
    conditions.push((object) => test(object, wanted as never));
  }
  return succeed(
    (change) =>
      change.table === table &&
      (actionBits[change.kind] & action) !== 0 &&
      (change.table !== "resource" || change.object.kind === kind) &&
      conditions.every((holds) => holds(change.object)),
  );
}

function testsOf(table: TableName): Readonly<Record<string, Test>> {
  const nameOf = schemas[table].name as (object: Tables[TableName]) => string | undefined;
  const keyOf = (object: Tables[TableName]): string => toNameKey(nameOf(object) ?? "");
  return {
    ...commonTests,
    // Names are matched as in the store's indexes, including a task's derived name.
    name: (object, wanted: string) => keyOf(object) === toNameKey(wanted),
    namePrefix: (object, wanted: string) => keyOf(object).startsWith(toNameKey(wanted)),
    ...(table === "node" ? nodeTests : {}),
    ...(table === "task" ? taskTests : {}),
  };
}

function hasIndex(
  object: Tables[TableName],
  { index }: SelectByCustom,
  fits: (value: string) => boolean,
): boolean {
  return annotationsOf(object).indices.some(({ key, val }) => key === index && fits(val));
}

function annotationsOf(object: Tables[TableName]): Annotations {
  return "annotations" in object ? object.annotations : object.spec.annotations;
}

function invalid(message: string): Refusal {
  return refuse("invalid-argument", `watch: ${message}`);
}
