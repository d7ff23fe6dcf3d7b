// Fills in defaults the way Docker Compose does.
import type { ComposeBuild } from "../model/build.ts";
import type { ComposeDependency } from "../model/dependencies.ts";
import type { ComposeFile, ComposeProject } from "../model/file.ts";
import type { Attachments, ComposeNetwork } from "../model/networks.ts";
import type { ComposeService } from "../model/service.ts";
import { keepOrigin, placeOf, withOrigin } from "../shape/origin.ts";

export function normalizeProject(model: ComposeFile & { readonly name: string }): ComposeProject {
  const { name, version, include, ...rest } = model;
  const written = model.services ?? new Map<string, ComposeService>();
  const services = mapValues(written, (it) => normalizeService(withServiceMode(it, written)));
  const usesDefault = [...services.values()].some(
    ({ networks }) => networks?.has("default") === true,
  );
  const networks = new Map(model.networks ?? []);
  if (usesDefault && !networks.has("default")) networks.set("default", {});
  const toNamed = <T extends Named>(
    named: ReadonlyMap<string, T> = new Map(),
  ): ReadonlyMap<string, T> => mapValues(named, (value, key) => withName(value, key, name));
  return {
    name,
    ...rest,
    services,
    networks: toNamed(
      keepOrigin(model.networks ?? {}, networks) as ReadonlyMap<string, ComposeNetwork>,
    ),
    volumes: toNamed(model.volumes),
    secrets: toNamed(model.secrets),
    configs: toNamed(model.configs),
  };
}

function mapValues<T extends object>(
  values: ReadonlyMap<string, T>,
  change: (value: T, key: string) => T,
): ReadonlyMap<string, T> {
  const changed = [...values].map(
    ([key, value]) => [key, keepOrigin(value, change(value, key))] as const,
  );
  return keepOrigin(values, new Map(changed));
}

interface Named {
  readonly name?: string;
  readonly external?: unknown;
}

function withName<T extends Named>(value: T, key: string, project: string): T {
  if (value.name !== undefined) return value;
  const isExternal = value.external !== undefined && value.external !== false;
  return { name: isExternal ? key : `${project}_${key}`, ...value };
}

/** `container:NAME` means `service:KEY` if that service of the project has the `container_name`. */
function withServiceMode(
  service: ComposeService,
  services: ReadonlyMap<string, ComposeService>,
): ComposeService {
  const [, name] = /^container:(.+)$/.exec(service.network_mode ?? "") ?? [];
  if (name === undefined) return service;
  const [key] = [...services].find(([, it]) => it.container_name === name) ?? [];
  if (key === undefined) return service;
  return keepOrigin(service, { ...service, network_mode: `service:${key}` });
}

function normalizeService(service: ComposeService): ComposeService {
  const { build, network_mode, provider } = service;
  const dependencies = findDependencies(service);
  const takesNetworks = network_mode === undefined && provider === undefined;
  return {
    ...service,
    ...(build === undefined ? {} : { build: normalizeBuild(build) }),
    ...(dependencies.size === 0 ? {} : { depends_on: dependencies }),
    ...(takesNetworks ? { networks: findNetworks(service) } : {}),
  };
}

function normalizeBuild(build: ComposeBuild): ComposeBuild {
  const { dockerfile, dockerfile_inline, args } = build;
  const isSilent = dockerfile === undefined && dockerfile_inline === undefined;
  const known = [...(args ?? [])].filter(([, value]) => value !== null);
  return {
    ...build,
    ...(isSilent ? { dockerfile: "Dockerfile" } : {}),
    ...(args === undefined ? {} : { args: new Map(known) }),
  };
}

/** A service that lists no networks is attached to the project's default network. */
function findNetworks({ networks }: ComposeService): Attachments {
  return networks === undefined || networks.size === 0 ? new Map([["default", null]]) : networks;
}

/** Returns the `depends_on` entries plus the dependencies implied by keys such as `links` and `volumes_from`. */
function findDependencies(service: ComposeService): ReadonlyMap<string, ComposeDependency> {
  const { depends_on, links = [], volumes_from = [] } = service;
  const found = new Map(depends_on);
  const started = { condition: "service_started", required: true } as const;
  const add = (name: string, restart: boolean): void => {
    if (!found.has(name)) found.set(name, restart ? { ...started, restart } : started);
  };
  for (const link of links) add(link.split(":")[0] ?? "", true);
  for (const key of ["network_mode", "ipc", "pid", "uts", "cgroup"] as const) {
    const [, name] = /^service:(.+)$/.exec(service[key] ?? "") ?? [];
    if (name !== undefined) add(name, true);
  }
  for (const source of volumes_from) {
    if (!source.startsWith("container:")) add(source.split(":")[0] ?? "", false);
  }
  const places = new Map(
    [...found.keys()].flatMap((name) => {
      const place = placeOf(depends_on, name) ?? placeOf(service, "links");
      return place === undefined ? [] : [[name, place] as const];
    }),
  );
  return withOrigin(found, { places });
}
