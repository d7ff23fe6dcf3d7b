import type { StoreAction, StoreActionKind } from "@swarmkit/proto/types";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { assert } from "../lib/assert.ts";
import { tableNames } from "./schema.ts";
import type { StoreEvent, TableName, Tables } from "./types.ts";

/** A decoded store action: its table, kind and object. */
export type Change = {
  [T in TableName]: {
    readonly table: T;
    readonly kind: StoreEvent["kind"];
    readonly object: Tables[T];
  };
}[TableName];

const actionKinds: Readonly<Record<StoreEvent["kind"], StoreActionKind>> = {
  create: "STORE_ACTION_CREATE",
  update: "STORE_ACTION_UPDATE",
  remove: "STORE_ACTION_REMOVE",
};

/** Converts an event to its protobuf form. A removal includes the object, as in SwarmKit's log. */
export function toStoreAction(event: StoreEvent): StoreAction {
  const kind = actionKinds[event.kind];
  const object = withChangeTime(event);
  // Nearly all writes are tasks or services, and V8 is slow to create an object with a computed key.
  if (event.table === "task") return { action: kind, task: object as Tables["task"] };
  if (event.table !== "service") return { action: kind, [event.table]: object };
  const service = object as Tables["service"];
  return { action: kind, service: event.kind === "remove" ? withoutCopiedSpec(service) : service };
}

/**
 * A service is removed in one entry with its runs. Each has a copy of its spec, and together they can exceed
 * the entry's size limit. Members remove an object by its ID, so they do not need the copies.
 */
function withoutCopiedSpec(service: Tables["service"]): Tables["service"] {
  if (ownerIdOf(service.spec) === undefined) return service;
  const task = { ...service.spec.task, container: undefined };
  return { ...service, spec: { ...service.spec, task } };
}

/**
 * Returns the event's object with the time of the change as `updatedAt`. A Raft entry has no time of its own, so this
 * is how a manager that applies a removal later learns when it happened.
 */
export function withChangeTime(event: StoreEvent | Change): Tables[TableName] {
  const { object } = event;
  if (!("removedAt" in event)) return object;
  return { ...object, meta: { ...object.meta, updatedAt: event.removedAt } };
}

/**
 * Decodes one action of a committed entry. Every member must apply an entry identically, so an unknown action is fatal
 * rather than skipped.
 */
export function fromStoreAction(action: StoreAction): Change {
  const table = tableNames.find((name) => action[name] !== undefined);
  assert(
    table !== undefined,
    "a store action refers to a table that this version does not support",
  );
  return { table, kind: toKind(action.action), object: action[table] } as Change;
}

function toKind(action: StoreActionKind): StoreEvent["kind"] {
  switch (action) {
    case "STORE_ACTION_CREATE":
      return "create";
    case "STORE_ACTION_UPDATE":
      return "update";
    case "STORE_ACTION_REMOVE":
      return "remove";
    default:
      assert(false, `this version does not support the store action kind ${action}`);
  }
}
