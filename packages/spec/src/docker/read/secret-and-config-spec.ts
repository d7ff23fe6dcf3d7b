import type { ConfigSpec, SecretSpec } from "@swarmkit/proto/types";
import { toConfigSpec, toSecretSpec } from "../secret-and-config.ts";
import { annotationFields, driver, toAnnotations } from "./common.ts";
import { type SpecReader, specReader } from "./read-spec.ts";
import { convert, group, type Place, refuse } from "./shape.ts";
import { bytes } from "./values.ts";

const templatingSince = 37;

/** Unlike other fields, templating is rejected rather than ignored on older API versions. */
function checkTemplating(kind: string, templating: unknown, place: Place): void {
  if (templating === undefined || place.apiVersion >= templatingSince) return;
  const version = `1.${place.apiVersion}`;
  refuse(place, `${kind} templating is not supported on the specified API version: ${version}`);
}

const secretFields = { ...annotationFields, Data: bytes, Driver: driver, Templating: driver };

/** Reads the body of `secrets/create` and `secrets/ID/update`. If the data is omitted, the stored data is kept. */
export const readSecretSpec: SpecReader<SecretSpec> = specReader({
  shape: convert(group("swarm.SecretSpec", secretFields), (given, place) => {
    checkTemplating("secret", given.Templating, place);
    return {
      annotations: toAnnotations(given),
      data: given.Data,
      driver: given.Driver,
      templating: given.Templating,
    };
  }),
  write: toSecretSpec,
});

const configFields = { ...annotationFields, Data: bytes, Templating: driver };

/** Reads the body of `configs/create` and `configs/ID/update`. */
export const readConfigSpec: SpecReader<ConfigSpec> = specReader({
  shape: convert(group("swarm.ConfigSpec", configFields), (given, place) => {
    checkTemplating("config", given.Templating, place);
    return {
      annotations: toAnnotations(given),
      data: given.Data,
      templating: given.Templating,
    };
  }),
  write: toConfigSpec,
});
