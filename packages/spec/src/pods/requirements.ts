// The scheduler sees a pod as one task, which reserves the sum of its containers and needs a platform that all support.
import type { Resources, TaskSpec } from "@swarmkit/proto/types";
import { isEqual } from "../equal.ts";
import { isPlatform } from "../platform.ts";
import { defaultPlacement } from "../service-defaults.ts";

const nothing: Resources = { nanoCpus: 0, memoryBytes: 0, generic: [] };

export function addRequirements(pod: TaskSpec, member: TaskSpec): TaskSpec {
  return addReservations(narrowPlatforms(pod, member), member, 1);
}

export function subtractReservations(pod: TaskSpec, member: TaskSpec): TaskSpec {
  return addReservations(pod, member, -1);
}

function addReservations(pod: TaskSpec, member: TaskSpec, sign: 1 | -1): TaskSpec {
  const more = member.resources?.reservations;
  if (more === undefined) return pod;
  const { nanoCpus, memoryBytes, generic } = pod.resources?.reservations ?? nothing;
  const reservations: Resources = {
    nanoCpus: Math.max(0, nanoCpus + sign * more.nanoCpus),
    memoryBytes: Math.max(0, memoryBytes + sign * more.memoryBytes),
    generic:
      sign > 0
        ? [...generic, ...more.generic]
        : generic.filter((one) => !more.generic.some((other) => isEqual(one, other))),
  };
  return { ...pod, resources: { ...pod.resources, reservations } };
}

function narrowPlatforms(pod: TaskSpec, member: TaskSpec): TaskSpec {
  const { placement = defaultPlacement } = pod;
  const supported = member.placement?.platforms ?? [];
  const platforms =
    placement.platforms.length === 0
      ? supported
      : placement.platforms.filter((one) => supported.some((other) => isPlatform(other, one)));
  // An empty list would allow every node. Without a common platform, the engine's error names the image.
  return platforms.length === 0 ? pod : { ...pod, placement: { ...placement, platforms } };
}
