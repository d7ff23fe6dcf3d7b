// Converts the secrets and configs of a stack.

import type { ConfigSpec, DeepPartial, SecretSpec } from "@swarmkit/proto/types";
import { findBuildSecrets } from "../load/build-secrets.ts";
import type { LoadedProject } from "../load/project.ts";
import type { ComposeData } from "../model/storage.ts";
import { placeOf } from "../shape/origin.ts";
import type { Problems } from "../source/problems.ts";
import { trimName, withStackLabel } from "./names.ts";
import type { DataSource, StackData } from "./types.ts";

export function convertData<Spec extends SecretSpec | ConfigSpec>(
  section: "secrets" | "configs",
  loaded: LoadedProject,
  problems: Problems,
): readonly StackData<Spec>[] {
  const { project } = loaded;
  const local = section === "secrets" ? findBuildSecrets(project) : new Set();
  const deployed = [...project[section]].filter(([key]) => !local.has(key));
  return deployed.map(([key, data]) => {
    const place = placeOf(project[section], key);
    const isExternal = data.external !== undefined && data.external !== false;
    const name = trimName(data.name ?? key);
    const isNamed = isExternal || placeOf(data, "name") !== undefined;
    const source = isExternal
      ? ({ kind: "elsewhere" } as const)
      : findSource(data, loaded, (why, remedy) =>
          problems.refuse(placeOf(data, "environment") ?? place, {
            what: `${section}.${key} cannot be used`,
            why,
            remedy,
            variable: data.environment,
          }),
        );
    const spec = isExternal ? undefined : (toSpec(data, project.name, name) as DeepPartial<Spec>);
    return { key, name, isNamed, spec, source, place };
  });
}

function findSource(
  data: ComposeData,
  { lookupAt }: LoadedProject,
  refuse: (why: string, remedy: string) => void,
): DataSource {
  const { file, environment, content } = data;
  if (file !== undefined) return { kind: "file", path: file };
  if (content !== undefined) return { kind: "text", text: content };
  if (environment === undefined) return { kind: "elsewhere" };
  const text = lookupAt(placeOf(data, "environment"), environment);
  if (text === undefined)
    refuse(`variable ${environment} is not set`, "set it, or use file instead");
  return { kind: "text", text: text ?? "" };
}

function toSpec(
  { labels, driver, driver_opts, template_driver }: ComposeData,
  stack: string,
  name: string,
): DeepPartial<SecretSpec> {
  return {
    annotations: { name, labels: withStackLabel(stack, labels) },
    ...(template_driver === undefined ? {} : { templating: { name: template_driver } }),
    ...(driver === undefined
      ? {}
      : { driver: { name: driver, options: Object.fromEntries(driver_opts ?? []) } }),
  };
}
