// An adopted service keeps its anonymous volumes, as under Compose. It mounts them by the names that the engine has given
// them, so they are placed, moved and backed up like any other volume.

import { posix } from "node:path";
import type { ResourceFilter } from "@swarmkit/proto/records";
import type { Problems, Stack, StackService } from "@swarmkit/spec/compose";
import { protectDataPolicy } from "@swarmkit/spec/data-policies";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import {
  type AdoptedVolume,
  containerName,
  listAdoptedVolumes,
  listWrittenData,
} from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { claimRecords } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { findResources } from "@swarmkit/spec/swarm-state";
import { ofStack } from "../present.ts";
import type { StackSnapshot } from "../snapshot.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";
import type { ForeignContainer } from "./survey-nodes.ts";

export function volumeClaimFilter(stack: string): ResourceFilter {
  const labels = claimRecords.toLabels({ kind: "volume", stack });
  return { namePrefixes: [claimRecords.namePrefix], labels };
}

/** `stack` is unfolded, and `snapshot` has the records of `volumeClaimFilter`. */
export function keepAdoptedVolumes(
  snapshot: StackSnapshot,
  stack: Stack,
  adoption: Adoption | undefined,
  problems: Problems,
): Stack {
  const { idle, mounted } = listAdopted(snapshot);
  // The first volume for a path wins.
  const volumes = [...mounted, ...(adoption ? listAnonymous(adoption, stack) : []), ...idle];
  const services = stack.services.map((service) => {
    const own = (adoption?.containers ?? []).filter((it) => serviceKeyOf(it) === service.key);
    return volumes
      .filter((it) => it.service === service.name)
      .reduce((result, volume) => withVolume(result, volume, own, stack.name, problems), service);
  });
  for (const { name, path, service } of volumes) {
    const isNamed = stack.declaredVolumes.some((it) => it.name === name);
    if (isNamed || services.some((it) => it.name === service)) continue;
    problems.warn(undefined, {
      what: `the data of ${service} at ${path} is no longer used`,
      why: "it is in an anonymous volume, and that service is not in the files",
      remedy: `if you have renamed the service, ${adviseName({ name, path, service })}; otherwise, delete it with 'swarmctl volume rm ${name}'`,
    });
  }
  return { ...stack, services };
}

function listAnonymous({ containers }: Adoption, { services }: Stack): readonly AdoptedVolume[] {
  return containers.flatMap((container) => {
    const service = services.find(({ key }) => key === serviceKeyOf(container))?.name;
    return [...listWrittenData(container)].flatMap(([path, name]) =>
      service !== undefined && anonymousVolumeName.test(name) ? { name, path, service } : [],
    );
  });
}

/** The ownership records outlive `stack rm`, but an older leader does not write them. */
function listAdopted({
  present,
  records,
  stack,
}: StackSnapshot): Record<"idle" | "mounted", readonly AdoptedVolume[]> {
  const mounted = ofStack(present.services, stack).flatMap(({ spec }) => listAdoptedVolumes(spec));
  const idle = findResources(records, claimRecords)
    .map(claimRecords.read)
    .filter((claim) => claim.kind === "volume" && claim.stack === stack && claim.path)
    .filter((claim) => !mounted.some(({ name }) => name === claim.name));
  return { mounted, idle };
}

/** Any other mount at the path takes precedence. */
function withVolume(
  service: StackService,
  { name, path }: AdoptedVolume,
  containers: readonly ForeignContainer[],
  stack: string,
  problems: Problems,
): StackService {
  const { key, place, spec } = service;
  const old = spec.task?.container?.mounts ?? [];
  const written = old.find(
    ({ target = "" }) => posix.resolve("/", target) === posix.resolve("/", path),
  );
  if (written !== undefined && (written.type !== "VOLUME" || written.source)) return service;
  const scaleUp = `mount a volume with 'name: ${stack}_${key}-{{.Task.Slot}}' there, and add '${protectDataPolicy.label}: "true"' to its deploy.labels: the first replica gets the files, and each other one starts with an empty volume`;
  const owners = containers.filter((it) =>
    anonymousVolumeName.test(listWrittenData(it).get(path) ?? ""),
  );
  // Whatever the files say, the other checks refuse to leave a container's volume behind.
  if (new Set(owners.map((it) => listWrittenData(it).get(path))).size > 1) {
    const copies = owners
      .map(containerName)
      .sort()
      .map((it) => `'${formatShellLine(["docker", "cp", "-a", `${it}:${path}`, it])}'`);
    problems.refuse(place, {
      what: `cannot adopt several containers of services.${key}`,
      why: `each has its own anonymous volume at ${path}, and the stack can take over only one`,
      remedy: `on their host, stop them, and save their files with ${copies.join(" and ")}; set deploy.replicas: 1, run 'docker compose up -d', which removes all but one, and adopt again; to scale up afterwards, ${scaleUp}`,
    });
  } else if (spec.global !== undefined || (spec.replicated?.replicas ?? 1) > 1)
    problems.refuse(place, {
      what: `services.${key} cannot have several replicas`,
      why: `they would share the anonymous volume at ${path}, which it has from Compose`,
      remedy: `first deploy one replica; then ${scaleUp}`,
    });
  const mount = {
    target: path,
    ...written,
    type: "VOLUME",
    source: name,
    volumeOptions: { labels: { [stackLabel]: stack } },
  } as const;
  const mounts = [...old.filter((it) => it !== written), mount];
  return {
    ...service,
    spec: { ...spec, task: { ...spec.task, container: { ...spec.task?.container, mounts } } },
  };
}

/** Each volume gets its own key, because one file may have to declare several. */
export function adviseName({ name, path, service }: AdoptedVolume): string {
  const key = `${service}${path}`.replace(/\W+/g, "-");
  return `mount '${key}:${path}' and declare 'volumes: {${key}: {external: true, name: ${name}}}'`;
}
