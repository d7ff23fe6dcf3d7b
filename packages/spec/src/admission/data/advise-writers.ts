// The ways to add a writer without corrupting data.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { isClusterMember } from "../../clusters/members.ts";
import { mountRolesPolicy } from "../../policies/data-policies.ts";
import { clusterPolicy } from "../../policies/member-policies.ts";
import { readPolicy } from "../../policies/policy.ts";
import { describeSource, targetOf } from "./mounted-data.ts";

export function adviseSharing(mount: Mount): string {
  return `if the program is made for that, set the label ${mountRolesPolicy.label}=${targetOf(mount)}=shared`;
}

/** The members of a cluster share no data, although their program is made for several replicas. Undefined for other services. */
export function adviseMembers(spec: ServiceSpec, mount: Mount): string | undefined {
  if (!isClusterMember({ spec })) return undefined;
  const label = `${clusterPolicy.label}=${readPolicy(clusterPolicy, spec)}`;
  return `keep one replica on ${describeSource(mount)}, and add the other members as a second service with the label ${label}, any backup labels, and a new named volume at ${targetOf(mount)}, of which each gets its own`;
}
