// Resolves the image and registry credentials of each service in a stack.

import type { Platform, Service, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, isSameTag } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import { autoUpdatePolicy, isPushedImage, repositoryOf } from "@swarmkit/spec/images";
import { pullPolicy, readPolicy } from "@swarmkit/spec/policies";
import { imageLabel, stackLabel } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  findImageChange,
  type ImageChange,
  type ImageValues,
} from "../../operations/service/find-image-change.ts";
import { type KeptImages, keepImage } from "./kept-images.ts";

/** When to resolve a tag to a digest: on every deployment, when the image in the file changes, or never. */
export type ImageLookup = "always" | "changed" | "never";

export interface ImageFlags {
  readonly resolveImage?: ImageLookup | undefined;
  readonly noResolveImage?: boolean | undefined;
  readonly withRegistryAuth?: boolean | undefined;
}

interface Lookup extends Pick<ImageValues, "records"> {
  readonly when: ImageLookup;
  readonly withRegistryAuth: boolean;
  /** Repositories from which the stack's services have resolved images before. */
  readonly repositories: ReadonlySet<string>;
  readonly kept: KeptImages;
}

interface ImageFacts extends Pick<ImageValues, "records"> {
  readonly flags: ImageFlags;
  readonly present: ReadonlyMap<string, Service>;
  readonly kept: KeptImages;
}

/** Concurrent lookups, which hide the latency of a remote registry. */
export const lookupsMax = 8;

/** Returns image changes by service name. Warns about failed lookups, and throws if a new image does not exist. */
export async function findImages(
  context: CommandContext,
  services: readonly StackService[],
  { flags, kept, present, records }: ImageFacts,
): Promise<ReadonlyMap<string, ImageChange["apply"]>> {
  const images = [...present.values()].map(({ spec }) => spec.task.container?.image ?? "");
  const lookup: Lookup = {
    when: chooseLookup(flags),
    records,
    withRegistryAuth: flags.withRegistryAuth === true,
    repositories: new Set(images.filter((image) => image.includes("@")).map(repositoryOf)),
    // Either flag overrides the services' setting.
    kept: flags.resolveImage === undefined && flags.noResolveImage !== true ? kept : new Map(),
  };
  const found = new Map<string, ImageChange["apply"]>();
  const waiting = [...services];
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      try {
        found.set(next.name, await findImage(context, next, present.get(next.name), lookup));
      } catch (error) {
        waiting.length = 0;
        throw withPlace(error, next);
      }
    }
  };
  // Let in-flight lookups finish, so that no warning is printed after the error.
  const results = await Promise.allSettled(Array.from({ length: lookupsMax }, work));
  const failure = results.find((result) => result.status === "rejected");
  if (failure !== undefined) throw failure.reason;
  return found;
}

function withPlace(error: unknown, { keyPlaces }: StackService): unknown {
  const place = keyPlaces.get("image");
  if (!(error instanceof CliError) || error.kind !== "not-found" || place === undefined)
    return error;
  const what = `${place.file}:${place.line}:${place.column}: ${error.parts.what}`;
  return new CliError(error.kind, { ...error.parts, what }, { cause: error });
}

export function chooseLookup({ noResolveImage, resolveImage }: ImageFlags): ImageLookup {
  if (noResolveImage !== true) return resolveImage ?? "always";
  if (resolveImage === undefined || resolveImage === "never") return "never";
  const what = `--no-resolve-image and --resolve-image ${resolveImage} cannot be used together`;
  throw usageError(what, "they conflict", "use only one of them");
}

