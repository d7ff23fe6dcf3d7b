// Describes the parts of a request in terms of the Docker daemon's Go types. Reading never throws: an invalid value is
// recorded as a problem and treated as unset.
import { isJsonObject, type JsonValue } from "./json-value.ts";

export interface Problem {
  /** The error message that clients see. */
  readonly message: string;
  /** The offending value, if the message does not include it. */
  readonly about: string;
  /** Whether the JSON has the wrong type, as opposed to an invalid value. */
  readonly isType: boolean;
}

/** The reader's current position and context. */
export interface Place {
  /** 41 for version 1.41. */
  readonly apiVersion: number;
  /** Accumulates problems while the body is read. */
  readonly problems: Problem[];
  /** The name of the Go struct that contains the field. */
  readonly owner: string;
  readonly path: string;
}

export interface Shape<T> {
  /** The type name in Go's error messages. */
  readonly goType: string;
  /** The value that replaces null inside a list or map, where an item cannot be unset. */
  readonly empty: JsonValue;
  readonly read: (json: JsonValue, place: Place) => T | undefined;
}

export interface Field<T> extends Shape<T> {
  /** The first API version that has the field. */
  readonly since?: number;
  /** The first API version that no longer has the field. */
  readonly until?: number;
  /** Whether a zero value is distinct from unset. */
  readonly countsZero?: boolean;
  /** The embedded Go struct that declares the field, if any. */
  readonly embeddedIn?: string;
}

export type Fields = Readonly<Record<string, Field<unknown>>>;

/** A field is missing if it was unset, or if it was zero and zero means unset. */
export type Given<F extends Fields> = {
  readonly [Name in keyof F]?: (F[Name] extends Field<infer T> ? T : never) | undefined;
};

export function since<T>(apiVersion: number, field: Field<T>): Field<T> {
  return { ...field, since: apiVersion };
}

export function until<T>(apiVersion: number, field: Field<T>): Field<T> {
  return { ...field, until: apiVersion };
}

export function countZero<T>(field: Field<T>): Field<T> {
  return { ...field, countsZero: true };
}

/** A struct with named fields. Names are case-insensitive, and unknown fields are ignored. */
export function group<F extends Fields>(goType: string, fields: F): Shape<Given<F>> {
  const known = new Map(
    Object.entries(fields).map(([name, field]) => [name.toLowerCase(), { name, field }]),
  );
  const owner = goType.slice(goType.indexOf(".") + 1);
  const read = (json: JsonValue, place: Place): Given<F> | undefined => {
    if (!isJsonObject(json)) return refuseType(json, goType, place);
    const given: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(json)) {
      const match = known.get(key.toLowerCase());
      if (match === undefined || value === null) continue;
      const { name, field } = match;
      const path = [place.path, field.embeddedIn, name].filter(Boolean).join(".");
      given[name] = readField(field, value, { ...place, owner, path });
    }
    return given as Given<F>;
  };
  return { goType, empty: {}, read };
}

/** Even a field that the API version does not have must be of the right type. */
function readField(field: Field<unknown>, json: JsonValue, place: Place): unknown {
  const { since: first = 0, until: end = Number.POSITIVE_INFINITY, countsZero = false } = field;
  const value = field.read(json, place);
  const isKnown = place.apiVersion >= first && place.apiVersion < end;
  return isKnown && (countsZero || !isZero(value)) ? value : undefined;
}

function isZero(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return !value;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0;
  if (Object.getPrototypeOf(value) === null) return Object.keys(value).length === 0;
  // A zero duration is unset. Other structs count as set even when they are empty.
  return "nanos" in value && "seconds" in value && !value.nanos && !value.seconds;
}

/** Wraps a shape with a function that converts its values. */
export function convert<From, To>(
  shape: Shape<From>,
  toValue: (value: From, place: Place) => To,
): Shape<To> {
  const read = (json: JsonValue, place: Place): To | undefined => {
    const value = shape.read(json, place);
    return value === undefined ? undefined : toValue(value, place);
  };
  return { goType: shape.goType, empty: shape.empty, read };
}

export function refuse(place: Place, message: string, about = ""): undefined {
  place.problems.push({ message, about, isType: false });
}

export function refuseJson(place: Place, reason: string): undefined {
  place.problems.push({ message: `invalid JSON: ${reason}`, about: "", isType: true });
}

/** Reports JSON whose type does not match the Go field. */
export function refuseType(json: JsonValue, goType: string, place: Place): undefined {
  const target = place.path === "" ? "value" : `struct field ${place.owner}.${place.path}`;
  const message = `cannot unmarshal ${describe(json)} into Go ${target} of type ${goType}`;
  refuseJson(place, `json: ${message}`);
}

function describe(json: JsonValue): string {
  if (typeof json === "string") return "string";
  if (typeof json === "boolean") return "bool";
  if (typeof json === "number" || typeof json === "bigint") return `number ${json}`;
  return isJsonObject(json) ? "object" : "array";
}
