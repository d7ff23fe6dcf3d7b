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
  /** The stacks for which the image was pushed, separated by commas. See `listOwners`. */
  readonly stacks: string;
  /** Whether an administrator has shared the image with all stacks. */
  readonly isShared: boolean;
  /** Whether the image has had names only in stacks. */
  readonly isPrivate: boolean;
}

export const imageRecords: RecordKind<ImageRecord> = defineRecordKind<ImageRecord>(
  resourceKinds.image,
  "Pushed images",
  {
    name: "",
    os: "",
    architecture: "",
    blobs: "",
    pushedAt: 0,
    stacks: "",
    isShared: false,
    isPrivate: false,
  },
);

/** Keyed by `tagKey`. */
export interface TagRecord {
  readonly name: string;
  readonly digest: string;
  /** The only stack in which the name resolves. Empty for a swarm-wide name. */
  readonly stack: string;
  /** For a swarm-wide name, the stack whose deployment built the image, if any. */
  readonly builtFor: string;
  /** Makes every push change the record, whose version orders the pushes of a name. */
  readonly pushedAt: number;
}

export const tagRecords: RecordKind<TagRecord> = defineRecordKind<TagRecord>(
  resourceKinds.imageTag,
  "The names of pushed images",
  { name: "", digest: "", stack: "", builtFor: "", pushedAt: 0 },
);

/** No image name starts with `@`, so earlier releases keep a stack's image but never resolve its name. */
export function tagKey(name: string, stack = ""): string {
  const key = stack === "" ? name : `@${stack}@${name}`;
  // Tags are case-sensitive, and resource names are not.
  return key.replace(/[A-Z]/g, (letter) => `^${letter.toLowerCase()}`);
}

export function listOwners({ stacks }: ImageRecord): readonly string[] {
  return stacks === "" ? [] : stacks.split(",");
}

export function formatBlobs(blobs: readonly Blob[]): string {
  return blobs.map(({ digest, size }) => `${digest}=${size}`).join(",");
}

/** Any client can write a record, and a digest becomes a file name, so invalid entries are dropped. */
export function parseBlobs({ blobs }: Pick<ImageRecord, "blobs">): readonly Blob[] {
  return blobs.split(",").flatMap((entry) => {
    const [digest, size = ""] = entry.split("=");
    return isDigest(digest) && /^\d{1,15}$/.test(size) ? [{ digest, size: Number(size) }] : [];
  });
}
