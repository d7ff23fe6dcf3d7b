import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, GenericRuntimeSpec } from "@swarmkit/proto/types";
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
  const codec = getCodec("PluginSpec");
  const value = codec.encode(codec.create(given));
  return { kind: "plugin", payload: { typeUrl: "types.docker.com/RuntimePlugin", value } };
});
