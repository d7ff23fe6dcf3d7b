// A kept mount is an anonymous volume, or an image's VOLUME, to which the leader has given a name of its slot. To all
// other code it is an ordinary named volume. Its label tells it from the mounts that the user has named.

import type { Mount, MountVolumeOptions, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { type Labels, mountMarkers, readLabel } from "../labels.ts";
import { listContainers, splitMark } from "../pods/members.ts";
import { normalizeTarget } from "../policies/data-policies.ts";
import { hasDriverSettings, isTemplated } from "./local-volumes.ts";
import { roleOf } from "./protection.ts";

/** Whether the user's spec has the mount, or only the image. */
export type KeptOrigin = "spec" | "image";

/** The labels say which paths are scratch space. */
export type KeepingSpec = Pick<ServiceSpec, "annotations" | "global" | "task">;

const keptName = /^([\w-]+)-anon\.(\d+|node)\.[\w-]*\.[0-9a-f]{8}$/;
const slotSuffix = "-{{.Task.Slot}}";
const slugLengthMax = 60;
const noOptions: MountVolumeOptions = { labels: {}, nocopy: false, subpath: "" };
const markerNames: readonly string[] = Object.values(mountMarkers);

/** Returns undefined for a mount that is not kept. */
export function keptOriginOf({ source, volumeOptions }: Mount): KeptOrigin | undefined {
  // A client that gives the mount another source may leave the label on it.
  const origin =
    source.includes("-anon.") && readLabel(volumeOptions?.labels, mountMarkers.anonymous);
  return origin === "spec" || origin === "image" ? origin : undefined;
}

export function isKeptMount(mount: Mount): boolean {
  return keptOriginOf(mount) !== undefined;
}

/** Returns the source of the anonymous volume whose files the mount's volume gets before its first use. */
export function takenOverBy({ volumeOptions }: Mount): string | undefined {
  return readLabel(volumeOptions?.labels, mountMarkers.takesOver);
}

/** Returns the name that the user has written for the volume of a cluster's member, and otherwise the mount's source. */
export function writtenSourceOf({ source, volumeOptions }: Mount): string {
  const written = readLabel(volumeOptions?.labels, mountMarkers.memberOf);
  return written && source.startsWith(`${written}-`) && source.endsWith(slotSuffix)
    ? written
    : source;
}

/** Stored data depends on this name, so it must never change. */
export function toMemberMount(mount: Mount, shortName: string): Mount {
  const source = `${mount.source}-${shortName}${slotSuffix}`;
  return withMountLabels({ ...mount, source }, { [mountMarkers.memberOf]: mount.source });
}

/** Identifies a path in one of a task's containers, however its mount spells it. */
export function pathKeyOf(target: string): string {
  const start = target.startsWith("@") ? target.indexOf(":") + 1 : 0;
  return target.slice(0, start) + normalizeTarget(target.slice(start));
}

export function toKeptPrefix(serviceName: string): string {
  return `${serviceName}-anon.`;
}

/** Stored data depends on this name, so it must never change. A global service has no slots. */
export function toKeptSource(serviceName: string, target: string, hasSlots: boolean): string {
  const key = pathKeyOf(target);
  const slug = (key.match(/\w+/g) ?? []).join("-").slice(-slugLengthMax);
  const hash = BigInt.asUintN(32, hashId(key)).toString(16).padStart(8, "0");
  return `${toKeptPrefix(serviceName)}${hasSlots ? "{{.Task.Slot}}" : "node"}.${slug}.${hash}`;
}

/** Returns the paths of the kept mounts, as a slot's record stores them. */
export function listKeptPaths({ container }: TaskSpec): readonly string[] {
  const mounts = (container?.mounts ?? []).filter(isKeptMount);
  return mounts.map(({ target }) => encodeURIComponent(pathKeyOf(target)));
}

/** Returns the service that a volume is kept for, or undefined for any other volume. */
export function serviceOfKeptVolume(name: string): string | undefined {
  return keptName.exec(name)?.[1];
}

/** The mount that the engine gives a container for its image's VOLUME. */
export function toAnonymousMount(target: string): Mount {
  return { type: "VOLUME", source: "", target, readonly: false, consistency: "DEFAULT" };
}

export function toKeptMount(mount: Mount, source: string, origin: KeptOrigin): Mount {
  return withMountLabels({ ...mount, source }, { [mountMarkers.anonymous]: origin });
}

/** Whether an anonymous mount of the service or task can stay with its replica. */
export function canKeep(spec: KeepingSpec, mount: Mount): boolean {
  const { readonly: isReadOnly, source, target, type } = mount;
  if (type !== "VOLUME" || source !== "" || isReadOnly) return false;
  if (hasDriverSettings(mount) || isTemplated(target)) return false;
  const [member] = splitMark(target);
  const isLongRunning = listContainers(spec.task).some(({ kind, name }) =>
    member === "" ? kind === "MAIN" : kind === "SIDECAR" && name === member,
  );
  return isLongRunning && roleOf(spec, mount) !== "scratch";
}

/**
 * Names the spec's anonymous volumes that `isChosen` accepts, and adds those of its images at the paths that have no
 * mount. Returns the same task spec if there are none.
 */
export function addKeptMounts(
  spec: KeepingSpec,
  imagePaths: readonly string[],
  isChosen: (mount: Mount) => boolean = () => true,
): TaskSpec {
  const given = spec.task.container?.mounts ?? [];
  const keep = (mount: Mount, origin: KeptOrigin): Mount =>
    toKeptMount(mount, toKeptSource(spec.annotations.name, mount.target, !spec.global), origin);
  const added = [...new Set(imagePaths.map(pathKeyOf))]
    .filter((path) => !given.some(({ target }) => pathKeyOf(target) === path))
    .map(toAnonymousMount)
    .filter((mount) => canKeep(spec, mount))
    .map((mount) => keep(mount, "image"));
  const named = given.map((it) => (canKeep(spec, it) && isChosen(it) ? keep(it, "spec") : it));
  if (added.length === 0 && named.every((it, index) => it === given[index])) return spec.task;
  const all = [...named, ...added];
  const ofImages = all.filter((mount) => keptOriginOf(mount) === "image");
  return withMounts(spec.task, [
    ...all.filter((mount) => !ofImages.includes(mount)),
    ...ofImages.sort((left, right) => (left.target < right.target ? -1 : 1)),
  ]);
}

export function withTakeoverOf(mount: Mount, source: string): Mount {
  return withMountLabels(mount, { [mountMarkers.takesOver]: source });
}

function withMountLabels(mount: Mount, labels: Labels): Mount {
  const options = mount.volumeOptions ?? noOptions;
  return { ...mount, volumeOptions: { ...options, labels: { ...options.labels, ...labels } } };
}

export function withMounts(task: TaskSpec, mounts: readonly Mount[]): TaskSpec {
  return { ...task, container: task.container && { ...task.container, mounts } };
}

/** Whether the leader has added or changed any of the mounts. */
export function hasMarkedMounts({ container }: Pick<TaskSpec, "container">): boolean {
  return container?.mounts.some(isMarked) === true;
}

/** Returns the mounts as the user has written them. */
export function toWrittenMounts(mounts: readonly Mount[]): readonly Mount[] {
  if (!mounts.some(isMarked)) return mounts;
  return mounts
    .filter((mount) => keptOriginOf(mount) !== "image")
    .map((mount) => (isKeptMount(mount) ? { ...toPlainMount(mount), source: "" } : mount))
    .map((mount) =>
      isMarked(mount) ? { ...toPlainMount(mount), source: writtenSourceOf(mount) } : mount,
    );
}

export function toWrittenSpec(spec: ServiceSpec): ServiceSpec {
  if (!hasMarkedMounts(spec.task)) return spec;
  const mounts = toWrittenMounts(spec.task.container?.mounts ?? []);
  return { ...spec, task: withMounts(spec.task, mounts) };
}

/** Removes the markers, which makes a kept mount that of an ordinary named volume. */
export function toPlainMount(mount: Mount): Mount {
  if (mount.volumeOptions === undefined) return mount;
  const { volumeOptions, ...rest } = mount;
  const { driverConfig, labels, nocopy, subpath } = volumeOptions;
  const own = Object.entries(labels).filter(([key]) => !markerNames.includes(key));
  if (own.length === 0 && !nocopy && subpath === "" && driverConfig === undefined) return rest;
  return { ...rest, volumeOptions: { ...volumeOptions, labels: Object.fromEntries(own) } };
}

/** Returns two task specs without the differences that keeping a volume makes, because those replace no task. */
export function ignoreKeptMounts(left: TaskSpec, right: TaskSpec): readonly [TaskSpec, TaskSpec] {
  if (!hasMarkedMounts(left) && !hasMarkedMounts(right)) return [left, right];
  const toPlain = (task: TaskSpec): TaskSpec =>
    withMounts(task, toWrittenMounts(task.container?.mounts ?? []).map(toPlainMount));
  return [toPlain(left), toPlain(right)];
}

function isMarked({ volumeOptions }: Mount): boolean {
  return markerNames.some((name) => readLabel(volumeOptions?.labels, name) !== undefined);
}

/** Begins the last user in the marker of a volume that has given its files away, until a task starts on it again. */
export const copiedPrefix = "copy to ";
