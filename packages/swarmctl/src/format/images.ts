// Formats `image ls`.
import { shortenImageName } from "@swarmkit/spec";
import { formatBytes } from "./quantity.ts";
import type { Rows } from "./rows/row.ts";
import { shortenId, type Table } from "./table.ts";
import { formatSpan } from "./time.ts";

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

const headings = {
  Name: "NAME",
  Digest: "DIGEST",
  Platform: "PLATFORM",
  Size: "SIZE",
  Pushed: "PUSHED",
  Services: "SERVICES",
} as const;

/** Shortens the digest as `image ls` does, for messages that must distinguish two versions of one tag. */
export function formatPinnedImage(image: string): string {
  const [, digest] = image.split("@");
  const [name] = shortenImageName(image).split("@");
  return digest === undefined ? image : `${name}@${shortenDigest(digest)}`;
}

export function shortenDigest(digest: string): string {
  return shortenId(digest.slice("sha256:".length));
}

function toValues(
  image: ListedImage,
  nowMs: number,
): Readonly<Record<keyof typeof headings, string>> {
  const age = formatSpan(Math.max(nowMs - Date.parse(image.pushedAt), 0));
  return {
    Name: image.name,
    Digest: shortenDigest(image.id),
    Platform: image.platform,
    Size: formatBytes(image.bytes),
    Pushed: age === "" ? "now" : `${age} ago`,
    Services: image.services.join(", "),
  };
}

export function toImageTable(images: readonly ListedImage[], nowMs: number): Table {
  return {
    columns: Object.keys(headings),
    rows: images.map((image) => Object.values(toValues(image, nowMs))),
    spares: ["Platform"],
  };
}

export function toImageRows(images: readonly ListedImage[], nowMs: number): Rows {
  return {
    headings,
    rows: images.map((image) => ({ values: toValues(image, nowMs), labels: {} })),
  };
}
