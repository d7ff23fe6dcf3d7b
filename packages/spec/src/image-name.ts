// Normalizes image names with Docker's rules for omitted parts.
import {
  isImageReference,
  isRegistryDomain,
  splitImageReference,
} from "./checks/image-reference.ts";

/** An image name with the default registry, namespace and tag filled in. */
export interface ImageName {
  /** Includes the port, if any. */
  readonly registry: string;
  readonly repository: string;
  readonly tag: string | undefined;
  /** Takes precedence over the tag. */
  readonly digest: string | undefined;
}

/** The registry of images whose name does not specify one. */
export const defaultRegistry = "docker.io";
/** Stands for the swarm itself. The domain is reserved, so it never names a public registry. */
export const pushedRegistry = "swarm.localhost";
/** The legacy name of the default registry. */
const oldDefaultRegistry = "index.docker.io";
/** The namespace of Docker Hub's official images. */
const officialDir = "library/";
const defaultTag = "latest";

/** Returns undefined if the text is not a valid image reference. */
export function parseImageName(text: string): ImageName | undefined {
  if (!isImageReference(text)) return undefined;
  const { name, tag, digest } = splitImageReference(text);
  const slash = name.indexOf("/");
  const first = name.slice(0, Math.max(slash, 0));
  const hasRegistry = isRegistryDomain(first);
  const registry = hasRegistry && first !== oldDefaultRegistry ? first : defaultRegistry;
  const path = hasRegistry ? name.slice(slash + 1) : name;
  const isOfficial = registry === defaultRegistry && !path.includes("/");
  const repository = isOfficial ? `${officialDir}${path}` : path;
  // With neither a tag nor a digest, the tag is `latest`.
  return { registry, repository, tag: tag ?? (digest ? undefined : defaultTag), digest };
}

/** Returns the shortest equivalent name, which is the form that Docker stores and shows. */
export function formatImageName({ registry, repository, tag, digest }: ImageName): string {
  const version = `${tag === undefined ? "" : `:${tag}`}${digest === undefined ? "" : `@${digest}`}`;
  if (registry !== defaultRegistry) return `${registry}/${repository}${version}`;
  const path = repository.startsWith(officialDir)
    ? repository.slice(officialDir.length)
    : repository;
  // Keep the namespace of a deeper path, whose first component could be mistaken for a registry.
  const shortest = path.includes("/") ? repository : path;
  const first = shortest.slice(0, Math.max(shortest.indexOf("/"), 0));
  return `${isRegistryDomain(first) ? `${registry}/` : ""}${shortest}${version}`;
}

/** Shortens an image name for tables by dropping the digest if there is a tag, and the prefix of a pushed image. */
export function shortenImageName(text: string): string {
  const name = parseImageName(text);
  if (name?.tag === undefined || name.digest === undefined) return text;
  if (name.registry === pushedRegistry) return `${name.repository}:${name.tag}`;
  return formatImageName({ ...name, digest: undefined });
}

/** Whether two names refer to the same repository and tag, ignoring digests. */
export function isSameTag(left: string, right: string): boolean {
  const [one, other] = [parseImageName(left), parseImageName(right)];
  if (one?.tag === undefined || other?.tag === undefined) return false;
  return (
    formatImageName({ ...one, digest: undefined }) ===
    formatImageName({ ...other, digest: undefined })
  );
}

/** Includes the registry. An invalid name is returned unchanged. */
export function repositoryOf(image: string): string {
  const name = parseImageName(image);
  return name === undefined ? image : `${name.registry}/${name.repository}`;
}
