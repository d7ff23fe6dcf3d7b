import type { TemplateFields } from "../template/template-values.ts";
import { decodeUtf8 } from "../template/utf8.ts";
import { group } from "./values.ts";

/** A protobuf field: a varint or a byte string. */
interface Field {
  readonly number: number;
  readonly value: number | Uint8Array;
}

/**
 * Decodes the spec of a Docker plugin service. The message type is Docker's, so SwarmKit carries it as opaque bytes.
 */
export function readPluginSpec(message: Uint8Array): TemplateFields {
  const fields = readFields(message);
  return group({
    name: textsAt(fields, 1).at(-1) ?? "",
    remote: textsAt(fields, 2).at(-1) ?? "",
    privileges: fields.flatMap(({ number, value }) =>
      number === 3 && typeof value !== "number" ? [toPrivilege(readFields(value))] : [],
    ),
    disabled: fields.some(({ number, value }) => number === 4 && value === 1),
    env: textsAt(fields, 5),
  });
}

function toPrivilege(fields: readonly Field[]): TemplateFields {
  return group({
    name: textsAt(fields, 1).at(-1) ?? "",
    description: textsAt(fields, 2).at(-1) ?? "",
    value: textsAt(fields, 3),
  });
}

function textsAt(fields: readonly Field[], wanted: number): readonly string[] {
  return fields.flatMap(({ number, value }) =>
    number === wanted && typeof value !== "number" ? [decodeUtf8(value) ?? ""] : [],
  );
}

/** Reads fields until the end of the message, or until an unexpected wire type. */
function readFields(message: Uint8Array): readonly Field[] {
  const fields: Field[] = [];
  let position = 0;
  const readNumber = (): number => {
    let value = 0;
    for (let shift = 1; position < message.length; shift *= 128) {
      const byte = message[position] ?? 0;
      position += 1;
      value += (byte & 0x7f) * shift;
      if (byte < 0x80) break;
    }
    return value;
  };
  while (position < message.length) {
    const tag = readNumber();
    const [number, type] = [Math.floor(tag / 8), tag % 8];
    if (type !== 0 && type !== 2) break;
    const value = readNumber();
    if (type === 0) fields.push({ number, value });
    else fields.push({ number, value: message.subarray(position, position + value) });
    if (type === 2) position += value;
  }
  return fields;
}
