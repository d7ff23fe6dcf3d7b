// A node's part of image collection: which images belong to swarmd, and in which order and when they are removed.
import type { PulledImage } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";

export const pulledImagesMax = 1000;
export const namesPerImageMax = 16;
/** Shares of a file system's bytes or inodes. Disk pressure starts at 90% at the earliest. */
export const collectFromShare = 0.85;
export const collectToShare = 0.8;
/** Avoids a pull for each of a series of one-off tasks. */
export const unusedMsMin: Millis = 30_000;

/** `names` has only those that swarmd's pulls gave the image. */
export interface ImageEntry extends PulledImage {
  readonly usedAt: Millis;
}

/** The names of an engine's images, by ID. */
export type ImageNames = ReadonlyMap<string, readonly string[]>;

export interface ImageUse {
  readonly id: string;
  readonly names: readonly string[];
  readonly reference: string;
  /** The engine's images before the pull. Undefined if there was no pull. */
  readonly before: ImageNames | undefined;
}

/** Returns the entries after a task has asked for an image, least recently used first. */
export function noteImageUse(
  entries: readonly ImageEntry[],
  { before, id, names, reference }: ImageUse,
  now: Millis,
): readonly ImageEntry[] {
  const known = entries.find((entry) => entry.id === id);
  const source = [reference, ...names, known?.source].find((name) => name?.includes("@"));
  // A pull can also just add a name to an image that the user has built or loaded.
  if (source === undefined || (known === undefined && (before?.has(id) ?? true))) return entries;
  const own = names.filter(
    (name) => known?.names.includes(name) || (before && !before.get(id)?.includes(name)),
  );
  const entry = { id, names: own.slice(0, namesPerImageMax), source, usedAt: now };
  return [...entries.filter((other) => other !== known), entry].slice(-pulledImagesMax);
}

/** Returns the images to propose to the leader, with their current names. `heldIds` have containers or child images. */
export function chooseCandidates(
  entries: readonly ImageEntry[],
  { heldIds, images }: { readonly images: ImageNames; readonly heldIds: ReadonlySet<string> },
  now: Millis,
): readonly ImageEntry[] {
  return entries.flatMap((entry) => {
    const names = images.get(entry.id);
    const isIdle = !heldIds.has(entry.id) && entry.usedAt + unusedMsMin <= now;
    return isIdle && names?.every((name) => entry.names.includes(name))
      ? [{ ...entry, names }]
      : [];
  });
}

const askDelayMsMin: Millis = 60_000;
const askDelayMsMax: Millis = 600_000;
const growthShare = 0.01;

/** Spaces out a node's requests to the leader while they free nothing, unless the disk keeps filling. */
export class CollectionBackOff {
  #last: { readonly at: Millis; readonly delayMs: Millis; readonly share: number } | undefined;

  isDue(share: number, now: Millis): boolean {
    const last = this.#last;
    return !last || now >= last.at + last.delayMs || share >= last.share + growthShare;
  }

  asked(share: number, now: Millis): void {
    const delayMs = this.#last ? Math.min(2 * this.#last.delayMs, askDelayMsMax) : askDelayMsMin;
    this.#last = { at: now, delayMs, share };
  }

  reset(): void {
    this.#last = undefined;
  }
}
