// Which version of its image each service of a stack gets, and with whose credentials nodes pull it.
import type { Platform, Service, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, parseImageName } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import { imageLabel } from "@swarmkit/spec/stack";
import { findImageChange, type ImageChange } from "../commands/service/find-image-change.ts";
import type { CommandContext } from "../context.ts";
import { CliError, usageError } from "../errors.ts";

/** When the version behind a tag is looked up: at each deploy, when the file names another image, or never. */
export type ImageLookup = "always" | "changed" | "never";

export interface ImageFlags {
  readonly resolveImage?: ImageLookup | undefined;
  readonly noResolveImage?: boolean | undefined;
  readonly withRegistryAuth?: boolean | undefined;
}

interface Lookup {
  readonly when: ImageLookup;
  readonly withRegistryAuth: boolean;
  /** Those from which the stack's services have resolved images. */
  readonly repositories: ReadonlySet<string>;
}

/** A registry that is far away answers one call as quickly as several. */
const lookupsMax = 8;

/** By service name. Warns of images that could not be looked up, and throws for a new image that does not exist. */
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
  // Lookups that are under way finish first, so that no warning follows the error.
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

function repositoryOf(image: string): string {
  const name = parseImageName(image);
  return name === undefined ? image : `${name.registry}/${name.repository}`;
}

function chooseLookup({ noResolveImage, resolveImage }: ImageFlags): ImageLookup {
  if (noResolveImage !== true) return resolveImage ?? "always";
  if (resolveImage === undefined || resolveImage === "never") return "never";
  const what = `--no-resolve-image and --resolve-image ${resolveImage} cannot be used together`;
  throw usageError(what, "they contradict each other", "give only one of them");
}

async function findImage(
  context: CommandContext,
  { spec, isAlwaysPulled }: StackService,
  service: Service | undefined,
  { when, withRegistryAuth, repositories }: Lookup,
): Promise<ImageChange["apply"]> {
  const name = spec.task?.container?.image ?? "";
  const known = service?.spec;
  const isSame = known?.annotations.labels[imageLabel] === name;
  const isWanted = when === "always" || (when === "changed" && !isSame);
  const isLookedUp = isAlwaysPulled || isWanted;
  const keeps = isSame && !isLookedUp;
  const image = keeps ? {} : { image: name };
  const change = await findImageChange(
    context,
    {
      ...image,
      noResolveImage: !isLookedUp,
      withRegistryAuth,
      mayBeMissing: when === "never",
      // A renamed service is a new one, and --prune may remove the old one for it.
      isKnownRepository: service === undefined && repositories.has(repositoryOf(name)),
    },
    known?.task.container,
  );
  context.tell(change.warning);
  return (wanted) => {
    const found = change.apply(withKnown(wanted, known, keeps));
    // What the file says of platforms counts more than what the image has.
    const platforms = wanted.task.placement?.platforms ?? [];
    return platforms.length === 0 ? found : withPlatforms(found, platforms);
  };
}

/** With the credentials that the service has, and, where its image stays, with its version. */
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

function withPlatforms(spec: ServiceSpec, platforms: readonly Platform[]): ServiceSpec {
  const placement = { ...(spec.task.placement ?? defaultPlacement), platforms };
  return { ...spec, task: { ...spec.task, placement } };
}
