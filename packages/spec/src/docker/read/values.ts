// Shapes for the scalars, lists and maps of the Docker API.
import type { Duration } from "@swarmkit/proto/types";
import { decodeBase64 } from "../../base64.ts";
import { encodeUtf8 } from "../../template/utf8.ts";
import { isJsonList, isJsonObject, type JsonValue } from "./json-value.ts";
import { convert, type Place, refuse, refuseJson, refuseType, type Shape } from "./shape.ts";

export type TextMap = Readonly<Record<string, string>>;

export function textOf(goType: string): Shape<string> {
  const read = (json: JsonValue, place: Place): string | undefined =>
    typeof json === "string" ? json : refuseType(json, goType, place);
  return { goType, empty: "", read };
}

export const text: Shape<string> = textOf("string");

export const flag: Shape<boolean> = {
  goType: "bool",
  empty: false,
  read: (json, place) => (typeof json === "boolean" ? json : refuseType(json, "bool", place)),
};

/** Reads an integer with full precision. `withIntegers` converts it to a message field. */
function integerOf(goType: string, min: bigint, max: bigint): Shape<bigint> {
  const read = (json: JsonValue, place: Place): bigint | undefined =>
    typeof json === "bigint" && json >= min && json <= max ? json : refuseType(json, goType, place);
  return { goType, empty: 0n, read };
}

const int64Min = -(2n ** 63n);
const int64Max = 2n ** 63n - 1n;

export const int64: Shape<bigint> = integerOf("int64", int64Min, int64Max);
export const uint64: Shape<bigint> = integerOf("uint64", 0n, 2n ** 64n - 1n);
export const uint32: Shape<number> = convert(integerOf("uint32", 0n, 2n ** 32n - 1n), Number);
/** Go's `int`, which SwarmKit stores in 32 bits. */
export const int32: Shape<number> = convert(integerOf("int", -(2n ** 31n), 2n ** 31n - 1n), Number);
export const count32: Shape<number> = convert(integerOf("int", 0n, 2n ** 32n - 1n), Number);
export const fileMode: Shape<number> = convert(
  integerOf("fs.FileMode", 0n, 2n ** 32n - 1n),
  Number,
);

const nanosecondsPerSecond = 1_000_000_000n;

/** A duration, given in nanoseconds. */
export const duration: Shape<Duration> = convert(
  integerOf("time.Duration", int64Min, int64Max),
  (nanoseconds) => ({
    seconds: Number(nanoseconds / nanosecondsPerSecond),
    nanos: Number(nanoseconds % nanosecondsPerSecond),
  }),
);

export const noDuration: Duration = { seconds: 0, nanos: 0 };

/** A 32-bit float, as SwarmKit stores it. */
export const ratio: Shape<number> = {
  goType: "float32",
  empty: 0n,
  read: (json, place) => {
    const value =
      typeof json === "bigint" || typeof json === "number" ? Math.fround(Number(json)) : NaN;
    return Number.isFinite(value) ? value : refuseType(json, "float32", place);
  },
};

const base64 = /^[A-Za-z0-9+/]*={0,2}$/;

export const bytes: Shape<Uint8Array> = convert(textOf("[]uint8"), (encoded, place) => {
  const plain = encoded.replace(/[\r\n]/g, "");
  if (plain.length % 4 === 0 && base64.test(plain)) return decodeBase64(plain);
  const strange = encoded.search(/[^A-Za-z0-9+/\r\n]/);
  const at = strange === -1 ? encoded.length - (plain.length % 4) : strange;
  refuseJson(place, `illegal base64 data at input byte ${at}`);
  return new Uint8Array();
});

/** A string that SwarmKit stores as bytes, such as a PEM certificate. */
export const textBytes: Shape<Uint8Array> = convert(text, encodeUtf8);

export function list<T>(item: Shape<T>, goType = `[]${item.goType}`): Shape<readonly T[]> {
  const read = (json: JsonValue, place: Place): readonly T[] | undefined => {
    if (!isJsonList(json)) return refuseType(json, goType, place);
    return json.flatMap((one) => {
      const value = item.read(one ?? item.empty, place);
      return value === undefined ? [] : [value];
    });
  };
  return { goType, empty: [], read };
}

export const texts: Shape<readonly string[]> = list(text);

/** A map with user-defined keys, such as labels. */
export const textMap: Shape<TextMap> = {
  goType: "map[string]string",
  empty: {},
  read: (json, place) => {
    if (!isJsonObject(json)) return refuseType(json, "map[string]string", place);
    const entries: Record<string, string> = Object.create(null);
    for (const [key, value] of Object.entries(json)) {
      entries[key] = text.read(value ?? "", place) ?? "";
    }
    return entries;
  },
};

interface WordRules {
  readonly goType: string;
  /** Docker matches some enum values case-insensitively. */
  readonly anyCase?: boolean;
  /** Returns the error message for an unknown value. If unset, unknown values are treated as unset. */
  readonly refusal?: (word: string) => string;
}

/** An enum value. An empty string means unset. */
export function wordOf<const Name extends string>(
  names: Readonly<Record<string, Name>>,
  { goType, anyCase = false, refusal }: WordRules,
): Shape<Name | undefined> {
  return convert(textOf(goType), (word, place) => {
    const key = anyCase ? word.toLowerCase() : word;
    const name = Object.hasOwn(names, key) ? names[key] : undefined;
    if (name !== undefined || word === "") return name;
    if (refusal !== undefined) refuse(place, refusal(word));
    // An unnamed enum value, which only a spec from another implementation can contain. It is passed through unchanged.
    return word.startsWith("#") ? (word as Name) : undefined;
  });
}

type Integers = Readonly<Record<string, bigint | undefined>>;

/** Converts 64-bit integers to message fields: the nearest number, plus the exact digits in `$exact` if they differ. */
export function withIntegers<Given extends Integers>(
  integers: Given,
): { readonly [Name in keyof Given]?: number } & { readonly $exact?: TextMap } {
  const numbers: Record<string, number> = {};
  const exact: Record<string, string> = {};
  for (const [name, value] of Object.entries(integers)) {
    if (value === undefined) continue;
    numbers[name] = Number(value);
    if (!Number.isSafeInteger(numbers[name])) exact[name] = String(value);
  }
  const isExact = Object.keys(exact).length === 0;
  return (isExact ? numbers : { ...numbers, $exact: exact }) as ReturnType<
    typeof withIntegers<Given>
  >;
}
