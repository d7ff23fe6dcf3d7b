// A YAML document as it was written: texts as texts, each with its place.
import type { Place } from "./place.ts";

export type Tree = TextNode | NothingNode | ListNode | MappingNode;

export interface TextNode {
  readonly kind: "text";
  readonly text: string;
  /** Written without quotes, so that `10` may mean a number and `true` a truth. */
  readonly isPlain: boolean;
  /** Its YAML tag, such as `!vault`. */
  readonly tag?: string;
  readonly place: Place;
}

/** A key without a value, or one that says `null`. */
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

/** What a value does to the same key of files that came before; without it the two are merged. */
export type Mark = "reset" | "override";

export interface Entry {
  /** Of the key. */
  readonly place: Place;
  readonly value: Tree;
  readonly mark: Mark | undefined;
}

const kinds: Readonly<Record<Tree["kind"], string>> = {
  text: "a text",
  nothing: "nothing",
  list: "a list",
  mapping: "a mapping",
};

/** For messages. */
export function describeTree({ kind }: Tree): string {
  return kinds[kind];
}
