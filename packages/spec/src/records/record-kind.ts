// Records are state that is kept in store resources, which every manager implementation preserves. The fields are
// labels, so that any client can read them and filter by them.
import type { RecordKind } from "@swarmkit/proto/records";
import { type Labels, readLabel } from "../labels.ts";

export type { RecordKind };

type Field = string | number | boolean;

/** Holds the fields of later releases. A spread copies it, so a changed record keeps them and a new one does not. */
const unknownFields: unique symbol = Symbol("unknown fields");

/** A record's name is its kind, the separator and its key. */
export function defineRecordKind<T extends { readonly [Name in keyof T]: Field }>(
  kind: string,
  description: string,
  initial: Required<T>,
  separator = "/",
): RecordKind<T> {
  const namePrefix = kind + separator;
  const fields = Object.entries<Field>(initial);
  const read = (labels: Labels): T => {
    const known = fields.map(([name, value]) => [name, parse(readLabel(labels, name), value)]);
    const others = Object.keys(labels).filter((name) => !Object.hasOwn(initial, name));
    const record = Object.fromEntries(known);
    if (others.length > 0)
      record[unknownFields] = Object.fromEntries(others.map((name) => [name, labels[name]]));
    return record;
  };
  const toLabels = (fields: Partial<T>): Record<string, string> =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]));
  return {
    kind,
    description,
    namePrefix,
    read: ({ annotations }) => read(annotations.labels),
    write: (key, record: T & { readonly [unknownFields]?: Labels }) => ({
      name: namePrefix + key,
      labels: { ...record[unknownFields], ...toLabels(record) },
      indices: [],
    }),
    toLabels,
  };
}

/** Resource names ignore case, whereas the names of containers and volumes do not. */
export function escapeKey(name: string): string {
  return name.replaceAll(/[A-Z^]/g, "^$&");
}

function parse(text: string | undefined, initial: Field): Field {
  if (text === undefined || typeof initial === "string") return text ?? initial;
  if (typeof initial === "boolean") return text === "true";
  return Number.isFinite(Number(text)) ? Number(text) : initial;
}
