// Docker's JSON can leave an update's order and failure action empty, which the protocol cannot. A marker keeps that
// difference for safe updates, and clients are shown such a setting as empty again.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { insertDefaults } from "@swarmkit/spec";
import { readServiceSpec } from "@swarmkit/spec/docker";
import {
  listOmitted,
  listUnstated,
  type UpdateSetting,
  withUnstated,
} from "@swarmkit/spec/update-rules";
import type { ApiCall } from "../http/route.ts";
import { readSpec } from "./read-spec.ts";
import type { SwarmClient } from "./swarm-client.ts";

export async function readService(
  call: ApiCall,
  stored?: ServiceSpec,
): Promise<{ readonly spec: ServiceSpec; readonly unstated: readonly UpdateSetting[] }> {
  let unstated: readonly UpdateSetting[] = [];
  const read: typeof readServiceSpec = (json, request) => {
    // The merge with the stored spec would fill in the empty settings.
    const alone = readServiceSpec(json, { apiVersion: request.apiVersion });
    if (alone.ok) unstated = listOmitted(alone.value.update, alone.value.rollback);
    return stored === undefined ? alone : readServiceSpec(json, request);
  };
  const spec = await readSpec(call, "ServiceSpec", read, stored);
  return { spec, unstated };
}

export async function markUnstated(
  swarm: SwarmClient,
  spec: ServiceSpec,
  unstated: readonly UpdateSetting[],
): Promise<ServiceSpec> {
  const evident = listOmitted(spec.update, spec.rollback);
  if (unstated.every((it) => evident.includes(it))) return withoutMarker(spec);
  const { clusters } = await swarm.call("ListClusters");
  return withUnstated(spec, unstated, clusters[0]?.spec);
}

/** Some clients send the defaults back with their next update, which must not state them. */
export function fillDefaults(swarm: SwarmClient, spec: ServiceSpec): Promise<ServiceSpec> {
  return markUnstated(swarm, insertDefaults(spec), listUnstated(spec));
}

export function withoutMarker(spec: ServiceSpec): ServiceSpec {
  return withUnstated(spec, [], undefined);
}
