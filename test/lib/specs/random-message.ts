// Generates protobuf messages with arbitrary field values from the descriptor.
import * as fc from "fast-check";
import { getEnum } from "../../../packages/proto/src/enums.ts";
import { defaultMessage, type PlainMessage } from "../../../packages/proto/src/message-defaults.ts";
import {
  type FieldLayout,
  getLayout,
  isOptional,
} from "../../../packages/proto/src/message-layout.ts";

interface MessageOptions {
  /** Nested messages beyond this depth are absent or empty, because the full tree would be huge. */
  readonly depthMax: number;
  /** Also generate integers too large for a JavaScript number. */
  readonly exact?: boolean;
  /** Generate only named enum values. */
  readonly named?: boolean;
}

export function messageArbitrary(
  name: string,
  options: MessageOptions,
  depth = 0,
): fc.Arbitrary<PlainMessage> {
  const { fields } = getLayout(name);
  const oneofs = new Map<string, FieldLayout[]>();
  for (const field of fields) {
    if (field.oneof === undefined) continue;
    oneofs.set(field.oneof, [...(oneofs.get(field.oneof) ?? []), field]);
  }
  const choices = [...oneofs.values()].map((members) => fc.constantFrom(...members));
  const record = fc.record(
    Object.fromEntries(
      fields.map((field) => [field.property, fieldArbitrary(field, options, depth)]),
    ),
  );
  return fc.tuple(record, ...choices).map(([value, ...chosen]) => {
    const message: Record<string, unknown> = { ...(value as PlainMessage) };
    for (const field of fields) {
      if (field.oneof !== undefined && !chosen.includes(field)) message[field.property] = undefined;
    }
    return options.exact ? withDigits(message) : message;
  });
}

/** Represents large integers as messages do: the nearest number, with the exact digits in `$exact`. */
function withDigits(message: Readonly<Record<string, unknown>>): PlainMessage {
  const large = Object.entries(message).filter(([, value]) => typeof value === "bigint");
  if (large.length === 0) return message;
  return {
    ...message,
    ...Object.fromEntries(large.map(([key, value]) => [key, Number(value)])),
    $exact: Object.fromEntries(large.map(([key, value]) => [key, String(value)])),
  };
}

function fieldArbitrary(
  field: FieldLayout,
  options: MessageOptions,
  depth: number,
): fc.Arbitrary<unknown> {
  const one = valueArbitrary(field, options, depth);
  if (field.shape === "repeated") return fc.array(one, { maxLength: 2 });
  // protobufjs drops this key. codec.test.ts covers it separately.
  const key = fc.string({ maxLength: 8 }).filter((text) => text !== "__proto__");
  if (field.shape === "map") return fc.dictionary(key, one, { maxKeys: 2 });
  if (options.exact && /^u?int64$/.test(field.type) && field.form === "plain") {
    const large = fc.bigInt(2n ** 53n, 2n ** 63n - 1n);
    return fc.oneof({ weight: 4, arbitrary: one }, large);
  }
  return isOptional(field) ? fc.option(one, { nil: undefined }) : one;
}

function valueArbitrary(
  field: FieldLayout,
  options: MessageOptions,
  depth: number,
): fc.Arbitrary<unknown> {
  if (field.kind === "message") {
    if (depth >= options.depthMax) return fc.constant(defaultMessage(field.type));
    return messageArbitrary(field.type, options, depth + 1);
  }
  if (field.form === "decimal") return fc.bigInt(0n, 2n ** 64n - 1n).map(String);
  if (field.form === "bits") return fc.integer();
  if (field.kind === "enum") return enumArbitrary(field.type, options);
  return scalarArbitrary(field.type);
}

function enumArbitrary(type: string, { named }: MessageOptions): fc.Arbitrary<unknown> {
  const known = Object.keys(getEnum(type).numbers);
  const unknown = fc
    .integer()
    .filter((number) => getEnum(type).names[number] === undefined)
    .map((number) => `#${number}`);
  // protobufjs treats an unknown proto2 enum number as an unknown field, whereas Go and our codec keep the value.
  if (named || type.startsWith("Raftpb")) return fc.constantFrom(...known);
  return fc.oneof({ weight: 4, arbitrary: fc.constantFrom(...known) }, unknown);
}

function scalarArbitrary(type: string): fc.Arbitrary<unknown> {
  switch (type) {
    case "bool":
      return fc.boolean();
    case "bytes":
      return fc.uint8Array({ maxLength: 8 });
    case "string":
      return fc.string({ unit: "binary", maxLength: 50 });
    case "int32":
      return fc.integer();
    case "uint32":
      return fc.nat(0xffffffff);
    case "int64":
      return fc.maxSafeInteger();
    case "uint64":
      return fc.maxSafeNat();
    case "float":
      return fc.float();
    case "double":
      return fc.double();
    default:
      throw new Error(`there is no arbitrary for ${type}`);
  }
}
