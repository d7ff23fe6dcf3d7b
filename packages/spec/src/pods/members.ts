// Converts between the members of a pod and the single task spec that stores them.
//
// A member's variables, mounts, secrets, configs and registry credentials are stored in the task's own fields, marked
// with `@NAME:`. Every component that protects, masks or delivers these covers all members without knowing about pods.
// The remaining settings are stored in a label.
import { DecodeError, getCodec } from "@swarmkit/proto";
import type {
  ContainerSpec,
  FileTarget,
  PodMember,
  Resources,
  TaskSpec,
} from "@swarmkit/proto/types";
import { decodeBase64, encodeBase64 } from "../base64.ts";
import { isEqual } from "../equal.ts";
import { readLabel, serviceMarkers } from "../labels.ts";
import { isPlatform } from "../platform.ts";
import { defaultPlacement } from "../service-defaults.ts";

const nothing: Resources = { nanoCpus: 0, memoryBytes: 0, generic: [] };

export type MemberRole = Omit<PodMember, "spec">;

export interface Member extends MemberRole {
  readonly spec: TaskSpec;
}

export const mainRole: MemberRole = {
  name: "",
  kind: "MAIN",
  parent: "",
  runsOnce: false,
  completion: "UNEXPECTED",
  afterHealthy: [],
  volumesFrom: [],
  isSkipped: false,
};

const blankSpec: TaskSpec = { networks: [], forceUpdate: 0, resourceReferences: [] };
const noItems = { env: [], mounts: [], secrets: [], configs: [], pullOptions: undefined } as const;

export function isPod({ container }: Pick<TaskSpec, "container">): boolean {
  return readLabel(container?.labels, serviceMarkers.pod) !== undefined;
}

/** Returns the members as the label has them. Empty if the label is missing or corrupt. */
export function readPodLabel(container: ContainerSpec | undefined): readonly PodMember[] {
  const text = readLabel(container?.labels, serviceMarkers.pod);
  if (text === undefined) return [];
  try {
    return getCodec("Pod").decode(decodeBase64(text)).members;
  } catch (error) {
    if (error instanceof DecodeError) return [];
    throw error;
  }
}

/** Returns each member with only its own settings. An ordinary task has one member, without a name. */
export function listMembers(spec: TaskSpec): readonly [Member, ...Member[]] {
  const { container } = spec;
  const [first, ...rest] = readPodLabel(container);
  if (container === undefined || first === undefined) return [{ ...mainRole, spec }];
  const others = rest.map(({ spec: own = blankSpec, ...role }): Member => {
    const whole = own.container && { ...own.container, ...selectItems(container, role.name) };
    return { ...role, spec: { ...own, container: whole } };
  });
  const { [serviceMarkers.pod]: _, ...labels } = container.labels;
  const main = { ...spec, container: { ...container, ...selectItems(container, ""), labels } };
  const specs = others.map((member) => member.spec);
  return [{ ...first, spec: specs.reduce(subtractReservations, main) }, ...others];
}

/** The inverse of `listMembers`. */
export function joinMembers([main, ...others]: readonly Member[]): TaskSpec {
  const container = main?.spec.container;
  if (main === undefined || container === undefined || others.length === 0)
    return main?.spec ?? blankSpec;
  const members = [{ ...main, spec: undefined }, ...others.map(toStored)];
  const label = encodeBase64(getCodec("Pod").encode({ members }));
  const labeled = { ...container, labels: { ...container.labels, [serviceMarkers.pod]: label } };
  const joined = { ...main.spec, container: others.reduce(addItems, labeled) };
  return others.map(({ spec }) => spec).reduce(addRequirements, joined);
}

export function mapMembers(spec: TaskSpec, change: (member: Member) => TaskSpec): TaskSpec {
  return joinMembers(listMembers(spec).map((member) => ({ ...member, spec: change(member) })));
}

/** Returns every image that the task needs. */
export function listImages({ container }: Pick<TaskSpec, "container">): readonly string[] {
  const all = [container, ...readPodLabel(container).map(({ spec }) => spec?.container)];
  return [...new Set(all.flatMap((one) => one?.image || []))];
}

/** Returns the members that have a container in each task, the main one first. */
export function listContainers(spec: TaskSpec): readonly [Member, ...Member[]] {
  const [main, ...others] = listMembers(spec);
  const hasContainer = ({ kind, runsOnce }: Member): boolean =>
    kind === "SIDECAR" || (kind === "PRE_START" && !runsOnce);
  return [main, ...others.filter(hasContainer)];
}

/** The name of a member's container in the engine. */
export function toContainerName(taskName: string, { kind, name }: MemberRole): string {
  return kind === "MAIN" ? taskName : `${taskName}.${name}`;
}

/** Splits a variable or a target of a pod. The member's name is empty for the main container. */
export function splitMark(text: string): readonly [member: string, rest: string] {
  const [mark = "", name = ""] = /^@([\w.-]+):/.exec(text) ?? [];
  return [name, text.slice(mark.length)];
}

function toStored({ spec, ...role }: Member): PodMember {
  const { logDriver, resources } = spec;
  const platforms = spec.placement?.platforms ?? [];
  const placement = platforms.length > 0 ? { ...defaultPlacement, platforms } : undefined;
  const container = spec.container && { ...spec.container, ...noItems };
  return { ...role, spec: { ...blankSpec, container, logDriver, placement, resources } };
}

type Items = Pick<ContainerSpec, keyof typeof noItems>;

function selectItems(container: ContainerSpec, name: string): Items {
  return renameItems(container, (text) => {
    const [owner, rest] = splitMark(text);
    return owner === name ? [rest] : [];
  });
}

function addItems(joined: ContainerSpec, { name, spec }: Member): ContainerSpec {
  const more = renameItems(spec.container ?? noItems, (text) => [`@${name}:${text}`]);
  return {
    ...joined,
    env: [...joined.env, ...more.env],
    mounts: [...joined.mounts, ...more.mounts],
    secrets: [...joined.secrets, ...more.secrets],
    configs: [...joined.configs, ...more.configs],
    pullOptions: toPullOptions([joined, more].flatMap(listCredentials)),
  };
}

/** `rename` returns nothing to drop an item. */
function renameItems(items: Items, rename: (text: string) => readonly string[]): Items {
  const renameFile = <T extends { readonly file?: FileTarget | undefined }>(one: T): readonly T[] =>
    rename(one.file?.name ?? "").map((name) => ({
      ...one,
      file: one.file && { ...one.file, name },
    }));
  return {
    env: items.env.flatMap(rename),
    mounts: items.mounts.flatMap((one) => rename(one.target).map((target) => ({ ...one, target }))),
    secrets: items.secrets.flatMap(renameFile),
    configs: items.configs.flatMap(renameFile),
    pullOptions: toPullOptions(listCredentials(items).flatMap(rename)),
  };
}

/** Credentials are base64, which has no commas. */
function listCredentials({ pullOptions }: Items): readonly string[] {
  return (pullOptions?.registryAuth ?? "").split(",").filter((text) => text !== "");
}

function toPullOptions(credentials: readonly string[]): Items["pullOptions"] {
  return credentials.length === 0 ? undefined : { registryAuth: credentials.join(",") };
}

/**
 * The scheduler sees a pod as one task, which reserves the sum of its containers and needs a platform that all support.
 */
function addRequirements(pod: TaskSpec, member: TaskSpec): TaskSpec {
  return addReservations(narrowPlatforms(pod, member), member, 1);
}

function subtractReservations(pod: TaskSpec, member: TaskSpec): TaskSpec {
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
