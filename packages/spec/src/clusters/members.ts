// A cluster is the replicas of the services of one stack whose `cluster` labels have the same value. Services outside
// any stack count as one more stack.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { clusterPolicy } from "../policies/member-policies.ts";
import { readPolicy } from "../policies/policy.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity, groupByEach, type SwarmState } from "../swarm-state.ts";

/** Identifies the service's cluster in the swarm, as `STACK/NAME`. Undefined if the service is in none. */
export function clusterOf(spec: ServiceSpec): string | undefined {
  const name = readPolicy(clusterPolicy, spec);
  if (name === "" || spec.replicated === undefined) return undefined;
  const stack = stackOf({ spec });
  return stack === undefined ? name : `${stack}/${name}`;
}

export function isClusterMember(service: Pick<Service, "spec"> | undefined): boolean {
  return service !== undefined && clusterOf(service.spec) !== undefined;
}

const groupByCluster = cacheByIdentity((services: readonly Service[]) =>
  groupByEach(services, ({ spec }) => [clusterOf(spec) ?? []].flat()),
);

/** Returns the services of each cluster, sorted by ID. */
export function listClusters(state: SwarmState): ReadonlyMap<string, readonly Service[]> {
  return groupByCluster(state.find("service", { by: "all" }));
}

/** Returns the stored services of the spec's cluster, sorted by ID. Empty if the spec is in none. */
export function findMemberServices(state: SwarmState, spec: ServiceSpec): readonly Service[] {
  const cluster = clusterOf(spec);
  return cluster === undefined ? [] : (listClusters(state).get(cluster) ?? []);
}
