import type { Message } from "@swarmkit/proto/types";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { type ObjectKind, recordObject } from "../records/claims.ts";
import { findUserSecret } from "../records/internal-secrets.ts";
import type { ReadView, TableName, Tables, WriteTransaction } from "../store/types.ts";
import { type ControlContext, isByDeployer } from "./context.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import type { Traits } from "./select.ts";

/** Tables whose objects keep their name and labels in a spec. */
type SpecTable = "cluster" | "service" | "network" | "secret" | "config" | "volume";

export function traitsOf<T extends SpecTable>(table: T): Traits<T> {
  return {
    table,
    name: ({ spec }) => spec.annotations.name,
    labels: ({ spec }) => spec.annotations.labels,
  };
}

export function getById<T extends TableName>(
  view: ReadView,
  table: T,
  id: string,
): Outcome<Tables[T]> {
  if (id === "") return refuseNoId(table);
  const object = view.get(table, id);
  const isHidden = table === "secret" && findUserSecret(view, id) === undefined;
  return object === undefined || isHidden ? notFound(table, id) : succeed(object);
}

/** The messages match SwarmKit's. */
function refuseNoId(table: TableName): Refusal {
  if (table === "secret" || table === "config" || table === "extension") {
    return refuse("invalid-argument", `${table} ID must be provided`);
  }
  if (table === "resource") return refuse("invalid-argument", "resource ID must be present");
  return invalidArgument;
}

export function mapValue<A, B>(outcome: Outcome<A>, map: (value: A) => B): Outcome<B> {
  return outcome.ok ? succeed(map(outcome.value)) : outcome;
}

export function createNamed<K extends SpecTable>(
  kind: K,
  object: Tables[K],
  tx: WriteTransaction,
): Outcome<Tables[K]> {
  const created = tx.create(kind, object);
  if (!created.ok && created.reason === "name-conflict") {
    return refuse("already-exists", `${kind} ${object.spec.annotations.name} already exists`);
  }
  return toOutcome(created, () => tx.get(kind, object.id) ?? object);
}

/** Also records the object for its stack. */
export function createOwned<K extends ObjectKind>(
  kind: K,
  object: Tables[K],
  request: Message,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<Tables[K]> {
  const created = createNamed(kind, object, tx);
  if (created.ok) recordObject(tx, kind, object, request, isByDeployer(context));
  return created;
}
