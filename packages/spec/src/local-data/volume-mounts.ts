// The named local volumes of a task that have the same name on every node.

import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { cronTasksPolicy } from "../policies/cron-policies.ts";
import { readPolicy } from "../policies/policy.ts";
import { isGlobal } from "../service-mode.ts";
import type { SwarmState } from "../swarm-state.ts";
import { expandTemplate, isTemplate } from "../template/expand-template.ts";
import { fitsOnOneNode } from "./directories.ts";
import { isLocalVolume } from "./local-volumes.ts";
import { protectsPlace, roleOf } from "./protection.ts";

/** A task, or a slot that could have one. */
export type VolumeUser = Pick<Task, "serviceId" | "serviceAnnotations" | "slot" | "spec">;

export interface VolumeMount {
  readonly name: string;
  /** The name in the spec, which may be a template. */
  readonly source: string;
  readonly isWritable: boolean;
  /** Whether each slot has a volume of its own. */
  readonly isPerSlot: boolean;
}

export const slotTemplate: RegExp = /\.Task\.Slot\b/;

/** The names that the engine gives to anonymous volumes. */
export const anonymousVolumeName: RegExp = /^[0-9a-f]{64}$/;

/** A restore loads data into such a volume, which is not a copy of anything until it replaces the real one. */
export const stagingName: RegExp = /\.incoming-[0-9a-f]{8}$/;

/** Omits staging volumes, and the volumes that are named after a task or a node. A volume that is mounted twice is listed once. */
export function listVolumeMounts(user: VolumeUser): readonly VolumeMount[] {
  const mounts = user.spec.container?.mounts ?? [];
  if (mounts.length === 0) return [];
  const byName = new Map<string, VolumeMount>();
  for (const { source, readonly: isReadOnly } of mounts.filter(isLocalVolume)) {
    const mount = toVolumeMount(source, !isReadOnly, user);
    if (mount !== undefined && !byName.get(mount.name)?.isWritable) byName.set(mount.name, mount);
  }
  return [...byName.values()];
}

export function toVolumeMount(
  source: string,
  isWritable: boolean,
  user: Omit<VolumeUser, "spec">,
): VolumeMount | undefined {
  const name = isTemplate(source) ? expandName(source, user) : source;
  if (name === undefined || stagingName.test(name)) return undefined;
  return { name, source, isWritable, isPerSlot: slotTemplate.test(source) };
}

export function slotOfService(
  { id, spec }: Pick<Service, "id" | "spec">,
  slot: number,
): VolumeUser {
  return { serviceId: id, serviceAnnotations: spec.annotations, slot, spec: spec.task };
}

export function runsOnEachNode(spec: ServiceSpec): boolean {
  return isGlobal(spec) || readPolicy(cronTasksPolicy, spec) === "global";
}

/** Whether the tasks that mount the data under one name all run on the node that has it. */
export function staysTogether(
  state: SwarmState,
  spec: ServiceSpec,
  { source }: VolumeMount,
): boolean {
  if (runsOnEachNode(spec) || !fitsOnOneNode(spec)) return false;
  const mounts = spec.task.container?.mounts ?? [];
  const isData = mounts.some((it) => it.source === source && roleOf(spec, it) !== "scratch");
  return isData && protectsPlace(state, spec);
}

/** Whether several tasks of the service mount the volume under one name and, given the state, may do so on several nodes. */
export function isSpread(spec: ServiceSpec, mount: VolumeMount, state?: SwarmState): boolean {
  const { isPerSlot, isWritable } = mount;
  if (isGlobal(spec)) return true;
  if (isWritable && state && staysTogether(state, spec, mount)) return false;
  const count = spec.replicatedJob?.totalCompletions ?? spec.replicated?.replicas ?? 1;
  return !isPerSlot && (count > 1 || readPolicy(cronTasksPolicy, spec) !== 1);
}

/** Whether the service gives each of its nodes separate data under the volume's name. Replicated jobs go where the data is. */
export function isPerNodeWriter(
  spec: ServiceSpec,
  mount: VolumeMount,
  state?: SwarmState,
): boolean {
  if (state && staysTogether(state, spec, mount)) return false;
  const isReplicated = (spec.replicated?.replicas ?? 0) > 1 && !mount.isPerSlot;
  return mount.isWritable && (isReplicated || isGlobal(spec));
}

function expandName(source: string, user: Omit<VolumeUser, "spec">): string | undefined {
  const { serviceId, serviceAnnotations, slot } = user;
  if (/\.Node\b|\.Task\.(ID|Name)\b/.test(source)) return undefined;
  // The node's ID stands in for slot 0.
  if (slot === 0 && slotTemplate.test(source)) return undefined;
  const { name, labels } = serviceAnnotations;
  const Service = { fields: { ID: serviceId, Name: name, Labels: { entries: labels } } };
  const Task = { fields: { Slot: String(slot) } };
  const expanded = expandTemplate(source, { dot: { fields: { Service, Task } } });
  return expanded.ok ? expanded.value : undefined;
}
