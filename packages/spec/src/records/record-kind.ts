// Records are state that is kept in store resources, which every manager implementation preserves. The fields are
// labels, so that any client can read them and filter by them.
import type { RecordKind } from "@swarmkit/proto/records";
import { type Labels, readLabel } from "../labels.ts";

export type { RecordKind };

type Scalar = string | number | boolean;
type Plain = Scalar | readonly string[];

/** How a field is stored in its label. */
export interface FieldCodec<T> {
  /** Accepts any text, because an administrator can edit records. `text` is undefined if the label is missing. */
  parse(text: string | undefined): T;
  format(value: T): string;
}

/** A scalar field needs only its initial value, and a `list` an empty array. */
type Fields<T> = {
  readonly [Name in keyof T]-?: Extract<T[Name], Plain> | FieldCodec<T[Name]>;
};

/**
 * Holds the labels that the fields cannot reproduce, such as the fields and values of later releases. A spread copies
 * it, so a changed record keeps them and a new one does not.
 */
const unknownLabels: unique symbol = Symbol("unknown labels");

type UnknownLabel = readonly [name: string, text: string, readAs?: string];

/** Comma-separated, so an item must not contain a comma. */
const list: FieldCodec<readonly string[]> = {
  parse: (text) => (text ? text.split(",") : []),
  format: (items) => items.join(),
};

/** A record's name is its kind, the separator and its key. */
export function defineRecordKind<T extends object>(
  kind: string,
  description: string,
  initial: (Required<T> & NoInfer<Record<keyof T, Plain>>) | NoInfer<Fields<T>>,
  separator = "/",
): RecordKind<T> {
  const namePrefix = kind + separator;
  const fields = new Map(
    Object.entries<Plain | FieldCodec<unknown>>(initial).map(([name, it]) => [name, toField(it)]),
  );
  const format = (name: string, value: unknown): string => {
    const field = fields.get(name);
    return typeof field === "object" ? field.format(value) : String(value);
  };
  const read = (labels: Labels): T => {
    const record: Record<string | symbol, unknown> = {};
    for (const [name, field] of fields) record[name] = parse(readLabel(labels, name), field);
    const unknown: UnknownLabel[] = [];
    for (const [name, text] of Object.entries(labels)) {
      const field = fields.get(name);
      const readAs = typeof field === "object" ? field.format(record[name]) : text;
      if (field === undefined) unknown.push([name, text]);
      else if (readAs !== text) unknown.push([name, text, readAs]);
    }
    if (unknown.length > 0) record[unknownLabels] = unknown;
    return record as T;
  };
  const toLabels = (values: Partial<T>): Record<string, string> =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, format(name, value)]));
  return {
    kind,
    description,
    namePrefix,
    read: ({ annotations }) => read(annotations.labels),
    write: (key, record: T & { readonly [unknownLabels]?: readonly UnknownLabel[] }) => {
      const own = toLabels(record);
      const kept = record[unknownLabels]?.filter(
        ([name, , readAs]) => readLabel(own, name) === readAs,
      );
      const labels = kept ? { ...own, ...Object.fromEntries(kept) } : own;
      return { name: namePrefix + key, labels, indices: [] };
    },
    toLabels,
  };
}

/**
 * The first of `values` is the initial one. A later release's value is read as `unknown`, which must start no operation
 * and grant no right. Its label stays until the field gets another value.
 */
export function oneOf<T extends string>(
  values: readonly [T, ...T[]],
  { unknown }: { readonly unknown: NoInfer<T> },
): FieldCodec<T> {
  return {
    parse: (text = values[0]) => values.find((it) => it === text) ?? unknown,
    format: String,
  };
}

/**
 * The phase of an operation. A later release's phase is read as `unknown`: the operation has not finished, and this
 * release cannot advance it.
 */
export function phaseOf<T extends string>(phases: readonly [T, ...T[]]): FieldCodec<T | "unknown"> {
  return oneOf<T | "unknown">(phases, { unknown: "unknown" });
}

/** Resource names ignore case, whereas the names of containers and volumes do not. */
export function escapeKey(name: string): string {
  return name.replaceAll(/[A-Z^]/g, "^$&");
}

function toField(initial: Plain | FieldCodec<unknown>): Scalar | FieldCodec<unknown> {
  return typeof initial === "object" && !("parse" in initial) ? list : initial;
}

function parse(text: string | undefined, initial: Scalar | FieldCodec<unknown>): unknown {
  if (typeof initial === "object") return initial.parse(text);
  if (text === undefined || typeof initial === "string") return text ?? initial;
  if (typeof initial === "boolean") return text === "true";
  return Number.isFinite(Number(text)) ? Number(text) : initial;
}
