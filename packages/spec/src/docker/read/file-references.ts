import type {
  ConfigReference,
  DeepPartial,
  FileTarget,
  SecretReference,
} from "@swarmkit/proto/types";
import { convert, group, refuse, type Shape, since } from "./shape.ts";
import { fileMode, text } from "./values.ts";

function fileOf(goType: string): Shape<DeepPartial<FileTarget>> {
  const fields = group(goType, { Name: text, UID: text, GID: text, Mode: fileMode });
  return convert(fields, ({ Name, UID, GID, Mode }) => ({
    name: Name,
    uid: UID,
    gid: GID,
    mode: Mode,
  }));
}

const secretFields = group("swarm.SecretReference", {
  File: fileOf("swarm.SecretReferenceFileTarget"),
  SecretID: text,
  SecretName: text,
});

export const secretReference: Shape<DeepPartial<SecretReference>> = convert(
  secretFields,
  ({ File, SecretID, SecretName }) => ({ file: File, secretId: SecretID, secretName: SecretName }),
);

const configFields = group("swarm.ConfigReference", {
  File: fileOf("swarm.ConfigReferenceFileTarget"),
  // Marks the config that holds a credential spec.
  Runtime: since(40, group("swarm.ConfigReferenceRuntimeTarget", {})),
  ConfigID: text,
  ConfigName: text,
});

export const configReference: Shape<DeepPartial<ConfigReference>> = convert(
  configFields,
  ({ File, Runtime, ConfigID, ConfigName }, place) => {
    if (File === undefined && Runtime === undefined) {
      refuse(place, "invalid Config: either File or Runtime should be set");
    } else if (File !== undefined && Runtime !== undefined) {
      refuse(place, "invalid Config: cannot specify both File and Runtime");
    }
    return { file: File, runtime: Runtime && {}, configId: ConfigID, configName: ConfigName };
  },
);
