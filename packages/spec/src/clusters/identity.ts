// A replica's identity is the hostname and the overlay addresses that all of its tasks have (docs/inside/networks.md).

import type { Mount, Resource, ServiceSpec } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { readLabel, resourceKinds } from "../labels.ts";
import { hasStickyVolumes, listDataMounts } from "../local-data/local-volumes.ts";
import { roleOf } from "../local-data/protection.ts";
import { slotKey } from "../local-data/records.ts";
import { slotOfService, toVolumeMount } from "../local-data/volume-mounts.ts";
import { keepIdentityRow, readSetting } from "../policies/defaults.ts";
import { clusterPolicy, keepIdentityPolicy } from "../policies/member-policies.ts";
import { isPolicySet, type Labeled, readPolicy } from "../policies/policy.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { stackOf } from "../stack/labels.ts";
import {
  cacheByIdentity,
  findCluster,
  findRecord,
  findResources,
  groupByEach,
  keyOf,
  type SwarmState,
} from "../swarm-state.ts";

/** Keyed by service name and slot, because it outlasts its service, as the replica's data does. */
export interface Identity {
  /** Empty if the replica has had only the hostnames that its spec states. */
  readonly hostname: string;
  /** `NETWORK=ADDRESS/BITS`, by the network's name, which outlasts `stack rm`. */
  readonly addresses: readonly string[];
  /** The latest services of this name. The task of a removed one may still be stopping. */
  readonly serviceIds: readonly string[];
  /** Hashes of the names of its volumes and directories, by which a renamed service finds the record. */
  readonly data: readonly string[];
}

export const newIdentity: Identity = { hostname: "", addresses: [], serviceIds: [], data: [] };

export const identityRecords: RecordKind<Identity> = defineRecordKind<Identity>(
  resourceKinds.identity,
  "The hostname and the overlay addresses of each replica",
  newIdentity,
);

/** The length limit of a DNS label. */
const labelCharactersMax = 63;
const engineSocket = /(^|\/)(docker|podman)[\w.-]*\.sock$|^(\/var)?\/run\/?$/;

export function findIdentity(state: SwarmState, spec: ServiceSpec, slot: number): Identity {
  return findRecord(state, identityRecords, findIdentityKey(state, spec, slot)) ?? newIdentity;
}

/** An identity belongs to its data, so a new service that mounts the data of a removed one continues that one's record. */
export function findIdentityKey(state: SwarmState, spec: ServiceSpec, slot: number): string {
  const key = slotKey(spec.annotations.name, slot);
  if (!spec.task.container?.mounts.length) return key;
  const own = findRecord(state, identityRecords, key);
  const isInUse = ({ serviceIds }: Identity): boolean =>
    serviceIds.some((id) => state.get("service", id));
  if (own !== undefined && isInUse(own)) return key;
  const data = hashData(spec, slot);
  // An adoption writes a record before any service has had it.
  if (
    data.length === 0 ||
    own?.serviceIds.length === 0 ||
    data.some((it) => own?.data.includes(it))
  )
    return key;
  const byData = groupByData(findResources(state, identityRecords));
  const keys = data
    .flatMap((it) => byData.get(it) ?? [])
    .filter((it) => !isInUse(identityRecords.read(it)))
    .map((it) => keyOf(identityRecords, it))
    .filter((it) => it.endsWith(`.${slot}`));
  // Several services of a renamed stack may have had the same data.
  return keys.find((it) => it.endsWith(`_${slotKey(toShortName(spec), slot)}`)) ?? keys[0] ?? key;
}

const dataOf = cacheByIdentity((resource: Resource) => identityRecords.read(resource).data);
const groupByData = cacheByIdentity((all: readonly Resource[]) => groupByEach(all, dataOf));

export function hashData(spec: ServiceSpec, slot: number): readonly string[] {
  const user = slotOfService({ id: "", spec }, slot);
  return listOwnData(spec)
    .flatMap(({ source }) => toVolumeMount(source, true, user)?.name ?? [])
    .map((name) => hashId(name).toString(36));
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
  return listOwnData(spec).length > 0;
}

function listOwnData(spec: ServiceSpec): readonly Mount[] {
  return listDataMounts(spec, true).filter((mount) => roleOf(spec, mount) !== "shared");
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
