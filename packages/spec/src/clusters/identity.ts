// A replica's identity is the hostname and the overlay addresses that all of its tasks have (docs/inside/networks.md).

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { readLabel, resourceKinds } from "../labels.ts";
import { hasStickyVolumes, listDataMounts } from "../local-data/local-volumes.ts";
import { roleOf } from "../local-data/protection.ts";
import { slotKey } from "../local-data/records.ts";
import { keepIdentityRow, readSetting } from "../policies/defaults.ts";
import { clusterPolicy, keepIdentityPolicy } from "../policies/member-policies.ts";
import { isPolicySet, type Labeled, readPolicy } from "../policies/policy.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { stackOf } from "../stack/labels.ts";
import { findCluster, findRecord, type SwarmState } from "../swarm-state.ts";

/** Keyed by service name and slot, because it outlasts its service, as the replica's data does. */
export interface Identity {
  /** Empty if the replica has had only the hostnames that its spec states. */
  readonly hostname: string;
  /** `NETWORK=ADDRESS/BITS`, by the network's name, which outlasts `stack rm`. */
  readonly addresses: readonly string[];
  /** The latest services of this name. The task of a removed one may still be stopping. */
  readonly serviceIds: readonly string[];
}

export const newIdentity: Identity = { hostname: "", addresses: [], serviceIds: [] };

export const identityRecords: RecordKind<Identity> = defineRecordKind<Identity>(
  resourceKinds.identity,
  "The hostname and the overlay addresses of each replica",
  newIdentity,
);

/** The length limit of a DNS label. */
const labelCharactersMax = 63;
const engineSocket = /(^|\/)(docker|podman)[\w.-]*\.sock$|^(\/var)?\/run\/?$/;

export function findIdentity(state: SwarmState, spec: ServiceSpec, slot: number): Identity {
  return findRecord(state, identityRecords, slotKey(spec.annotations.name, slot)) ?? newIdentity;
}

export function keepsIdentity(state: SwarmState, spec: ServiceSpec): boolean {
  if (spec.replicated === undefined || spec.task.container === undefined) return false;
  if (statesIdentity(spec)) return readPolicy(keepIdentityPolicy, spec);
  if (isPolicySet(clusterPolicy, spec)) return true;
  if (!hasOwnData(spec) || mountsEngineSocket(spec)) return false;
  const cluster = findCluster(state)?.spec;
  return readSetting(keepIdentityRow, spec, cluster) && hasStickyVolumes(spec, cluster);
}

/** Whether the replicas write data that is not meant to have several writers. */
export function hasOwnData(spec: ServiceSpec): boolean {
  return listDataMounts(spec, true).some((mount) => roleOf(spec, mount) !== "shared");
}

/**
 * Returns the hostname for the slot's tasks, or an empty string if their spec or their engine chooses it. A program may have
 * filed its data under a recorded hostname, and only a node knows an image's VOLUME, so that name stays until the service declines it.
 */
export function findHostname(state: SwarmState, spec: ServiceSpec, slot: number): string {
  if (spec.replicated === undefined || spec.task.container?.hostname !== "") return "";
  const isKept = keepsIdentity(state, spec);
  if (!isKept && (statesIdentity(spec) || mountsEngineSocket(spec))) return "";
  const { hostname } = findIdentity(state, spec, slot);
  if (hostname !== "" || !isKept) return hostname;
  return toMemberName(spec, slot) || toDnsLabel(spec.annotations.name, slot);
}

/**
 * Returns a cluster member's predictable name, or an empty string for another service. The name omits the stack, so that a
 * Compose file can list its members. Other hostnames include it, because stacks can share a network.
 */
export function toMemberName(spec: Pick<ServiceSpec, "annotations">, slot: number): string {
  return isPolicySet(clusterPolicy, spec) ? toDnsLabel(toShortName(spec), slot) : "";
}

/** Returns the service's name without its stack. */
export function toShortName(spec: Pick<ServiceSpec, "annotations">): string {
  const { name } = spec.annotations;
  const prefix = `${stackOf({ spec })}_`;
  return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

function toDnsLabel(name: string, slot: number): string {
  const label = `${name.toLowerCase().replace(/[^a-z\d]/g, "-")}-${slot}`;
  if (label.length <= labelCharactersMax) return label;
  const suffix = `-${BigInt.asUintN(24, hashId(name)).toString(16)}-${slot}`;
  return label.slice(0, labelCharactersMax - suffix.length) + suffix;
}

function statesIdentity({ annotations }: Labeled): boolean {
  return Boolean(readLabel(annotations.labels, keepIdentityPolicy.label));
}

/** Such a program may look its own container up by its hostname, which the engine sets to the container's ID. */
function mountsEngineSocket({ task }: ServiceSpec): boolean {
  const isSocket = ({ source, target, type }: Mount): boolean =>
    type === "BIND" && (engineSocket.test(source) || target.endsWith("/docker.sock"));
  return task.container?.mounts.some(isSocket) === true;
}
