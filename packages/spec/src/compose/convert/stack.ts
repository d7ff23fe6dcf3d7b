// Converts a Compose project to the swarm objects that make up its stack.
import type { ConfigSpec, SecretSpec } from "@swarmkit/proto/types";
import type { LoadedProject } from "../load/project.ts";
import type { Problems } from "../source/problems.ts";
import { convertData } from "./data.ts";
import { convertNetworks } from "./networks.ts";
import { convertService } from "./service.ts";
import type { Stack } from "./types.ts";
import { convertClusterVolumes, listVolumes } from "./volumes.ts";

export function toStack(loaded: LoadedProject, problems: Problems): Stack {
  const { project, folder } = loaded;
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
    return convertService({ key, service, isJob, project, folder, problems }) ?? [];
  });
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
