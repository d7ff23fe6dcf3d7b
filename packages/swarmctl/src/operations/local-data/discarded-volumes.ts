// Finds the files that an update discards because their anonymous volume belongs to a task, and not to its replica.

import type { Finding, Mount, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { adviseProtection, nameRisk, unmarkAdvice } from "@swarmkit/spec/admission";
import { type Binding, bindingsOf, meantBy, protectsData, roleOf } from "@swarmkit/spec/data-model";
import { protectDataPolicy } from "@swarmkit/spec/data-policies";
import { pathKeyOf, toWrittenMounts } from "@swarmkit/spec/kept-mounts";
import { isLocalVolume, slotOfService, toVolumeMount } from "@swarmkit/spec/local-data";
import { describePath, toWarning } from "@swarmkit/spec/local-data-operations";
import { splitMark } from "@swarmkit/spec/pods";
import { isSameVersion } from "@swarmkit/spec/releases";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { readSwarm } from "../../client/load-state.ts";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { printFindings } from "../print-findings.ts";
import type { Risk } from "../risks.ts";
import { type Sample, sampleImageVolumes, toUnaskedWarning } from "./check-image-volumes.ts";
import { type ImageVolume, isEmptyVolume, keepsVolumes } from "./image-volumes.ts";
import { readLocalData } from "./requests.ts";

/** Each takes a request, so more volumes at one path count as having files. */
const examinedVolumesMax = 20;

/** A change that replaces or removes the tasks of a service. */
export interface Replacement {
  readonly before: ServiceSpec;
  /** Undefined for a removal. */
  readonly after: ServiceSpec | undefined;
}

export interface Discards extends Sample {
  /** The losses that Docker's swarm mode has too. */
  readonly losses: readonly Finding[];
  /** The losses that the user cannot expect: those of a protected service, and at a path that a named volume takes. */
  readonly risks: readonly Risk[];
  /** The other services whose nodes did not answer. */
  readonly doubts: readonly Finding[];
}

/** `canCancel` is whether the user can still act before the tasks are replaced. */
export async function findDiscards(
  context: CommandContext,
  changes: readonly Replacement[],
  { canCancel }: { readonly canCancel: boolean },
): Promise<Discards> {
  const names = changes.map(({ before }) => before.annotations.name);
  const sample = await sampleImageVolumes(context, names, { isThorough: true });
  const found = { losses: [] as Finding[], risks: [] as Risk[], doubts: [] as Finding[] };
  for (const change of changes) {
    const spec = change.after ?? change.before;
    const { name } = spec.annotations;
    const isOwn = (task: Task): boolean => task.serviceAnnotations.name === name;
    const own = sample.volumes.filter(({ task }) => isOwn(task));
    const unasked = sample.unasked.filter(isOwn);
    if (own.length === 0 && unasked.length === 0) continue;
    const wasProtected = await isProtected(context, change.before);
    const isStrict = wasProtected || (await isProtected(context, spec));
    const named = await listEmptyTargets(context, change);
    for (const [target, volumes] of Map.groupBy(own, toTarget)) {
      if (roleOf(spec, { target }) === "scratch" || (await areEmpty(context, volumes))) continue;
      const wasScratch = roleOf(change.before, { target }) === "scratch";
      const isUnmarked = wasScratch && volumes.every(({ task }) => keepsVolumes(task));
      if (isUnmarked && !named.includes(target) && (await stayOnNodes(context, volumes, spec)))
        continue;
      const subject = `the files in ${describeAnonymous(name, target)}`;
      const reason = `this change discards ${subject}`;
      const remedy = wasProtected
        ? adviseProtected(volumes, isUnmarked)
        : adviseProtection(spec, "to keep them, first").remedy;
      const late = adviseLabel("future data");
      if (isStrict || named.includes(target))
        found.risks.push({ reason, remedy, risk: nameDrop(name, target) });
      else
        found.losses.push(toWarning("dropped-volume", subject, reason, canCancel ? remedy : late));
    }
    if (unasked.length === 0) continue;
    const doubt = toUnaskedWarning(name);
    const mayLose = !unasked.every(keepsVolumes);
    const targets = named.length === 0 && isStrict && mayLose ? ["/"] : named;
    if (targets.length === 0 && mayLose) found.doubts.push(doubt);
    found.risks.push(...targets.map((target) => ({ ...doubt, risk: nameDrop(name, target) })));
  }
  return { ...sample, ...found };
}

/** Returns the risks to an image's own volumes, which the leader cannot see: a node cannot keep one, or a named volume hides it. */
export async function findHiddenFiles(
  context: CommandContext,
  change: Replacement,
): Promise<readonly Risk[]> {
  const { after, before } = change;
  const { name } = before.annotations;
  const replacesTasks = after !== undefined && !isSameVersion(before.task, after.task);
  if (replacesTasks && (await hasUnkeptVolumes(context, before)))
    return (await findDiscards(context, [change], { canCancel: true })).risks;
  const declared = (before.task.container?.mounts ?? []).map(({ target }) => pathKeyOf(target));
  const names = listNamedMounts(change)
    .map(({ target }) => pathKeyOf(target))
    .filter((target) => !declared.includes(target))
    .map((target) => nameDrop(name, target));
  if (names.length === 0) return [];
  const { risks } = await findDiscards(context, [change], { canCancel: true });
  return risks.filter(({ risk = "" }) => names.includes(risk));
}

/**
 * Returns the risks of ending the services' tasks for a user who expects their files to stay. Empty volumes count too,
 * because a program such as Redis writes its data as it stops.
 */
export async function findUnkeptVolumes(
  context: CommandContext,
  services: readonly Service[],
): Promise<readonly Risk[]> {
  const sample = await sampleImageVolumes(context, services.map(serviceName), { isThorough: true });
  return services.flatMap(({ id, spec }) => {
    const { name } = spec.annotations;
    if (sample.unasked.some((task) => task.serviceId === id && !keepsVolumes(task)))
      printFindings(context, [toUnaskedWarning(name)]);
    const own = sample.volumes.filter(({ task }) => task.serviceId === id);
    return [...Map.groupBy(own, toTarget)]
      .filter(([target]) => roleOf(spec, { target }) !== "scratch")
      .map(([target, volumes]) => ({
        reason: `this discards the files in ${describeAnonymous(name, target)}`,
        remedy: volumes.every(({ task }) => keepsVolumes(task))
          ? adviseProtected(volumes, false)
          : adviseProtection(spec, "to keep them, first").remedy,
        risk: nameDrop(name, target),
      }));
  });
}

async function hasUnkeptVolumes(context: CommandContext, spec: ServiceSpec): Promise<boolean> {
  if (!(await isProtected(context, spec))) return false;
  return (await sampleImageVolumes(context, [spec.annotations.name])).volumes.length > 0;
}

function nameDrop(service: string, target: string): string {
  return nameRisk("drop", service, splitMark(target)[1]);
}

/** Returns the named volumes at the paths that had no mount or an anonymous one. */
function listNamedMounts({ after, before }: Replacement): readonly Mount[] {
  const taken = (before.task.container?.mounts ?? [])
    .filter(({ source, type }) => type !== "VOLUME" || source !== "")
    .map(({ target }) => pathKeyOf(target));
  return toWrittenMounts(after?.task.container?.mounts ?? []).filter(
    (mount) => isLocalVolume(mount) && !taken.includes(pathKeyOf(mount.target)),
  );
}

/** Returns the paths at which those volumes start empty. One that already has data has been filled on purpose. */
async function listEmptyTargets(
  { client }: CommandContext,
  change: Replacement,
): Promise<readonly string[]> {
  const user = slotOfService({ id: "", spec: change.before }, 1);
  const isEmpty = (state: SwarmState, { source }: Mount): boolean =>
    meantBy(state, toVolumeMount(source, true, user)?.name ?? source).length === 0;
  const mounts = await readSwarm(client, (state) =>
    listNamedMounts(change).filter((it) => isEmpty(state, it)),
  );
  return mounts.map(({ target }) => pathKeyOf(target));
}

export function isProtected({ client }: CommandContext, spec: ServiceSpec): Promise<boolean> {
  return readSwarm(client, (state) => protectsData(state, spec));
}

export function toTarget({ path, sidecar }: ImageVolume): string {
  return sidecar === "" ? path : `@${sidecar}:${path}`;
}

export function describeAnonymous(service: string, target: string): string {
  return `the anonymous volume of ${service} at ${describePath(...splitMark(target))}`;
}

export function adviseLabel(what: string): string {
  return `to keep ${what}, add '${protectDataPolicy.label}: "true"' to the service's deploy.labels`;
}

/** A node keeps a volume as soon as its scratch mark is gone, but by then the task's successor has been placed. */
function stayOnNodes(
  { client }: CommandContext,
  volumes: readonly ImageVolume[],
  spec: ServiceSpec,
): Promise<boolean> {
  const isTie = ({ isFree, place, targets }: Binding): boolean =>
    !isFree &&
    place?.isRequired === true &&
    targets.some((target) => roleOf(spec, { target }) !== "scratch");
  return readLocalData(client, (state) =>
    volumes.every(({ task }) => task.slot === 0 || bindingsOf(state, task).some(isTie)),
  );
}

function adviseProtected(volumes: readonly ImageVolume[], isUnmarked: boolean): string {
  if (isUnmarked) return `to keep them, ${unmarkAdvice}`;
  return volumes.every(({ task }) => keepsVolumes(task))
    ? "to keep them, try again when the node has reported the volume, which takes a moment"
    : "to keep them, first upgrade swarmd on the service's nodes, and run it as root";
}

async function areEmpty(
  context: CommandContext,
  volumes: readonly ImageVolume[],
): Promise<boolean> {
  if (volumes.length > examinedVolumesMax) return false;
  const answers = volumes.map((volume) => isEmptyVolume(context, volume).catch(() => false));
  return (await Promise.all(answers)).every(Boolean);
}
