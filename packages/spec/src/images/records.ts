// The store's records of pushed images. Times are Unix milliseconds.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { type Blob, isDigest } from "./manifest.ts";

/** Keyed by the digest of the manifest. */
export interface ImageRecord {
  /** The name of the latest push, which may since have been given to another image. */
  readonly name: string;
  readonly os: string;
  readonly architecture: string;
  /** All blobs, the manifest first. See `formatBlobs`. */
  readonly blobs: string;
  readonly pushedAt: number;
}

export const imageRecords: RecordKind<ImageRecord> = defineRecordKind<ImageRecord>(
  resourceKinds.image,
  "Pushed images",
  { name: "", os: "", architecture: "", blobs: "", pushedAt: 0 },
);

export interface TagRecord {
  readonly name: string;
  readonly digest: string;
}

export const tagRecords: RecordKind<TagRecord> = defineRecordKind<TagRecord>(
  resourceKinds.imageTag,
  "The names of pushed images",
  { name: "", digest: "" },
);

/** Tags are case-sensitive, and resource names are not. */
export function tagKey(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `^${letter.toLowerCase()}`);
}

export function formatBlobs(blobs: readonly Blob[]): string {
  return blobs.map(({ digest, size }) => `${digest}=${size}`).join(",");
}

/** Any client can write a record, and a digest becomes a file name, so invalid entries are dropped. */
export function parseBlobs({ blobs }: ImageRecord): readonly Blob[] {
  return blobs.split(",").flatMap((entry) => {
    const [digest, size = ""] = entry.split("=");
    return isDigest(digest) && /^\d{1,15}$/.test(size) ? [{ digest, size: Number(size) }] : [];
  });
}
