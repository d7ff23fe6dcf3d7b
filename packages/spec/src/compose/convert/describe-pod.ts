// Converts a running service back to Compose services: one for its main container, and one for each sidecar.
import type { ServiceSpec } from "@swarmkit/proto/types";
import type { MemberRole } from "../../pods/members.ts";
import { type ServicePart, splitService } from "../../pods/service-parts.ts";
import { privilegedPolicy } from "../../policies/container-policies.ts";
import { readPolicy } from "../../policies/policy.ts";
import type { ComposeDependency } from "../model/dependencies.ts";
import type { ComposeHook } from "../model/rare.ts";
import type { ComposeService } from "../model/service.ts";
import { describeService } from "./describe-service.ts";
import { stepKinds } from "./steps.ts";
import type { UsedParts } from "./used-parts.ts";

type Entry = readonly [key: string, service: ComposeService];

export function describePod(mainKey: string, spec: ServiceSpec, used: UsedParts): readonly Entry[] {
  const parts = splitService(spec);
  const containers = parts.filter(({ role }) => role.parent === "");
  return containers.map(({ role, spec: own }, index): Entry => {
    const service = { ...describeService(own, used), ...describeSteps(role.name, parts, used) };
    if (index === 0) return [role.name || mainKey, service];
    const { deploy: { labels = new Map(), resources = {} } = {}, networks: _, ...rest } = service;
    const earlier = containers.slice(0, index).map((part) => part.role);
    const sidecar: ComposeService = {
      ...rest,
      network_mode: `service:${earlier[0]?.name}`,
      depends_on: new Map(earlier.map((other) => [other.name, describeOrder(role, other)])),
      restart: role.completion === "UNEXPECTED" ? "always" : "no",
      volumes_from: role.volumesFrom,
      deploy: { labels, resources },
    };
    return [role.name, sidecar];
  });
}

/** A service that waits for a pod to be healthy also waits for the sidecars that must complete first. */
export function withAwaitedSidecars(
  service: ComposeService,
  pods: readonly (readonly MemberRole[])[],
): ComposeService {
  const awaited = pods
    .filter(([main]) => service.depends_on?.get(main?.name ?? "")?.condition === "service_healthy")
    .flatMap((roles) => roles.filter(({ completion }) => completion === "AWAITED"));
  if (awaited.length === 0 || service.network_mode !== undefined) return service;
  const more = awaited.map((role) => [role.name, describeOrder(role, role)] as const);
  return { ...service, depends_on: new Map([...(service.depends_on ?? []), ...more]) };
}

function describeOrder({ afterHealthy }: MemberRole, other: MemberRole): ComposeDependency {
  const running = afterHealthy.includes(other.name) ? "service_healthy" : "service_started";
  const condition = other.completion === "AWAITED" ? "service_completed_successfully" : running;
  return { condition, required: true };
}

function describeSteps(
  parent: string,
  parts: readonly ServicePart[],
  used: UsedParts,
): ComposeService {
  const entries = stepKinds.flatMap(([key, kind]) => {
    const steps = parts.filter(({ role }) => role.parent === parent && role.kind === kind);
    return steps.length === 0 ? [] : [[key, steps.map((step) => describeStep(step, used))]];
  });
  return Object.fromEntries(entries);
}

function describeStep({ role, spec }: ServicePart, used: UsedParts): ComposeHook {
  const { command, environment, image, user, working_dir } = describeService(spec, used);
  return {
    ...(command && { command }),
    ...(image && { image }),
    ...(user && { user }),
    ...(working_dir && { working_dir }),
    ...(environment && { environment }),
    ...(readPolicy(privilegedPolicy, spec) && { privileged: true }),
    ...(role.kind === "PRE_START" && !role.runsOnce && { per_replica: true }),
  };
}
