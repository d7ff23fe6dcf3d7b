// Formats `image ls`.
import { shortenImageName } from "@swarmkit/spec";
import { findPushedDigest } from "@swarmkit/spec/images";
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
  /** The stack that has this name, or the stacks that have the image without a name. */
  readonly stacks: readonly string[];
  /** Whether the deployers of all stacks may use the image. */
  readonly isShared: boolean;
}

/** Shortens the digest as `image ls` does, for messages that must distinguish two versions of one tag. */
export function formatPinnedImage(image: string): string {
  const [, digest] = image.split("@");
  const [name] = shortenImageName(image).split("@");
  return digest === undefined ? image : `${name}@${shortenDigest(digest)}`;
}

/** Every build of a service has the same tag, so a pushed image is shown with its digest. */
export function formatRelease(image: string): string {
  return findPushedDigest(image) === undefined ? shortenImageName(image) : formatPinnedImage(image);
}

/** Appends a column that tells builds apart, if a row has a pushed image. `images` has each row's images, oldest first. */
export function withDigests(table: Table, images: readonly (readonly string[])[]): Table {
  const cells = images.map((row) =>
    [...new Set(row.flatMap((image) => findPushedDigest(image) ?? []))]
      .map(shortenDigest)
      .join(" → "),
  );
  if (cells.every((cell) => cell === "")) return table;
  const rows = table.rows.map((row, index) => [...row, cells[index] ?? ""]);
  return { ...table, columns: [...table.columns, "Digest"], rows, extra: "Digest" };
}

export function shortenDigest(digest: string): string {
  return shortenId(digest.slice("sha256:".length));
}

export function toImageTable(
  images: readonly (ListedImage & { readonly isMissing: boolean })[],
  nowMs: number,
): Table {
  return {
    columns: ["Name", "Digest", "Platform", "Size", "Pushed", "Services", "Notes"],
    rows: images.map((image) => [
      image.name,
      shortenDigest(image.id),
      image.platform,
      formatBytes(image.bytes),
      formatRelative(Math.min(Date.parse(image.pushedAt), nowMs), nowMs),
      image.services.join(", "),
      [
        ...image.stacks.map((stack) => `stack ${stack}`),
        ...(image.isShared ? ["shared"] : []),
        ...(image.isMissing ? ["missing"] : []),
      ].join(", "),
    ]),
    spares: ["Platform"],
    extra: "Notes",
  };
}
