// Parses the .proto files into a plain model of messages, enums and services, with their TypeScript names. Rejects
// anything that the codecs do not support, so later steps need no validation.
import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { bitMaskFields, decimalStringFields } from "../../packages/proto/src/field-forms.ts";
import { toPropertyName } from "../../packages/proto/src/property-name.ts";
import { checkSchema } from "./proto-checks.ts";

export interface SchemaField {
  /** The name in the .proto file. */
  readonly name: string;
  /** The TypeScript property name. */
  readonly property: string;
  readonly number: number;
  readonly kind: "scalar" | "message" | "enum";
  /** The protobuf scalar type, or the short name of a message or enum. For a map, this is the value type. */
  readonly type: string;
  readonly shape: "singular" | "repeated" | "map";
  /** False for repeated numeric fields that are encoded with one tag per element. */
  readonly isPacked: boolean;
  readonly isNonNullable: boolean;
  readonly isDeprecated: boolean;
  readonly oneof: string | undefined;
  readonly form: "plain" | "decimal" | "bits";
  readonly comment: string | undefined;
}

export interface SchemaMessage {
  readonly name: string;
  readonly fullName: string;
  readonly comment: string | undefined;
  readonly fields: readonly SchemaField[];
}

export interface SchemaEnum {
  readonly name: string;
  readonly fullName: string;
  readonly comment: string | undefined;
  readonly values: ReadonlyMap<string, number>;
}

export interface SchemaMethod {
  readonly name: string;
  readonly path: string;
  readonly request: string;
  readonly response: string;
  readonly isClientStreaming: boolean;
  readonly isServerStreaming: boolean;
  readonly isDeprecated: boolean;
  readonly roles: readonly string[];
  readonly isInsecure: boolean;
  readonly comment: string | undefined;
}

export interface SchemaService {
  readonly name: string;
  readonly fullName: string;
  readonly comment: string | undefined;
  readonly methods: readonly SchemaMethod[];
}

/** The input of the code generators. Each list is sorted by name. */
export interface Schema {
  readonly messages: readonly SchemaMessage[];
  readonly enums: readonly SchemaEnum[];
  readonly services: readonly SchemaService[];
}

// The subset of the protobufjs reflection API that this file uses. `scripts` does not depend on protobufjs, so it
// cannot import the library's types.
interface Reflected {
  readonly name: string;
  readonly fullName: string;
  readonly comment?: string | null;
  readonly options?: { readonly deprecated?: boolean; readonly [option: `(${string})`]: unknown };
  readonly parsedOptions?: readonly Readonly<Record<string, unknown>>[];
  readonly nestedArray?: readonly Reflected[];
  readonly fieldsArray?: readonly ReflectedField[];
  readonly values?: Readonly<Record<string, number>>;
  readonly methodsArray?: readonly ReflectedMethod[];
}

interface ReflectedField extends Reflected {
  readonly id: number;
  readonly type: string;
  readonly keyType?: string;
  readonly repeated: boolean;
  readonly map: boolean;
  readonly required: boolean;
  readonly packed: boolean;
  readonly partOf: Reflected | null;
  readonly resolvedType: Reflected | null;
}

interface ReflectedMethod extends Reflected {
  readonly requestStream?: boolean;
  readonly responseStream?: boolean;
  readonly resolvedRequestType: Reflected;
  readonly resolvedResponseType: Reflected;
}

interface ReflectionRoot extends Reflected {
  resolvePath: (origin: string, target: string) => string;
  loadSync(files: readonly string[], options: object): ReflectionRoot;
  resolveAll(): ReflectionRoot;
}

/** Packages that only define options. No code is generated for them. */
const ANNOTATION_PACKAGES: ReadonlySet<string> = new Set([".swarmkit.options"]);

/** Comments for the well-known types, because the copies bundled with protobufjs have none. */
const WELL_KNOWN_COMMENTS: Readonly<Record<string, string>> = {
  Any: "A message of any type: its encoded bytes and a URL that ends in its full type name.",
  BoolValue: "An optional boolean.",
  Duration: "A signed duration. Both fields have the same sign.",
  Int64Value: "An optional 64-bit integer.",
  Timestamp:
    "A point in time: seconds since the Unix epoch, and nanoseconds from 0 to 999,999,999.",
};

const NON_NULLABLE = "(swarmkit.options.non_nullable)";
const AUTHORIZATION = "(swarmkit.options.authorization)";

/**
 * Reads every .proto file under `packageDir`/proto. If the codecs do not support a definition, throws an Error that
 * names it.
 */
export function readSchema(packageDir: string): Schema {
  const reached = new Map<string, Reflected>();
  const services: SchemaService[] = [];
  for (const item of allItems(loadRoot(packageDir))) {
    if (item.methodsArray !== undefined) services.push(toService(item));
    else if (!item.fullName.startsWith(".google.protobuf.")) reach(item, reached);
  }
  const items = [...reached.values()];
  const schema: Schema = {
    messages: items
      .filter((item) => item.fieldsArray !== undefined)
      .map(toMessage)
      .sort(byName),
    enums: items
      .filter((item) => item.values !== undefined)
      .map(toEnum)
      .sort(byName),
    services: services.sort(byName),
  };
  checkSchema(schema);
  return schema;
}

