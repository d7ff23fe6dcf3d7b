import { DecodeError, getCodec, type PluginSpec } from "@swarmkit/proto";
import type { TemplateFields } from "../template/template-values.ts";
import { group } from "./values.ts";

/** Decodes the spec of a Docker plugin service, which SwarmKit carries as opaque bytes. */
export function readPluginSpec(message: Uint8Array): TemplateFields {
  const { name, remote, privileges, disabled, env } = decode(message);
  const granted = privileges.map((it) =>
    group({ name: it.name, description: it.description, value: it.value }),
  );
  return group({ name, remote, privileges: granted, disabled, env });
}

/** The managers do not validate the payload, and a damaged one must not break the list of services. */
function decode(message: Uint8Array): PluginSpec {
  const codec = getCodec("PluginSpec");
  try {
    return codec.decode(message);
  } catch (error) {
    if (error instanceof DecodeError) return codec.create();
    throw error;
  }
}
