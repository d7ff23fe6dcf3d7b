// The shapes of the tables that declare actions and queries. Each area of the user interfaces has its own rows.
import type { Check, Fields } from "./checks.ts";

export type Right = "services" | "swarm" | "shell";

export interface ActionRow {
  /** The text of its button. */
  readonly label: string;
  readonly right: Right;
  readonly fields: Fields;
  /** Planned on request. A half-typed name should not reach a registry, nor a half-typed value a manager. */
  readonly isTyped?: boolean;
}

export type ActionTable<Action extends { readonly kind: string }> = Readonly<
  Record<Action["kind"], ActionRow>
>;

export function isIn<Kind extends string, Action extends { readonly kind: string }>(
  table: Readonly<Record<Kind, ActionRow>>,
  action: Action,
): action is Extract<Action, { readonly kind: Kind }> {
  return Object.hasOwn(table, action.kind);
}

export interface Query<Request, Result> {
  readonly request: Request;
  readonly result: Result;
}

export type NoRequest = Readonly<Record<string, never>>;

export interface Listing<Row> {
  readonly rows: readonly Row[];
  /** Warnings to show with the rows, such as nodes that did not answer. */
  readonly notes: readonly string[];
}

export type QueryTable<Queries extends Record<keyof Queries, Query<unknown, unknown>>> = {
  readonly [Name in keyof Queries]: {
    readonly fields: Record<Exclude<keyof Queries[Name]["request"], `$${string}`>, Check>;
    /** How long to wait after a result before asking again, while it is shown. */
    readonly refreshMs: number;
  };
};
