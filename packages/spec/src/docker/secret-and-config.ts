import type { Config, ConfigSpec, Secret, SecretSpec } from "@swarmkit/proto/types";
import type { TemplateFields } from "../template/template-values.ts";
import { toAnnotations, toDriver, toMeta } from "./common.ts";
import { bytes, group } from "./values.ts";

const rules = { always: ["ID"], embeds: ["Meta"] } as const;

export function toDockerSecret({ id, meta, spec }: Secret): TemplateFields {
  return group({ ID: id, Meta: toMeta(meta), Spec: toSecretSpec(spec) }, rules);
}

/** Always omits the secret's data. */
export function toSecretSpec(spec: SecretSpec): TemplateFields {
  const fields = {
    Annotations: toAnnotations(spec.annotations),
    Data: bytes(new Uint8Array()),
    Driver: toDriver(spec.driver),
    Templating: toDriver(spec.templating),
  };
  return group(fields, { embeds: ["Annotations"] });
}

export function toDockerConfig({ id, meta, spec }: Config): TemplateFields {
  return group({ ID: id, Meta: toMeta(meta), Spec: toConfigSpec(spec) }, rules);
}

export function toConfigSpec(spec: ConfigSpec): TemplateFields {
  const fields = {
    Annotations: toAnnotations(spec.annotations),
    Data: bytes(spec.data),
    Templating: toDriver(spec.templating),
  };
  return group(fields, { embeds: ["Annotations"] });
}
