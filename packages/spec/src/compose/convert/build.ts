// Converts the `build` section to a `docker build` command.

import { parseImageName } from "../../image-name.ts";
import type { ComposeBuild } from "../model/build.ts";
import type { ComposeProject } from "../model/file.ts";
import type { ComposeService } from "../model/service.ts";
import { placeOf } from "../shape/origin.ts";
import { isAbsolute, joinPath } from "../source/paths.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";
import type { BuildPaths, ServiceInput, StackBuild } from "./types.ts";

/** A service that names an image is built only on request, because it may come from a registry. */
export function isBuilt(
  { build, image = "", pull_policy }: ComposeService,
  buildsAll: boolean,
): boolean {
  return build !== undefined && (buildsAll || image === "" || pull_policy === "build");
}

export function imageOf(project: ComposeProject, key: string): string {
  const { build, image = "" } = project.services.get(key) ?? {};
  return image === "" && build !== undefined ? nameBuild(project, key) : image;
}

/** Compose's name for an image that the file does not name, repaired if Docker would reject it. */
function nameBuild({ name }: ComposeProject, key: string): string {
  const plain = `${name}-${key}`.toLowerCase();
  return parseImageName(plain) === undefined ? (plain.match(/[a-z0-9]+/g) ?? []).join("-") : plain;
}

export function convertBuild(input: ServiceInput, report: ServiceReport): StackBuild | undefined {
  const { key, project, service, buildsAll } = input;
  const { build } = service;
  if (build === undefined || !isBuilt(service, buildsAll)) return undefined;
  const { context = input.folder, dockerfile, dockerfile_inline: inline, platforms = [] } = build;
  if (platforms.length > 1) {
    report.warn("build.platforms", "is only partly applied", restrictions.severalPlatforms.reason);
  }
  const image = imageOf(project, key);
  const isLocal = dockerfile !== undefined && isAbsolute(context);
  const file = inline === undefined ? (isLocal ? joinPath(context, dockerfile) : dockerfile) : "-";
  const contexts = [...(build.additional_contexts ?? [])];
  const needs = contexts.flatMap(([, source]) => /^service:(.+)/.exec(source)?.[1] ?? []);
  const secrets = convertSecrets(build, input, report);
  const words = [
    ...toFlags({
      tag: [image, ...(build.tags ?? [])],
      file,
      "build-context": contexts.map(([name, source]) => `${name}=${toBuildContext(source, input)}`),
      secret: secrets.words,
    }),
    ...toOptionFlags(build),
    "--",
    context,
  ];
  const platform = service.platform ?? (platforms.length === 1 ? platforms[0] : undefined);
  const pushedName = nameBuild(project, key);
  return {
    image,
    pushedName,
    words,
    paths: listPaths(build, input),
    source: JSON.stringify([context, inline ?? file]),
    input: inline ?? "",
    variables: secrets.variables,
    platform,
    needs,
  };
}

function listPaths(build: ComposeBuild, input: ServiceInput): BuildPaths {
  const { context = input.folder, dockerfile = "Dockerfile", secrets = [] } = build;
  const others = [...(build.additional_contexts?.values() ?? [])].map((it) =>
    toBuildContext(it, input).replace(/^oci-layout:\/\//, ""),
  );
  const caches = [...(build.cache_from ?? []), ...(build.cache_to ?? [])];
  const hasFile = build.dockerfile_inline === undefined && isAbsolute(context);
  return {
    contexts: [context, ...others].filter(isAbsolute),
    dockerfile: hasFile ? joinPath(context, dockerfile) : undefined,
    files: [
      ...secrets.flatMap(({ source }) => input.project.secrets.get(source)?.file ?? []),
      ...[...(build.ssh?.values() ?? [])].flatMap((keys) => (keys ? keys.split(",") : [])),
      ...caches.flatMap((it) => /(?:^|,)(?:src|dest)=([^,]+)/.exec(it)?.[1] ?? []),
    ],
  };
}

/** A context is another service, a URL, or a path that is relative to the project. */
function toBuildContext(source: string, { folder, project }: ServiceInput): string {
  const other = /^service:(.+)/.exec(source)?.[1];
  if (other !== undefined) return `docker-image://${imageOf(project, other)}`;
  return /:\/\/|^git@/.test(source) ? source : joinPath(folder, source);
}

function toOptionFlags(build: ComposeBuild): readonly string[] {
  const toPairs = (pairs: ReadonlyMap<string, string | null> = new Map()): readonly string[] =>
    [...pairs].map(([name, value]) => (value === null ? name : `${name}=${value}`));
  const ulimits = [...(build.ulimits ?? [])].map(
    ([name, limit]) =>
      `${name}=${typeof limit === "number" ? limit : `${limit.soft}:${limit.hard}`}`,
  );
  return toFlags({
    "add-host": build.extra_hosts?.map((entry) => entry.replace("=", ":")),
    allow: [
      ...(build.entitlements ?? []),
      ...(build.privileged === true ? ["security.insecure"] : []),
    ],
    "build-arg": toPairs(build.args),
    "cache-from": build.cache_from,
    "cache-to": build.cache_to,
    isolation: build.isolation,
    label: toPairs(build.labels),
    network: build.network,
    "no-cache": build.no_cache ? "true" : undefined,
    "no-cache-filter": build.no_cache_filter,
    provenance: build.provenance,
    pull: build.pull ? "true" : undefined,
    sbom: build.sbom,
    "shm-size": build.shm_size,
    ssh: toPairs(build.ssh).map((pair) => pair.replace(/=$/, "")),
    target: build.target,
    ulimit: ulimits,
  });
}

function toFlags(
  values: Readonly<Record<string, string | readonly string[] | undefined>>,
): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    [value ?? []].flat().map((text) => `--${name}=${text}`),
  );
}

function convertSecrets(
  { secrets = [] }: ComposeBuild,
  { lookupAt, project }: ServiceInput,
  report: ServiceReport,
): { readonly words: readonly string[]; readonly variables: Readonly<Record<string, string>> } {
  const variables: Record<string, string> = {};
  const words = secrets.flatMap(({ source, target = source }) => {
    const id = target.replace(/^\/run\/secrets\//, "");
    const secret = project.secrets.get(source) ?? {};
    if (secret.file !== undefined) return [`id=${id},"src=${secret.file.replaceAll('"', '""')}"`];
    const text =
      secret.environment === undefined
        ? undefined
        : lookupAt(placeOf(secret, "environment"), secret.environment);
    if (secret.environment !== undefined && text !== undefined) {
      variables[secret.environment] = text;
      return [`id=${id},env=${secret.environment}`];
    }
    report.refuse("build.secrets", [
      `secret ${source} has no data on this machine`,
      "define it with file, or with a variable that is set",
    ]);
    return [];
  });
  return { words, variables };
}
