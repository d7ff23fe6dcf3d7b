// State that the leader keeps in store resources, which every manager implementation preserves. The fields are
// labels, so that any client can read them.
import type { Annotations, Resource } from "@swarmkit/proto/types";
import { type Labels, readLabel } from "../labels.ts";

type Field = string | number | boolean;

export interface RecordKind<T> {
  readonly kind: string;
  readonly description: string;
  /** Every name starts with this. Resources of all kinds share one namespace. */
  readonly namePrefix: string;
  /** A missing field has its initial value, so that later releases can add fields. */
  read(resource: Resource): T;
  write(key: string, record: T): Annotations;
}

export function defineRecordKind<T extends Record<keyof T, Field>>(
  kind: string,
  description: string,
  initial: T,
): RecordKind<T> {
  const namePrefix = `${kind}/`;
  const readFields = (labels: Labels): readonly [string, Field][] =>
    Object.entries<Field>(initial).map(([key, value]) => [
      key,
      parse(readLabel(labels, key), value),
    ]);
  return {
    kind,
    description,
    namePrefix,
    read: ({ annotations }) => Object.fromEntries(readFields(annotations.labels)) as T,
    write: (key, record) => {
      const pairs = Object.entries<Field>(record).map(([name, value]) => [name, String(value)]);
      return { name: namePrefix + key, labels: Object.fromEntries(pairs), indices: [] };
    },
  };
}

function parse(text: string | undefined, initial: Field): Field {
  if (text === undefined || typeof initial === "string") return text ?? initial;
  if (typeof initial === "boolean") return text === "true";
  return Number.isFinite(Number(text)) ? Number(text) : initial;
}
