// Validates a request body against a table of fields. Like Docker, it matches names case-insensitively and treats null
// as a missing value.
import { isJsonNumber, parseExactJson } from "../lib/exact-json.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Field, FieldKind, Fields } from "./create-fields.ts";

export interface ReadFields<Body> {
  /** The known fields, spelled as in the table. */
  readonly body: Body;
  /** The paths of the fields that configure something, such as `HostConfig.Mounts.Target`. */
  readonly used: readonly string[];
  /** The field that needs the newest API version, if any needs a newer one than Docker 20.10 has. */
  readonly newest: FieldVersion | undefined;
  /** One warning for each field that is set but is not part of the API. Docker ignores such fields. */
  readonly warnings: readonly string[];
}

export interface FieldVersion {
  readonly path: string;
  readonly since: number;
}

type JsonObject = Readonly<Record<string, unknown>>;

/** Query parameters and client options that dockerode also leaves in the body. */
const clientFields: ReadonlySet<string> = new Set(["name", "platform", "abortSignal"]);
/** Older clients send these lists as one string. */
const commandFields: ReadonlySet<string> = new Set(["Cmd", "Entrypoint"]);

const kindNames: Readonly<Record<FieldKind, string>> = {
  text: "a string",
  texts: "a list of strings",
  flag: "true or false",
  number: "a number",
  list: "a list",
  object: "an object",
};

export function readFields<Body>(text: string, fields: Fields): Outcome<ReadFields<Body>> {
  const json = parse(text);
  if (!isObject(json)) return refuse("invalid-argument", "invalid JSON: expected an object");
  const reader = new FieldReader();
  const body = reader.readObject(json, fields, "") as Body;
  const { newest, problem, used, warnings } = reader;
  if (problem !== undefined) return refuse("invalid-argument", problem);
  return succeed({ body, used: [...used], newest, warnings: [...warnings] });
}

class FieldReader {
  readonly used = new Set<string>();
  readonly warnings = new Set<string>();
  newest: FieldVersion | undefined;
  /** The first reason to reject the request. */
  problem: string | undefined;

  readObject(json: unknown, fields: Fields, prefix: string): JsonObject {
    if (json === null) return {};
    if (!isObject(json)) {
      this.problem ??= `invalid JSON: each item of ${prefix.slice(0, -1)} must be an object`;
      return {};
    }
    const names = new Map(Object.keys(fields).map((name) => [name.toLowerCase(), name]));
    const read: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(json)) {
      const name = names.get(key.toLowerCase());
      const field = name === undefined ? undefined : fields[name];
      if (name !== undefined && field !== undefined) {
        if (value !== null) read[name] = this.#readField(value, field, `${prefix}${name}`);
      } else if (!isZero(value) && !clientFields.has(`${prefix}${key}`)) {
        this.warnings.add(`${prefix}${key} is not a field of the Docker API, and was ignored`);
      }
    }
    return read;
  }

  #readField(given: unknown, field: Field, path: string): unknown {
    const value = commandFields.has(path) && typeof given === "string" ? [given] : given;
    if (!isKind(value, field.kind)) {
      this.problem ??= `invalid JSON: ${path} must be ${kindNames[field.kind]}`;
      return value;
    }
    if (isZero(value) || field.unset?.includes(value) || field.isInert) return value;
    const { fields, refusal, since = 0, values } = field;
    if (refusal !== undefined) this.problem ??= `${path} is not supported: ${refusal}`;
    if (since > (this.newest?.since ?? 0)) this.newest = { path, since };
    const inner = fields ?? values;
    if (inner === undefined) {
      this.used.add(path);
      return value;
    }
    const read = (item: unknown): JsonObject => this.readObject(item, inner, `${path}.`);
    if (Array.isArray(value)) return value.map(read);
    if (fields !== undefined) return read(value);
    const entries = Object.entries(value as JsonObject);
    return Object.fromEntries(entries.map(([key, item]) => [key, read(item)]));
  }
}

function parse(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

function isZero(value: unknown): boolean {
  return !value || (typeof value === "object" && Object.keys(value).length === 0);
}

function isKind(value: unknown, kind: FieldKind): boolean {
  if (kind === "object") return isObject(value);
  if (kind === "list") return Array.isArray(value);
  if (kind === "number") return isJsonNumber(value);
  if (kind === "texts") return Array.isArray(value) && value.every((it) => typeof it === "string");
  return typeof value === (kind === "text" ? "string" : "boolean");
}

function isObject(value: unknown): value is JsonObject {
  const isComposite = typeof value === "object" && value !== null;
  return isComposite && !Array.isArray(value) && !isJsonNumber(value);
}
