// Formats `image ls`.
import { shortenImageName } from "@swarmkit/spec";
import { formatBytes } from "./quantity.ts";
import { shortenId, type Table } from "./table.ts";
import { formatRelative } from "./time.ts";

export interface ListedImage {
  /** The digest of the manifest. */
  readonly id: string;
  readonly name: string;
  readonly platform: string;
  readonly bytes: number;
  readonly pushedAt: string;
  /** The services that run the image or would roll back to it. */
  readonly services: readonly string[];
}

/** Shortens the digest as `image ls` does, for messages that must distinguish two versions of one tag. */
export function formatPinnedImage(image: string): string {
  const [, digest] = image.split("@");
  const [name] = shortenImageName(image).split("@");
  return digest === undefined ? image : `${name}@${shortenDigest(digest)}`;
}

export function shortenDigest(digest: string): string {
  return shortenId(digest.slice("sha256:".length));
}

export function toImageTable(images: readonly ListedImage[], nowMs: number): Table {
  return {
    columns: ["Name", "Digest", "Platform", "Size", "Pushed", "Services"],
    rows: images.map((image) => [
      image.name,
      shortenDigest(image.id),
      image.platform,
      formatBytes(image.bytes),
      formatRelative(Math.min(Date.parse(image.pushedAt), nowMs), nowMs),
      image.services.join(", "),
    ]),
    spares: ["Platform"],
  };
}
