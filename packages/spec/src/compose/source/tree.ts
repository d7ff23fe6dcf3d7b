// A YAML document as written: scalars remain strings, and every node has its position.
import type { Place } from "./place.ts";

export type Tree = TextNode | NothingNode | ListNode | MappingNode;

export interface TextNode {
  readonly kind: "text";
  readonly text: string;
  /** Whether the scalar is unquoted, so that `10` can be a number and `true` a boolean. */
  readonly isPlain: boolean;
  /** The YAML tag, such as `!vault`. */
  readonly tag?: string;
  readonly place: Place;
}

/** A key with no value, or with the value `null`. */
export interface NothingNode {
  readonly kind: "nothing";
  readonly place: Place;
}

export interface ListNode {
  readonly kind: "list";
  readonly items: readonly Tree[];
  readonly place: Place;
}

export interface MappingNode {
  readonly kind: "mapping";
  readonly entries: ReadonlyMap<string, Entry>;
  readonly place: Place;
}

/** A tag that controls how a value combines with the same key in earlier files. Untagged values are merged. */
export type Mark = "reset" | "override";

export interface Entry {
  /** The position of the key. */
  readonly place: Place;
  readonly value: Tree;
  readonly mark: Mark | undefined;
}

const kinds: Readonly<Record<Tree["kind"], string>> = {
  text: "a string",
  nothing: "empty",
  list: "a list",
  mapping: "a mapping",
};

/** Describes a node's type for use in messages. */
export function describeTree({ kind }: Tree): string {
  return kinds[kind];
}
