// Converts a Compose project to the swarm objects that make up its stack.
import type { ConfigSpec, SecretSpec } from "@swarmkit/proto/types";
import type { LoadedProject } from "../load/project.ts";
import type { Problems } from "../source/problems.ts";
import { convertData } from "./data.ts";
import { convertNetworks } from "./networks.ts";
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
  return {
    name,
    services,
    networks: convertNetworks(project, problems),
    secrets: convertData<SecretSpec>("secrets", loaded, problems),
    configs: convertData<ConfigSpec>("configs", loaded, problems),
    volumes: convertClusterVolumes(project, problems),
    declaredVolumes: listVolumes(project),
  };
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
