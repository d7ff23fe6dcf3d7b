// Checks the constraints that the codecs place on the .proto files. Each check throws an Error that names the offending
// definition.
import { bitMaskFields, decimalStringFields } from "../../packages/proto/src/field-forms.ts";
import type { Schema, SchemaMessage } from "./proto-schema.ts";

/** The scalar types that the codecs support. The protocol uses no others. */
const SCALARS: ReadonlySet<string> = new Set(
  "bool bytes double float int32 int64 string uint32 uint64".split(" "),
);

/** Rejects a schema that the codecs cannot handle or that lacks documentation. */
export function checkSchema(schema: Schema): void {
  checkNames(schema);
  checkMethodNames(schema);
  checkForms(schema);
  checkScalars(schema);
  checkComments(schema);
  const messages = new Map(schema.messages.map((message) => [message.name, message]));
  const finished = new Set<string>();
  for (const message of schema.messages) checkDepth(message, messages, finished, []);
}

/** Flattened type names must be unique. */
function checkNames(schema: Schema): void {
  const seen = new Set<string>();
  for (const { name, fullName } of [...schema.messages, ...schema.enums]) {
    if (seen.has(name))
      throw new Error(`${fullName}: the name ${name} is already used by another type`);
    seen.add(name);
  }
}

/** Servers and clients identify an RPC by its name alone. */
function checkMethodNames({ services }: Schema): void {
  const seen = new Set<string>();
  for (const { name, path } of services.flatMap(({ methods }) => methods)) {
    if (seen.has(name)) throw new Error(`${path}: another service has an RPC named ${name}`);
    seen.add(name);
  }
}

/** Every entry in field-forms.ts must refer to a field of the matching type. */
function checkForms(schema: Schema): void {
  const fields = new Map(
    schema.messages.flatMap((message) =>
      message.fields.map((field) => [
        `${message.fullName}.${field.name}`.replace("docker.swarmkit.v1.", ""),
        field,
      ]),
    ),
  );
  for (const key of Object.keys(decimalStringFields)) {
    if (fields.get(key)?.type !== "uint64")
      throw new Error(`field-forms.ts: ${key} is not a uint64`);
  }
  for (const key of Object.keys(bitMaskFields)) {
    if (fields.get(key)?.kind !== "enum") throw new Error(`field-forms.ts: ${key} is not an enum`);
  }
}

function checkScalars(schema: Schema): void {
  for (const message of schema.messages) {
    for (const field of message.fields) {
      if (field.kind !== "scalar" || SCALARS.has(field.type)) continue;
      throw new Error(`${message.fullName}.${field.name}: ${field.type} is not supported`);
    }
  }
}

/** Comments are required because the .proto files are the protocol's documentation. */
function checkComments(schema: Schema): void {
  const methods = schema.services.flatMap((service) =>
    service.methods.map((method) => ({ fullName: method.path, comment: method.comment })),
  );
  for (const one of [...schema.messages, ...schema.enums, ...schema.services, ...methods]) {
    if (one.comment === undefined) throw new Error(`${one.fullName}: a comment is missing`);
  }
}

/**
 * Messages must not be recursive. This bounds the decoder's recursion depth and ensures that every non-nullable message
 * has a finite default value.
 */
function checkDepth(
  message: SchemaMessage,
  messages: ReadonlyMap<string, SchemaMessage>,
  finished: Set<string>,
  path: readonly string[],
): void {
  if (finished.has(message.name)) return;
  if (path.includes(message.name)) throw new Error(`${message.fullName} contains itself`);
  for (const field of message.fields) {
    const inner = messages.get(field.type);
    if (inner !== undefined) checkDepth(inner, messages, finished, [...path, message.name]);
  }
  finished.add(message.name);
}