async function findImage(
  context: CommandContext,
  part: StackService,
  service: Service | undefined,
  { when, withRegistryAuth, repositories, kept, records }: Lookup,
): Promise<ImageChange["apply"]> {
  const { spec, isAlwaysPulled, refreshAfterMs } = part;
  const name = spec.task?.container?.image ?? "";
  const known = service?.spec;
  const isSame = isSameName(known?.annotations.labels[imageLabel], name);
  // A period in the file is more specific than the default of resolving every time.
  const isEveryTime = when === "always" && !Number.isFinite(refreshAfterMs);
  const isWanted = isEveryTime || (when !== "never" && !isSame);
  const isStale =
    service !== undefined && context.nowMs - toMs(service.meta.updatedAt) >= refreshAfterMs;
  const isLocal = isLocalImage(part);
  const isLookedUp = !isLocal && (isAlwaysPulled || isWanted || isStale);
  const keeps = isSame && !isLookedUp;
  // An image without a digest may have been pushed to the swarm since the last deployment.
  const mayBePushed = when === "never" && isSameName(known?.task.container?.image, name);
  const values = {
    ...(keeps && !mayBePushed ? {} : { image: name }),
    stack: spec.annotations?.labels?.[stackLabel],
    noResolveImage: !isLookedUp,
    records,
    isLocal,
    withRegistryAuth,
    mayBeMissing: when === "never" || isLocal,
    // A renamed service counts as new, and --prune may remove the old one.
    isKnownRepository: service === undefined && repositories.has(repositoryOf(name)),
  };
  const find = (more: Partial<ImageValues>): Promise<ImageChange> =>
    findImageChange(context, { ...values, ...more }, known?.task.container);
  // The file's pull_policy overrides the service's setting too.
  const held = isEveryTime && !isAlwaysPulled && !isLocal ? kept.get(part.name) : undefined;
  const change = await (held === undefined ? find({}) : keepImage(part, held, known, find));
  context.report(change.warnings);
  const isUnchanged = keeps || (held !== undefined && held.image === known?.task.container?.image);
  return withOwnPlatforms((wanted) =>
    withKnownLabel(change.apply(withKnown(wanted, known, isUnchanged)), known),
  );
}

/** Another spelling of a tag, such as `db:latest` for `db`, is no edit. Adding or removing a digest is one. */
function isSameName(old: string | undefined, name: string): boolean {
  return (
    old === name || (old !== undefined && !`${old}${name}`.includes("@") && isSameTag(old, name))
  );
}

/** Whether the file forbids asking a registry. */
export function isLocalImage({ spec }: StackService): boolean {
  const name = spec.task?.container?.image ?? "";
  return spec.annotations?.labels?.[pullPolicy.label] === "never" && !isPushedImage(name);
}

/** Platforms in the file override those of the image. */
export function withOwnPlatforms(apply: ImageChange["apply"]): ImageChange["apply"] {
  return (wanted) => {
    const platforms = wanted.task.placement?.platforms ?? [];
    return platforms.length === 0 ? apply(wanted) : withPlatforms(apply(wanted), platforms);
  };
}

/** Copies the service's current credentials into the spec and, if `keeps` is set, its current digest. */
function withKnown(
  wanted: ServiceSpec,
  known: ServiceSpec | undefined,
  keeps: boolean,
): ServiceSpec {
  const { container } = wanted.task;
  const present = known?.task.container;
  if (container === undefined || present === undefined) return wanted;
  const image = keeps ? present.image : container.image;
  const task = {
    ...wanted.task,
    container: { ...container, image, pullOptions: present.pullOptions },
  };
  const platforms = known?.task.placement?.platforms ?? [];
  return keeps ? withPlatforms({ ...wanted, task }, platforms) : { ...wanted, task };
}

/** A file from `stack config` names the running image by its digest, which is not a change of the image. */
function withKnownLabel(spec: ServiceSpec, known: ServiceSpec | undefined): ServiceSpec {
  const { labels } = spec.annotations;
  const [written = "", label] = [labels[imageLabel], known?.annotations.labels[imageLabel]];
  if (label === undefined || !written.includes("@") || written !== known?.task.container?.image)
    return spec;
  // The label is what tells automatic updates that the file pins the image.
  if (readPolicy(autoUpdatePolicy, spec)) return spec;
  return {
    ...spec,
    annotations: { ...spec.annotations, labels: { ...labels, [imageLabel]: label } },
  };
}

function withPlatforms(spec: ServiceSpec, platforms: readonly Platform[]): ServiceSpec {
  const placement = { ...(spec.task.placement ?? defaultPlacement), platforms };
  return { ...spec, task: { ...spec.task, placement } };
}
