// Value types of the Docker API: structs that omit empty fields, and Go's times and durations.
import type { Duration, Timestamp } from "@swarmkit/proto/types";
import { encodeBase64 } from "../base64.ts";
import { formatDuration } from "../parse/format-duration.ts";
import type { TemplateFields, TemplateScalar, TemplateValue } from "../template/template-values.ts";
import { decodeUtf8 } from "../template/utf8.ts";
import { formatTime } from "./time.ts";

interface GroupRules {
  /** Fields that are written even when empty. Null values are written as null. */
  readonly always?: "all" | readonly string[];
  /** Embedded structs, whose fields are inlined. */
  readonly embeds?: readonly string[];
  readonly text?: string;
}

/** A struct. Nested structs are never omitted. */
export function group(
  fields: Readonly<Record<string, TemplateValue>>,
  { always = [], embeds = [], text }: GroupRules = {},
): TemplateFields {
  return { fields, embeds, form: text === undefined ? { always } : { always, text } };
}

/** Converts an optional value, or returns null if it is unset. */
export function ifSet<T>(
  value: T | undefined,
  convert: (value: T) => TemplateValue,
): TemplateValue {
  return value === undefined ? null : convert(value);
}

/** An optional value that is written even when it is 0 or false, like a Go pointer field. */
export function counted(value: number | bigint | boolean): TemplateScalar {
  const type = typeof value === "boolean" ? "boolean" : "number";
  return { type, json: () => value, print: () => String(value), isEmpty: false };
}

type NumberKey<T> = { [Key in keyof T]: T[Key] extends number ? Key : never }[keyof T] & string;

/** Returns a 64-bit integer field with full precision. */
export function integer<
  T extends { readonly $exact?: Readonly<Record<string, string>> | undefined },
>(message: T, key: NumberKey<T>): number | bigint {
  const exact = message.$exact?.[key];
  return exact === undefined ? (message[key] as number) : BigInt(exact);
}

/** Converts an enum value to Docker's spelling. */
export function word(name: string): string {
  return name.toLowerCase().replaceAll("_", "-");
}

export function time(timestamp: Timestamp | undefined): TemplateScalar {
  return {
    type: "time",
    json: () => formatTime(timestamp, "T", "Z"),
    print: () => formatTime(timestamp, " ", " +0000 UTC"),
    isEmpty: false,
  };
}

/** `isEmpty` controls whether the value is treated as empty. By default, a zero duration is. */
export function duration(
  { seconds, nanos }: Duration,
  isEmpty: boolean = seconds === 0 && nanos === 0,
): TemplateScalar {
  return {
    type: "duration",
    json: () => toNanoseconds(seconds, nanos),
    print: () => formatDuration({ seconds, nanos }),
    isEmpty,
  };
}

/** Docker shows durations longer than 292 years as 0. */
const secondsMax = 9_223_372_036;

function toNanoseconds(seconds: number, nanos: number): number | bigint {
  if (Math.abs(seconds) > secondsMax) return 0;
  const rounded = seconds * 1e9 + nanos;
  return Number.isSafeInteger(rounded) ? rounded : BigInt(seconds) * 1_000_000_000n + BigInt(nanos);
}

/** An optional duration, which is written even when it is 0. */
export function optionalDuration(value: Duration | undefined): TemplateValue {
  return ifSet(value, (given) => duration(given, false));
}

/** The letters of Go's file mode bits, starting from the most significant. */
const modeBits = "dalTLDpSugct?";

export function fileMode(mode: number): TemplateScalar {
  return {
    type: "file mode",
    json: () => mode,
    print: () => formatMode(mode),
    isEmpty: mode === 0,
  };
}

function formatMode(mode: number): string {
  const kind = [...modeBits].filter((_, index) => (mode >>> (31 - index)) & 1).join("");
  const rights = [..."rwxrwxrwx"].map((letter, index) =>
    (mode >>> (8 - index)) & 1 ? letter : "-",
  );
  return (kind || "-") + rights.join("");
}

export function bytes(value: Uint8Array): TemplateScalar {
  return {
    type: "list of bytes",
    json: () => encodeBase64(value),
    print: () => `[${value.join(" ")}]`,
    isEmpty: value.length === 0,
    bytes: value,
  };
}

/** Decodes bytes that contain text, such as a PEM certificate. */
export function text(value: Uint8Array): string {
  return decodeUtf8(value) ?? "";
}
