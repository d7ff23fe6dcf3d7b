// The Compose projects that run on a node's engine outside the swarm, and the requests with which a stack takes one over.
import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { listWriters } from "../pods/writers.ts";
import { stackLabel } from "../stack/labels.ts";
import type { ListedContainer } from "./read-model/writers.ts";
import { anonymousVolumeName } from "./volume-mounts.ts";

export const composeLabels = {
  project: "com.docker.compose.project",
  service: "com.docker.compose.service",
  number: "com.docker.compose.container-number",
  directory: "com.docker.compose.project.working_dir",
  dependencies: "com.docker.compose.depends_on",
  oneOff: "com.docker.compose.oneoff",
} as const;

/** The project's name and an operation follow. */
export const projectRequestPrefix = "/swarmd/projects/";
export const projectOperations = [
  "files",
  "pull",
  "suspend",
  "renew",
  "resume",
  "remove",
  "release",
] as const;
export type ProjectOperation = (typeof projectOperations)[number];

/** The request to suspend a project names the risks that its client has accepted. */
export function formatProjectRequest(
  project: string,
  operation: ProjectOperation,
  acceptedRisks: readonly string[] = [],
): string {
  const query = acceptedRisks.map((it) => `accept=${encodeURIComponent(it)}`).join("&");
  return `${projectRequestPrefix}${project}/${operation}${query && `?${query}`}`;
}

/** A directory in which a container has changed files outside its mounts. */
export interface OwnFiles {
  readonly containerId: string;
  readonly path: string;
  /** Only some of a directory's files are measured. */
  readonly bytesMin: number;
  /** False for the little that an image's start-up script changes among its programs and settings. */
  readonly isData: boolean;
}

export interface ProjectResult {
  readonly warning?: string | undefined;
  readonly files?: readonly OwnFiles[];
  /** The old copies in which a removal has kept those files. */
  readonly kept?: readonly { readonly name: string; readonly copyOf: string }[];
}

/** If no task has taken its place, a suspended project runs again this long after its client's last request. */
export const suspensionLeaseMs = 15_000;

/** Undefined for a one-off container, and for one that has merely inherited the labels of an image that Compose has built. */
export function projectOf({ Labels }: Pick<ListedContainer, "Labels">): string | undefined {
  return Labels?.[composeLabels.oneOff] === "False" ? Labels[composeLabels.project] : undefined;
}

/** An anonymous volume that a stack has taken over. */
export interface AdoptedVolume {
  readonly name: string;
  /** For a sidecar, the name that it would have as a service. */
  readonly service: string;
  readonly path: string;
}

/** False for a volume that the files name as an external one, whose mount has no labels. */
export function isAdoptedMount({ source, volumeOptions }: Mount): boolean {
  return anonymousVolumeName.test(source) && Boolean(volumeOptions?.labels[stackLabel]);
}

export function listAdoptedVolumes(spec: ServiceSpec): readonly AdoptedVolume[] {
  return listWriters(spec)
    .filter(({ mount }) => isAdoptedMount(mount))
    .map(({ mount, name }) => ({ name: mount.source, service: name, path: mount.target }));
}

/** Whether the container runs, or will do so again without a request. */
export function isActive({ State }: Pick<ListedContainer, "State">): boolean {
  return ["running", "paused", "restarting"].includes(State);
}

export function containerName({ Id, Names }: Pick<ListedContainer, "Id" | "Names">): string {
  // A legacy link adds a name with a second slash.
  return Names.find((name) => name.lastIndexOf("/") === 0)?.slice(1) ?? Id;
}
