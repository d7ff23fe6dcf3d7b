import type {
  ConfigReference,
  DeepPartial,
  FileTarget,
  SecretReference,
} from "@swarmkit/proto/types";
import { message, named } from "./message.ts";
import { convert, refuse, type Shape, since } from "./shape.ts";
import { fileMode, text } from "./values.ts";

function fileOf(goType: string): Shape<DeepPartial<FileTarget>> {
  return message(goType, {
    name: text,
    uid: named("UID", text),
    gid: named("GID", text),
    mode: fileMode,
  });
}

export const secretReference: Shape<DeepPartial<SecretReference>> = message(
  "swarm.SecretReference",
  {
    file: fileOf("swarm.SecretReferenceFileTarget"),
    secretId: named("SecretID", text),
    secretName: text,
  },
);

const configFields = message<DeepPartial<ConfigReference>>("swarm.ConfigReference", {
  file: fileOf("swarm.ConfigReferenceFileTarget"),
  // Marks the config that holds a credential spec.
  runtime: since(40, message("swarm.ConfigReferenceRuntimeTarget", {})),
  configId: named("ConfigID", text),
  configName: text,
});

export const configReference: Shape<DeepPartial<ConfigReference>> = convert(
  configFields,
  (reference, place) => {
    const { file, runtime } = reference;
    if (file === undefined && runtime === undefined) {
      refuse(place, "invalid Config: either File or Runtime should be set");
    } else if (file !== undefined && runtime !== undefined) {
      refuse(place, "invalid Config: cannot specify both File and Runtime");
    }
    return reference;
  },
);
