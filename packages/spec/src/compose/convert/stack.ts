// Converts a Compose project to the swarm objects that make up its stack.

import type { ConfigSpec, SecretSpec } from "@swarmkit/proto/types";
import type { LoadedProject } from "../load/project.ts";
import type { ComposeProject } from "../model/file.ts";
import { findExtensionName } from "../shape/extensions.ts";
import { placeOf } from "../shape/origin.ts";
import type { Problems } from "../source/problems.ts";
import { convertData } from "./data.ts";
import { convertNetworks } from "./networks.ts";
import { foldPods } from "./pods.ts";
import { convertService } from "./service.ts";
import type { Stack, StackService } from "./types.ts";
import { convertClusterVolumes, listVolumes } from "./volumes.ts";

export function toStack(
  loaded: LoadedProject,
  problems: Problems,
  { buildsAll = false }: { readonly buildsAll?: boolean } = {},
): Stack {
  const { project, folder, lookupAt } = loaded;
  const { name } = project;
  const jobs = new Set(
    [...project.services.values()].flatMap(({ depends_on }) =>
      [...(depends_on ?? [])].flatMap(([other, { condition }]) =>
        condition === "service_completed_successfully" ? [other] : [],
      ),
    ),
  );
  const services = [...project.services].flatMap(([key, service]) => {
    const isJob = jobs.has(key);
    return (
      convertService({ key, service, isJob, project, folder, buildsAll, lookupAt, problems }) ?? []
    );
  });
  checkSharedImages(services, problems);
  warnOfUnusedHook(project, problems);
  const stack: Stack = {
    name,
    services: foldPods(services, project, problems),
    networks: convertNetworks(project, problems),
    secrets: convertData<SecretSpec>("secrets", loaded, problems),
    configs: convertData<ConfigSpec>("configs", loaded, problems),
    volumes: convertClusterVolumes(project, problems),
    declaredVolumes: listVolumes(project),
  };
  checkDistinctNames("services", services, (key) => key, problems);
  for (const section of ["networks", "secrets", "configs"] as const)
    checkDistinctNames(section, stack[section], (key) => project[section].get(key)?.name, problems);
  return stack;
}

/** `a.b` and `a-b` get the same name in the swarm, which would merge two objects that the file keeps apart. */
function checkDistinctNames(
  section: string,
  objects: readonly Pick<StackService, "key" | "name" | "place">[],
  writtenNameOf: (key: string) => string | undefined,
  problems: Problems,
): void {
  const keys = new Map<string, string>();
  for (const { key, name, place } of objects) {
    const first = keys.get(name) ?? key;
    keys.set(name, first);
    if (writtenNameOf(first) === writtenNameOf(key)) continue;
    problems.refuse(place, {
      what: `${section}.${key} cannot be used`,
      why: `its name in the swarm, ${name}, is also that of ${section}.${first}`,
      remedy:
        section === "services"
          ? "rename one of them, and keep its old name as a network alias"
          : "give one of them another name with the key 'name'",
    });
  }
}

/** An image is built once, so the services that share it must agree on how. */
function checkSharedImages(services: readonly StackService[], problems: Problems): void {
  const describe = ({ build }: StackService): string =>
    JSON.stringify([build?.words, build?.input, build?.platform]);
  for (const service of services.filter(({ build }) => build !== undefined)) {
    const first = services.find(({ build }) => build?.image === service.build?.image) ?? service;
    if (describe(first) === describe(service)) continue;
    problems.refuse(service.keyPlaces.get("build"), {
      what: `services.${service.key}.build cannot be used`,
      why: `services.${first.key} builds image ${first.build?.image} differently`,
      remedy: "give the two services different images",
    });
  }
}

/** At the top level, the key can only hold a YAML anchor for the services. */
function warnOfUnusedHook(project: ComposeProject, problems: Problems): void {
  const key = Object.keys(project).find((one) => findExtensionName(one) === "x-pre_deploy");
  if (key === undefined || [...project.services.values()].some((one) => one["x-pre_deploy"]))
    return;
  problems.warn(placeOf(project, key), {
    what: `${key} is ignored`,
    why: "a pre-deploy hook belongs to a service, and no service has one",
    remedy: "move it directly under the service, as x-pre_deploy",
  });
}
