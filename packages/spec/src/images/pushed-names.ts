// The names of pushed images. A spec has `swarm.localhost/NAME:TAG@DIGEST`, so that no node ever asks a public registry
// for the image.
import { formatImageName, parseImageName, pushedRegistry } from "../image-name.ts";

export function isPushedImage(reference: string): boolean {
  return reference.startsWith(`${pushedRegistry}/`);
}

/** Returns the name under which the swarm stores an image, with its tag. Undefined if the reference is invalid or has no tag. */
export function toPushedName(reference: string): string | undefined {
  const name = parseImageName(reference);
  if (name?.tag === undefined) return undefined;
  const { registry, repository, tag } = name;
  if (registry === pushedRegistry) return `${repository}:${tag}`;
  const short = formatImageName({ registry, repository, tag: undefined, digest: undefined });
  // A registry's address becomes a part of the path, where colons and brackets are not allowed.
  const path = short
    .toLowerCase()
    .replace(/^[^/]*[:[][^/]*/, (address) => address.match(/[\w.]+/g)?.join("-") ?? "");
  return parseImageName(`${pushedRegistry}/${path}`) && `${path}:${tag}`;
}

export function toPushedReference(name: string, digest: string): string {
  return `${pushedRegistry}/${name}@${digest}`;
}

/** Returns undefined for an image from a registry, and for a reference without a digest. */
export function findPushedDigest(reference: string): string | undefined {
  return isPushedImage(reference) ? reference.split("@")[1] : undefined;
}

/**
 * Returns the name by which a node's engine knows the image. An engine records a digest only for the registry that it
 * has pulled from, and that address changes with each pull, so a pushed image has its digest as a tag.
 */
export function toEngineImage(reference: string): string {
  const name = isPushedImage(reference) ? parseImageName(reference) : undefined;
  if (name?.digest === undefined) return reference;
  return `${pushedRegistry}/${name.repository}:${name.digest.replace(":", "-")}`;
}
