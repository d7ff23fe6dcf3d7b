// Resolves the image and registry credentials of each service in a stack.

import type { Platform, Service, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import { isPushedImage, repositoryOf } from "@swarmkit/spec/images";
import { pullPolicy } from "@swarmkit/spec/policies";
import { imageLabel, stackLabel } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findImageChange, type ImageChange } from "../../operations/service/find-image-change.ts";

/** When to resolve a tag to a digest: on every deployment, when the image in the file changes, or never. */
export type ImageLookup = "always" | "changed" | "never";

export interface ImageFlags {
  readonly resolveImage?: ImageLookup | undefined;
  readonly noResolveImage?: boolean | undefined;
  readonly withRegistryAuth?: boolean | undefined;
}

interface Lookup {
  readonly when: ImageLookup;
  readonly withRegistryAuth: boolean;
  /** Repositories from which the stack's services have resolved images before. */
  readonly repositories: ReadonlySet<string>;
}

/** Concurrent lookups, which hide the latency of a remote registry. */
const lookupsMax = 8;

/** Returns image changes by service name. Warns about failed lookups, and throws if a new image does not exist. */
export async function findImages(
  context: CommandContext,
  services: readonly StackService[],
  {
    flags,
    present,
  }: { readonly flags: ImageFlags; readonly present: ReadonlyMap<string, Service> },
): Promise<ReadonlyMap<string, ImageChange["apply"]>> {
  const images = [...present.values()].map(({ spec }) => spec.task.container?.image ?? "");
  const lookup: Lookup = {
    when: chooseLookup(flags),
    withRegistryAuth: flags.withRegistryAuth === true,
    repositories: new Set(images.filter((image) => image.includes("@")).map(repositoryOf)),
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

function chooseLookup({ noResolveImage, resolveImage }: ImageFlags): ImageLookup {
  if (noResolveImage !== true) return resolveImage ?? "always";
  if (resolveImage === undefined || resolveImage === "never") return "never";
  const what = `--no-resolve-image and --resolve-image ${resolveImage} cannot be used together`;
  throw usageError(what, "they conflict", "use only one of them");
}

async function findImage(
  context: CommandContext,
  { spec, isAlwaysPulled, refreshAfterMs }: StackService,
  service: Service | undefined,
  { when, withRegistryAuth, repositories }: Lookup,
): Promise<ImageChange["apply"]> {
  const name = spec.task?.container?.image ?? "";
  const known = service?.spec;
  const isSame = known?.annotations.labels[imageLabel] === name;
  // A period in the file is more specific than the default of resolving every time.
  const isEveryTime = when === "always" && !Number.isFinite(refreshAfterMs);
  const isWanted = isEveryTime || (when !== "never" && !isSame);
  const isStale =
    service !== undefined && context.nowMs - toMs(service.meta.updatedAt) >= refreshAfterMs;
  const isLocal = spec.annotations?.labels?.[pullPolicy.label] === "never" && !isPushedImage(name);
  const isLookedUp = !isLocal && (isAlwaysPulled || isWanted || isStale);
  const keeps = isSame && !isLookedUp;
  // An image without a digest may have been pushed to the swarm since the last deployment.
  const mayBePushed = when === "never" && known?.task.container?.image === name;
  const image = keeps && !mayBePushed ? {} : { image: name };
  const change = await findImageChange(
    context,
    {
      ...image,
      stack: spec.annotations?.labels?.[stackLabel],
      noResolveImage: !isLookedUp,
      isLocal,
      withRegistryAuth,
      mayBeMissing: when === "never" || isLocal,
      // A renamed service counts as new, and --prune may remove the old one.
      isKnownRepository: service === undefined && repositories.has(repositoryOf(name)),
    },
    known?.task.container,
  );
  context.tell(change.warning);
  return (wanted) => {
    const found = withKnownLabel(change.apply(withKnown(wanted, known, keeps)), known);
    // Platforms in the file override those of the image.
    const platforms = wanted.task.placement?.platforms ?? [];
    return platforms.length === 0 ? found : withPlatforms(found, platforms);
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
  return {
    ...spec,
    annotations: { ...spec.annotations, labels: { ...labels, [imageLabel]: label } },
  };
}

function withPlatforms(spec: ServiceSpec, platforms: readonly Platform[]): ServiceSpec {
  const placement = { ...(spec.task.placement ?? defaultPlacement), platforms };
  return { ...spec, task: { ...spec.task, placement } };
}
