// Decides which stacks may use a pushed image, and which image a name stands for in a stack.
import {
  findPushedDigest,
  type ImageRecord,
  listOwners,
  tagKey,
  tagRecords,
} from "@swarmkit/spec/images";
import { listImages } from "@swarmkit/spec/pods";
import { stackOf } from "@swarmkit/spec/stack";
import type { Principal } from "../model/principal.ts";
import { findResource } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

/** For whom an image is pushed, resolved or removed. */
export interface ImageScope {
  /** Empty for a service outside any stack. */
  readonly stack: string;
  /** The stacks to which the caller is limited. Undefined for an administrator. */
  readonly granted: readonly string[] | undefined;
}

export const swarmScope: ImageScope = { stack: "", granted: undefined };

/** `core/access/image-rules.ts` has checked the stack. A deployer that has only one may omit it. */
export function toImageScope(principal: Principal, stack: string): ImageScope {
  if (principal.kind !== "user" || principal.role === "admin") return { stack, granted: undefined };
  const { stacks: granted } = principal;
  return { stack: stack === "" && granted.length === 1 ? granted.join() : stack, granted };
}

/**
 * A stack may use the images that were pushed for it, the shared ones, and those that an administrator has deployed in
 * it. Its history does not count, because deployers write those records.
 */
export function mayStackUse(
  view: ReadView,
  stack: string,
  digest: string,
  record: ImageRecord,
): boolean {
  if (record.isShared || listOwners(record).includes(stack)) return true;
  return listDeployedDigests(view, [stack]).has(digest);
}

/** Returns the pushed images that the services of the stacks run, or would roll back to. */
export function listDeployedDigests(
  view: ReadView,
  stacks: readonly string[],
): ReadonlySet<string> {
  const specs = view
    .find("service", { by: "all" })
    .filter((service) => stacks.some((stack) => stack === stackOf(service)))
    .flatMap(({ previousSpec, spec }) => [spec, previousSpec]);
  const images = specs.flatMap((spec) => (spec ? listImages(spec.task) : []));
  return new Set(images.flatMap((image) => findPushedDigest(image) ?? []));
}

/**
 * Returns the digests that a name may stand for, the latest push first. The store's versions order the pushes, because
 * the clocks of successive leaders can differ.
 */
export function listTagged(
  view: ReadView,
  name: string,
  { granted, stack }: ImageScope,
): readonly string[] {
  const own = stack === "" ? undefined : findResource(view, tagRecords, tagKey(name, stack));
  const common = findResource(view, tagRecords, tagKey(name));
  // A build has a name in its own stack too, so the swarm-wide one only serves administrators elsewhere.
  const isBuild = common !== undefined && tagRecords.read(common).builtFor !== "";
  const isIgnored = isBuild && (own !== undefined || granted !== undefined);
  return [own, isIgnored ? undefined : common]
    .filter((resource) => resource !== undefined)
    .sort((left, right) => right.meta.version.index - left.meta.version.index)
    .map((resource) => tagRecords.read(resource).digest);
}
