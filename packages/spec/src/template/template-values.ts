import { failed, type Parsed, parsed } from "./parsed.ts";

/** Any value that a template can operate on. */
export type TemplateValue =
  | string
  | number
  | bigint
  | boolean
  /** A field that exists but is unset. */
  | null
  | readonly TemplateValue[]
  | TemplateFields
  | TemplateMap
  | TemplateScalar
  | TemplateMethod;

/** A struct with a fixed set of fields, such as `.Service`. */
export interface TemplateFields {
  readonly fields: Readonly<Record<string, TemplateValue>>;
  /** Embedded structs, whose fields are promoted to this struct. */
  readonly embeds?: readonly string[];
  /** How to print the whole struct. If unset, a template must select one of its fields. */
  readonly form?: {
    /** Fields that are written to JSON even when empty. */
    readonly always: "all" | readonly string[];
    /** Text that is printed instead of the fields. */
    readonly text?: string;
  };
}

/** A map with user-defined keys, such as labels. */
export interface TemplateMap {
  readonly entries: Readonly<Record<string, TemplateValue>>;
}

/** A scalar that templates print differently from its JSON form, such as a time. */
export interface TemplateScalar {
  /** The type name used in messages. */
  readonly type: string;
  readonly json: () => string | number | bigint | boolean;
  readonly print: () => string;
  /** Whether this is the type's zero value. */
  readonly isEmpty: boolean;
  readonly bytes?: Uint8Array;
}

/** A field that takes arguments, as in `{{.Label "tier"}}`. */
export interface TemplateMethod {
  readonly call: (args: readonly TemplateValue[]) => Parsed<TemplateValue>;
}

/** The dot of a template called without an argument, and the result of looking up a missing map key. */
export const noValue: TemplateMap = { entries: {} };
/** An empty map and an empty list that are written to JSON as `null`, like Go's nil. */
export const noMap: TemplateMap = { entries: {} };
export const noList: readonly TemplateValue[] = [];

export function isList(value: TemplateValue): value is readonly TemplateValue[] {
  return Array.isArray(value);
}

export function isMap(value: TemplateValue): value is TemplateMap {
  return isObject(value) && "entries" in value;
}

export function isGroup(value: TemplateValue): value is TemplateFields {
  return isObject(value) && "fields" in value;
}

export function isScalar(value: TemplateValue): value is TemplateScalar {
  return isObject(value) && "json" in value;
}

export function isMethod(value: TemplateValue): value is TemplateMethod {
  return isObject(value) && "call" in value;
}

function isObject(value: TemplateValue): value is Extract<TemplateValue, object> {
  return typeof value === "object" && value !== null;
}

/** The truth value used by `if`, `with`, `and`, `or` and `not`: empty values are false. */
export function isTrue(value: TemplateValue): boolean {
  if (isList(value)) return value.length > 0;
  if (isMap(value)) return Object.keys(value.entries).length > 0;
  return isScalar(value) ? !value.isEmpty : Boolean(value);
}

/** Returns a map's keys in the order in which Go prints and iterates over them. */
export function keysOf({ entries }: TemplateMap): readonly string[] {
  return Object.keys(entries).sort();
}

/** Formats a value as Go prints it. */
export function print(value: TemplateValue): Parsed<string> {
  if (value === noValue) return parsed("<no value>");
  if (value === null) return parsed("<nil>");
  if (isList(value)) return printAll(value, (texts) => `[${texts.join(" ")}]`);
  if (isMap(value)) {
    const keys = keysOf(value);
    const values = keys.map((key) => value.entries[key] ?? null);
    return printAll(
      values,
      (texts) => `map[${texts.map((text, at) => `${keys[at]}:${text}`).join(" ")}]`,
    );
  }
  if (isGroup(value)) return printGroup(value);
  if (isScalar(value)) return parsed(value.print());
  return isMethod(value) ? failed("an argument is missing") : parsed(String(value));
}

function printGroup({ fields, form }: TemplateFields): Parsed<string> {
  if (form === undefined) {
    return failed(`select one of the fields ${Object.keys(fields).join(", ")}`);
  }
  if (form.text !== undefined) return parsed(form.text);
  return printAll(Object.values(fields), (texts) => `{${texts.join(" ")}}`);
}

function printAll(
  values: readonly TemplateValue[],
  join: (texts: readonly string[]) => string,
): Parsed<string> {
  const texts: string[] = [];
  for (const value of values) {
    const printed = print(value);
    if (!printed.ok) return printed;
    texts.push(printed.value);
  }
  return parsed(join(texts));
}

/** Resolves a field path such as `.Service.Labels.tier`. With `mayLack`, a missing map key is not an error. */
export function selectFields(
  from: TemplateValue,
  path: readonly string[],
  mayLack = false,
): Parsed<TemplateValue> {
  let value = from;
  for (const [position, name] of path.entries()) {
    if (value === null) {
      const owner = path[position - 1] ?? "the preceding value";
      return failed(`can't evaluate field ${name}: ${owner} is not set`);
    }
    if (!isMap(value) && !isGroup(value)) {
      return failed(`can't evaluate field ${name}: a ${nameType(value)} has no fields`);
    }
    const next = isMap(value) ? ownValue(value.entries, name) : findField(value, name);
    if (next === undefined && !(mayLack && isMap(value))) return failed(missing(value, name));
    value = next === undefined ? noValue : next;
  }
  return parsed(value);
}

function findField(group: TemplateFields, name: string): TemplateValue | undefined {
  const own = ownValue(group.fields, name);
  if (own !== undefined) return keepsEmpty(group, name) ? own : asMissing(own);
  for (const embedded of group.embeds ?? []) {
    const inner = group.fields[embedded];
    const found = inner !== undefined && isGroup(inner) ? findField(inner, name) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Whether the field is written to JSON even when it is empty. */
export function keepsEmpty({ form }: TemplateFields, name: string): boolean {
  const always = form?.always ?? "all";
  return always === "all" || always.includes(name);
}

/** The Docker CLI formats the API's JSON, which omits empty lists and maps, so its templates see them as nil. */
function asMissing(value: TemplateValue): TemplateValue {
  if (isList(value)) return value.length === 0 ? noList : value;
  return isMap(value) && Object.keys(value.entries).length === 0 ? noMap : value;
}

function ownValue(
  from: Readonly<Record<string, TemplateValue>>,
  name: string,
): TemplateValue | undefined {
  return Object.hasOwn(from, name) ? from[name] : undefined;
}

/** Returns the name of a value's type, for messages. */
export function nameType(value: TemplateValue): string {
  if (value === null || value === noValue) return "nil value";
  if (isList(value)) return "list";
  if (isMap(value)) return "map";
  if (isGroup(value)) return "struct";
  if (isMethod(value)) return "function";
  if (isScalar(value)) return value.type;
  if (typeof value === "bigint") return "number";
  return typeof value;
}

function missing(value: TemplateFields | TemplateMap, name: string): string {
  if (isMap(value)) return `map has no entry for key "${name}"`;
  return `can't evaluate field ${name}: the available fields are ${namesOf(value).join(", ")}`;
}

function namesOf({ fields, embeds = [] }: TemplateFields): readonly string[] {
  return Object.entries(fields).flatMap(([name, value]) =>
    embeds.includes(name) && isGroup(value) ? namesOf(value) : [name],
  );
}