/** Collects a type and all types that it references, so that unused google.protobuf types are omitted. */
function reach(item: Reflected, reached: Map<string, Reflected>): void {
  if (reached.has(item.fullName)) return;
  reached.set(item.fullName, item);
  for (const field of item.fieldsArray ?? []) {
    if (field.resolvedType !== null) reach(field.resolvedType, reached);
  }
}

function loadRoot(packageDir: string): ReflectionRoot {
  const protoRequire = createRequire(join(packageDir, "package.json"));
  const { Root } = protoRequire("protobufjs") as { Root: new () => ReflectionRoot };
  const protoDir = join(packageDir, "proto");
  const root = new Root();
  root.resolvePath = (_origin, target) => {
    // descriptor.proto is not one of the definitions built into protobufjs.
    if (target === "google/protobuf/descriptor.proto") {
      return protoRequire.resolve("protobufjs/google/protobuf/descriptor.proto");
    }
    return target.startsWith("google/") ? target : join(protoDir, target);
  };
  const files = globSync("**/*.proto", { cwd: protoDir }).sort();
  root.loadSync(files, { keepCase: true, alternateCommentMode: true });
  return root.resolveAll();
}

function* allItems(parent: Reflected): Generator<Reflected> {
  for (const item of parent.nestedArray ?? []) {
    if (ANNOTATION_PACKAGES.has(item.fullName)) continue;
    const isType = item.fieldsArray !== undefined || item.values !== undefined;
    if (isType || item.methodsArray !== undefined) yield item;
    if (!("extend" in item)) yield* allItems(item);
  }
}

function toMessage(item: Reflected): SchemaMessage {
  const name = shortName(item.fullName);
  const fields = [...(item.fieldsArray ?? [])].sort((a, b) => a.id - b.id).map(toField);
  const comment = item.comment ?? WELL_KNOWN_COMMENTS[name];
  return { name, fullName: item.fullName.slice(1), comment, fields };
}

function toField(field: ReflectedField): SchemaField {
  const key = field.fullName.slice(1).replace("docker.swarmkit.v1.", "");
  if (field.required) throw new Error(`${key}: required fields are not supported`);
  if (field.map && field.keyType !== "string") throw new Error(`${key}: map keys must be strings`);
  const resolved = field.resolvedType;
  const kind = resolved === null ? "scalar" : resolved.values === undefined ? "message" : "enum";
  return {
    name: field.name,
    property: toPropertyName(field.name),
    number: field.id,
    kind,
    type: resolved === null ? field.type : shortName(resolved.fullName),
    shape: field.map ? "map" : field.repeated ? "repeated" : "singular",
    isPacked: field.packed,
    isNonNullable: field.options?.[NON_NULLABLE] === true,
    isDeprecated: field.options?.deprecated === true,
    oneof: field.partOf?.name,
    form: key in decimalStringFields ? "decimal" : key in bitMaskFields ? "bits" : "plain",
    comment: field.comment ?? undefined,
  };
}

function toEnum(item: Reflected): SchemaEnum {
  const values = new Map(Object.entries(item.values ?? {}));
  if (![...values.values()].includes(0))
    throw new Error(`${item.fullName}: the enum has no zero value`);
  const comment = item.comment ?? undefined;
  return { name: shortName(item.fullName), fullName: item.fullName.slice(1), comment, values };
}

function toService(item: Reflected): SchemaService {
  const fullName = item.fullName.slice(1);
  const methods = (item.methodsArray ?? []).map((method): SchemaMethod => {
    const authorization = method.parsedOptions?.find((one) => AUTHORIZATION in one)?.[
      AUTHORIZATION
    ];
    if (authorization === undefined) {
      throw new Error(`${fullName}.${method.name}: the authorization option is missing`);
    }
    const { roles = [], insecure = false } = authorization as {
      readonly roles?: readonly string[];
      readonly insecure?: boolean;
    };
    return {
      name: method.name,
      path: `/${fullName}/${method.name}`,
      request: shortName(method.resolvedRequestType.fullName),
      response: shortName(method.resolvedResponseType.fullName),
      isClientStreaming: method.requestStream === true,
      isServerStreaming: method.responseStream === true,
      isDeprecated: method.options?.deprecated === true,
      roles,
      isInsecure: insecure,
      comment: method.comment ?? undefined,
    };
  });
  return { name: shortName(item.fullName), fullName, comment: item.comment ?? undefined, methods };
}

/**
 * `.docker.swarmkit.v1.Mount.BindOptions` becomes `MountBindOptions`. Types in raftpb and csi keep their package
 * prefix.
 */
function shortName(fullName: string): string {
  const name = fullName
    .replace(/^\.(docker\.swarmkit\.v1|google\.protobuf|swarmkit\.extension\.v1)\./, "")
    .replace(/^\.csi\.v1\./, "csi.")
    .replace(/^\./, "");
  return name
    .split(".")
    .map((part) => part.charAt(0).toUpperCase() + part.slice(1))
    .join("");
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}
