// Chooses which platform of a local image to push, because a pushed image has only one.
import type { Node } from "@swarmkit/proto/types";
import { formatPlatform } from "@swarmkit/spec/images";
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { hasFeature } from "@swarmkit/spec/policies";
import type { SavedImage, SavedPlatforms } from "../../local/saved-image.ts";

/** The nodes that can also run the images of a 32-bit platform. */
const widerPlatforms: Readonly<Record<string, string>> = {
  "linux/386": "linux/amd64",
  "linux/arm": "linux/arm64",
};

/** Parses the value of --platform. */
export function parsePlatformName(text: string): Parsed<string> {
  const [, os, architecture, variant = ""] =
    /^(\w+)\/(\w+)(?:\/(v[\d.]+))?$/.exec(text.toLowerCase()) ?? [];
  return os === undefined || architecture === undefined
    ? refuse("it is not a platform", "use OS/ARCHITECTURE, such as linux/arm64")
    : accept(nameOf({ platform: { os, architecture }, variant }));
}

/**
 * Takes the engine's preference if a node has that platform, and otherwise the most common platform of the nodes.
 * Whether the nodes can run an image that offers no choice is left to the caller.
 */
export function choosePlatform(
  saved: SavedPlatforms,
  nodes: readonly Node[],
  wanted: string | undefined,
): Parsed<SavedImage> {
  const candidates = saved.filter(
    (image) => wanted === undefined || `${nameOf(image)}/`.startsWith(`${wanted}/`),
  );
  const has = `the image is for ${listNames(saved.map(nameOf))}`;
  if (candidates.length === 0)
    return refuse(`${has}, not for ${wanted}`, `build or pull it with --platform ${wanted}`);
  const targets = platformsOf(nodes);
  if (saved.length === 1 || targets.length === 0) return accept(saved[0]);
  const best = findBest(candidates, targets, saved[0]);
  if (best !== undefined) return accept(best);
  if (findBest(saved, targets, saved[0]) !== undefined)
    return refuse(`no node runs ${wanted}`, "omit --platform");
  return refuse(
    `${has}, but the nodes run ${listNames(targets)}`,
    `build or pull it with --platform ${targets.toSorted()[0]}`,
  );
}

/** Returns a note if the image has platforms for nodes that cannot run the chosen one. */
export function describeOmitted(
  name: string,
  chosen: SavedImage,
  saved: SavedPlatforms,
  nodes: readonly Node[],
): string | undefined {
  const others = platformsOf(nodes).filter((target) => !isNative(chosen, target));
  const omitted = saved.find((image) => others.some((target) => isNative(image, target)));
  if (omitted === undefined) return undefined;
  const [platform, tag] = [nameOf(omitted), `${name}-${omitted.platform.architecture}`];
  return (
    `a pushed image has one platform, so ${name} is pushed for ${nameOf(chosen)}. For ${platform}, run ` +
    `'docker tag ${name} ${tag}' and 'swarmctl image push --platform ${platform} ${tag}'. ` +
    "To run one service on both, use a registry."
  );
}

function findBest(
  images: readonly SavedImage[],
  targets: readonly string[],
  preferred: SavedImage,
): SavedImage | undefined {
  const count = (image: SavedImage): number =>
    targets.filter((target) => isNative(image, target)).length;
  if (images.includes(preferred) && count(preferred) > 0) return preferred;
  // A node reports its version only on 32-bit ARM. Elsewhere, the oldest variant is the safe one.
  const age = ({ platform, variant }: SavedImage): number =>
    versionOf(variant) * (platform.architecture === "arm" ? -1 : 1);
  return images
    .filter(
      (image) =>
        count(image) > 0 || targets.includes(widerPlatforms[formatPlatform(image.platform)] ?? ""),
    )
    .sort((a, b) => count(b) - count(a) || age(a) - age(b))[0];
}

function isNative({ platform, variant }: SavedImage, target: string): boolean {
  const [os, architecture, newest] = target.split("/");
  const isOldEnough = newest === undefined || versionOf(variant) <= versionOf(newest);
  return formatPlatform(platform) === `${os}/${architecture}` && isOldEnough;
}

function versionOf(variant: string): number {
  return Number.parseFloat(variant.slice(1)) || 0;
}

/** One entry for each node that can run pushed images. */
function platformsOf(nodes: readonly Node[]): readonly string[] {
  return nodes
    .filter((node) => hasFeature(node, "pushed-images"))
    .flatMap(({ description }) => description?.platform ?? [])
    .map(formatPlatform);
}

/** Omits a variant that is the architecture's first. */
function nameOf({ platform, variant }: Pick<SavedImage, "platform" | "variant">): string {
  return `${formatPlatform(platform)}/${variant}`.replace(
    /(?:(?<=arm64)\/v8|(?<=amd64)\/v1|\/)$/,
    "",
  );
}

function listNames(names: readonly string[]): string {
  return [...new Set(names)].sort().join(" and ");
}
