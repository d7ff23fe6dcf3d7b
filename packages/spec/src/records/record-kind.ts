// Records are state that is kept in store resources, which every manager implementation preserves. The fields are
// labels, so that any client can read them and filter by them.
import type { RecordKind } from "@swarmkit/proto/records";
import { type Labels, readLabel } from "../labels.ts";

export type { RecordKind };

type Field = string | number | boolean;

/** A record's name is its kind, the separator and its key. */
export function defineRecordKind<T extends { readonly [Name in keyof T]: Field }>(
  kind: string,
  description: string,
  initial: Required<T>,
  separator = "/",
): RecordKind<T> {
  const namePrefix = kind + separator;
  const readFields = (labels: Labels): readonly [string, Field][] =>
    Object.entries(initial).map(([key, value]) => [
      key,
      parse(readLabel(labels, key), value as Field),
    ]);
  const toLabels = (fields: Partial<T>): Record<string, string> =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]));
  return {
    kind,
    description,
    namePrefix,
    read: ({ annotations }) => Object.fromEntries(readFields(annotations.labels)) as T,
    write: (key, record) => ({ name: namePrefix + key, labels: toLabels(record), indices: [] }),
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
