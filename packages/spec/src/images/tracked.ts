// The images of a service, and the tags in which newer ones can appear.
import type { Platform, ServiceSpec } from "@swarmkit/proto/types";
import { hashId } from "../fnv.ts";
import { formatImageName, parseImageName } from "../image-name.ts";
import { readLabel } from "../labels.ts";
import { isPlatform } from "../platform.ts";
import { listMembers, type Member, mapMembers } from "../pods/members.ts";
import { readRegistryCredentials, registryAuthFor } from "../registry-credentials.ts";
import { listWrites } from "../releases/update-rules.ts";
import { imageLabel } from "../stack/labels.ts";
import type { SwarmState } from "../swarm-state.ts";
import { formatPlatform, toPlacementPlatform } from "./platforms.ts";
import { isPushedImage } from "./pushed-names.ts";

/** Why no registry can say whether an image is outdated. */
export const untrackedReasons = {
  pushed: "it was built or pushed to the swarm, and has no registry",
  pinned: "it is pinned to a digest",
  unresolved: "its tag was not resolved to a digest, so its version is unknown",
} as const;

export interface ServiceImage {
  /** Empty for the main container. */
  readonly container: string;
  /** As in the spec. */
  readonly image: string;
  /** The image without its digest. */
  readonly tag: string;
  readonly digest: string;
  readonly registry: string;
  readonly registryAuth: string;
  readonly platforms: readonly Platform[];
  readonly untracked: keyof typeof untrackedReasons | undefined;
}

export function listServiceImages(spec: ServiceSpec): readonly ServiceImage[] {
  return listMembers(spec.task).flatMap((member) => toServiceImage(member, spec) ?? []);
}

export function listTrackedImages(spec: ServiceSpec): readonly ServiceImage[] {
  return listServiceImages(spec).filter(({ untracked }) => untracked === undefined);
}

/** Returns the paths in the container whose data a newer image may migrate. An anonymous volume has no other name. */
export function listDataPaths(spec: ServiceSpec): readonly string[] {
  return [...new Set(listWrites(spec).map(({ target }) => target))];
}

/** Images with the same key share one lookup. A service must not get an answer through the credentials of another. */
export function toLookupKey({ registryAuth, tag }: ServiceImage): string {
  return `${tag} ${registryAuth}`;
}

/**
 * A registry limits each account separately, and all anonymous requests together. The password counts too, or a wrong
 * one could get another user's account paused.
 */
export function toLimitKey({ registry, registryAuth }: ServiceImage): string {
  const credentials = readRegistryCredentials(registryAuth);
  if (credentials === undefined) return registry;
  return `${registry}/${hashId(JSON.stringify(credentials)).toString(36)}`;
}

/** `digests` has the new digest of each image that changes. The platforms stay, because the user may have chosen them. */
export function withNewerImages(
  spec: ServiceSpec,
  digests: ReadonlyMap<string, string>,
): ServiceSpec {
  const { container } = spec.task;
  if (container === undefined) return spec;
  const changed = mapMembers(spec.task, (member) => {
    const own = toServiceImage(member, spec);
    const digest = own && own.untracked === undefined ? digests.get(own.image) : undefined;
    if (digest === undefined || member.spec.container === undefined) return member.spec;
    const image = `${own?.tag}@${digest}`;
    return { ...member.spec, container: { ...member.spec.container, image } };
  });
  // Joining the members can reorder the other fields.
  const { image, labels } = changed.container ?? container;
  return { ...spec, task: { ...spec.task, container: { ...container, image, labels } } };
}

/** Publishers often move a tag before all of its platforms are built. `offered` is empty if they are unknown. */
export function describeLostPlatform(
  state: SwarmState,
  { platforms }: ServiceImage,
  offered: readonly Platform[],
): string | undefined {
  const admits = (list: readonly Platform[], node: Platform): boolean =>
    list.some((it) => isPlatform(toPlacementPlatform(it), node));
  const lost = state
    .find("node", { by: "all" })
    .flatMap(({ description }) => description?.platform ?? [])
    .find((node) => offered.length > 0 && admits(platforms, node) && !admits(offered, node));
  return lost && `the newer image is not available for ${formatPlatform(lost)}`;
}

function toServiceImage(
  { kind, name: member, spec }: Member,
  service: ServiceSpec,
): ServiceImage | undefined {
  // A step without an image has its container's.
  const { image = "", labels, pullOptions } = spec.container ?? {};
  const name = parseImageName(image);
  if (name === undefined) return undefined;
  const { digest = "", registry } = name;
  // A resolved tag has a digest too, so only the Compose file's own words show that the user chose it.
  const written = readLabel(kind === "MAIN" ? service.annotations.labels : labels, imageLabel);
  const isPinned = name.tag === undefined || written?.endsWith(`@${digest}`);
  const inRegistry = digest === "" ? "unresolved" : isPinned ? "pinned" : undefined;
  return {
    container: kind === "MAIN" ? "" : member,
    image,
    tag: formatImageName({ ...name, digest: undefined }),
    digest,
    registry,
    registryAuth: registryAuthFor(image, pullOptions?.registryAuth ?? ""),
    platforms: spec.placement?.platforms ?? service.task.placement?.platforms ?? [],
    untracked: isPushedImage(image) ? "pushed" : inRegistry,
  };
}
