import type { DeepPartial, GenericRuntimeSpec } from "@swarmkit/proto/types";
import { encodeUtf8 } from "../../template/utf8.ts";
import { convert, group, type Shape } from "./shape.ts";
import { flag, list, text, texts } from "./values.ts";

const pluginFields = group("swarm.RuntimeSpec", {
  name: text,
  remote: text,
  privileges: list(
    group("swarm.RuntimePrivilege", { name: text, description: text, value: texts }),
    "[]*swarm.RuntimePrivilege",
  ),
  disabled: flag,
  env: texts,
});

/** Encodes the spec of a Docker plugin service, which SwarmKit carries as opaque bytes. */
export const pluginSpec: Shape<DeepPartial<GenericRuntimeSpec>> = convert(pluginFields, (given) => {
  const privileges = (given.privileges ?? []).map(({ name, description, value }) => [
    ...writeTexts(1, [name]),
    ...writeTexts(2, [description]),
    ...writeTexts(3, value),
  ]);
  const message = [
    ...writeTexts(1, [given.name]),
    ...writeTexts(2, [given.remote]),
    ...privileges.flatMap((privilege) => writeBytes(3, privilege)),
    ...(given.disabled ? [4 * 8, 1] : []),
    ...writeTexts(5, given.env),
  ];
  const payload = { typeUrl: "types.docker.com/RuntimePlugin", value: Uint8Array.from(message) };
  return { kind: "plugin", payload };
});

function writeTexts(
  field: number,
  values: readonly (string | undefined)[] | undefined,
): readonly number[] {
  return (values ?? []).flatMap((value) =>
    value === undefined ? [] : writeBytes(field, encodeUtf8(value)),
  );
}

function writeBytes(field: number, bytes: Iterable<number>): readonly number[] {
  const content = [...bytes];
  return [field * 8 + 2, ...writeLength(content.length), ...content];
}

/** Encodes a varint: seven bits at a time, least significant first. */
function writeLength(length: number): readonly number[] {
  return length < 0x80 ? [length] : [(length & 0x7f) | 0x80, ...writeLength(length >>> 7)];
}
