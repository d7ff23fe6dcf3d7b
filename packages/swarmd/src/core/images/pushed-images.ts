// Records and finds the images that users have pushed to the swarm.
import type { Platform } from "@swarmkit/proto/types";
import { isTerminal, parseImageName } from "@swarmkit/spec";
import {
  type Blob,
  findPushedDigest,
  findUsers,
  formatBlobs,
  type ImageRecord,
  imageRecords,
  isPushedImage,
  listOwners,
  parseBlobs,
  tagKey,
  tagRecords,
  toPushedName,
} from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { findRecord, listRecords, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { type ImageScope, listTagged, mayStackUse, swarmScope } from "./image-owners.ts";
import { findRunningDigests } from "./remove-image.ts";

export { removeImage } from "./remove-image.ts";

import { listImages } from "@swarmkit/spec/pods";

/** An image that has lost its name to a later push may still be about to be deployed. */
export const untaggedKeptMs: Millis = 60 * 60_000;
/** Bounds the size of the store. */
const imagesMax = 2000;
/** Applies to the images of a deployer's stacks together, and to their names, so that others can still push. */
export const deployerImagesMax = 500;

export interface PushedImage {
  readonly name: string;
  readonly digest: string;
  readonly platform: Platform;
  /** The manifest comes first. */
  readonly blobs: readonly Blob[];
}

/** Who gets an image and its name. */
export interface ImageTarget extends ImageScope {
  /** See `CommitImageRequest` for both. */
  readonly isShared?: boolean;
  readonly isBuild?: boolean;
}

export function recordImage(
  transaction: WriteTransaction,
  image: PushedImage,
  now: Millis,
  target: ImageTarget = swarmScope,
): Outcome<undefined> {
  const { blobs, digest, name, platform } = image;
  const { granted, stack } = target;
  const allowed = checkTarget(target);
  if (!allowed.ok) return allowed;
  const problem = findExceededLimit(transaction, image, target);
  if (problem !== undefined)
    return refuse(
      "failed-precondition",
      `${problem}, which is the limit; run 'swarmctl image prune'`,
    );
  const isSwarmWide = granted === undefined && (stack === "" || target.isBuild === true);
  const old = findRecord(transaction, imageRecords, digest);
  const owners = new Set(old && listOwners(old));
  if (stack !== "") owners.add(stack);
  const { architecture, os } = platform;
  putRecord(transaction, imageRecords, digest, {
    name: old === undefined || granted === undefined ? name : old.name,
    os,
    architecture,
    blobs: formatBlobs(blobs),
    pushedAt: now,
    stacks: [...owners].join(),
    isShared: old?.isShared === true || (stack === "" && target.isShared === true),
    isPrivate: !isSwarmWide && old?.isPrivate !== false,
  });
  const tag = { name, digest, stack: "", builtFor: "", pushedAt: now };
  if (isSwarmWide) putRecord(transaction, tagRecords, tagKey(name), { ...tag, builtFor: stack });
  if (stack !== "") putRecord(transaction, tagRecords, tagKey(name, stack), { ...tag, stack });
  return succeed(undefined);
}

export function checkTarget({ granted, stack }: ImageScope): Outcome<undefined> {
  if (stack === "" && granted !== undefined) {
    const remedy = `use --stack with one of ${granted.join(", ")}`;
    return refuse("invalid-argument", `a deployer's image must belong to a stack; ${remedy}`);
  }
  if (/^[\w.-]{0,255}$/.test(stack)) return succeed(undefined);
  return refuse("invalid-argument", "a stack's name can have only letters, digits, ., - and _");
}

function findExceededLimit(
  view: ReadView,
  { digest, name }: PushedImage,
  { granted, stack }: ImageScope,
): string | undefined {
  const images = listRecords(view, imageRecords);
  if (!images.has(digest) && images.size >= imagesMax) return `the swarm has ${imagesMax} images`;
  if (granted === undefined) return undefined;
  const otherImages = [...images].filter(
    ([key, record]) => key !== digest && listOwners(record).some((one) => granted.includes(one)),
  );
  if (otherImages.length >= deployerImagesMax)
    return `your stacks have ${deployerImagesMax} images`;
  const otherNames = [...listRecords(view, tagRecords, "@")].filter(
    ([key, tag]) => key !== tagKey(name, stack) && granted.includes(tag.stack),
  );
  if (otherNames.length < deployerImagesMax) return undefined;
  return `your stacks have ${deployerImagesMax} image names`;
}

/** A pushed image takes precedence over one of the same name in a registry, unless the reference names another digest. */
export function findPushedImage(
  view: ReadView,
  reference: string,
  scope: ImageScope = swarmScope,
): PushedImage | undefined {
  const tagged = toPushedName(reference);
  const pinned = parseImageName(reference)?.digest;
  const digests = pinned ? [pinned] : tagged ? listTagged(view, tagged, scope) : [];
  for (const digest of digests) {
    const record = findRecord(view, imageRecords, digest);
    if (record === undefined) continue;
    // A registry can have the same manifest, so an administrator gets a stack's image elsewhere only by its full name.
    const isOpen = scope.granted === undefined && (!record.isPrivate || isPushedImage(reference));
    if (!isOpen && !mayStackUse(view, scope.stack, digest, record)) continue;
    const { architecture, os } = record;
    const platform = { architecture, os };
    return { name: tagged ?? record.name, digest, platform, blobs: parseBlobs(record) };
  }
  return undefined;
}

/** Docker's clients look an image up without naming a stack, so a name is found only if the stack makes no difference. */
export function findUnambiguousImage(
  view: ReadView,
  reference: string,
  { granted }: ImageScope,
): PushedImage | undefined {
  const name = toPushedName(reference);
  const tags = [...listRecords(view, tagRecords, "@").values()].filter((tag) => tag.name === name);
  const stacks = granted ?? ["", ...tags.map(({ stack }) => stack)];
  // A deployer's service is refused if it gets the image of another stack, and an administrator's is not.
  const found = stacks
    .map((stack) => findPushedImage(view, reference, { stack, granted }))
    .filter((image) => image !== undefined || granted === undefined);
  return new Set(found.map((image) => image?.digest)).size === 1 ? found[0] : undefined;
}

/** Returns the digests of the blobs that a stack has already, in its own images and the shared ones. */
export function listStackBlobs(view: ReadView, stack: string): ReadonlySet<string> {
  const images = [...listRecords(view, imageRecords).values()].filter(
    (record) => record.isShared || listOwners(record).includes(stack),
  );
  return new Set(images.flatMap(parseBlobs).map(({ digest }) => digest));
}

/** Returns the images without a name or a user, and how many more may become garbage without a change to the store. */
export function findGarbage(
  view: ReadView,
  now: Millis,
): { readonly digests: readonly string[]; readonly waitingCount: number } {
  const tagged = new Set([...listRecords(view, tagRecords).values()].map(({ digest }) => digest));
  const untagged = [...listRecords(view, imageRecords)].filter(([digest]) => !tagged.has(digest));
  if (untagged.length === 0) return { digests: [], waitingCount: 0 };
  const users = findUsers(view.find("service", { by: "all" }), listRecords(view, stackRecords));
  const unused = untagged.filter(([digest]) => !users.has(digest));
  const running = unused.length === 0 ? new Set() : findRunningDigests(view);
  const isDue = ([digest, { pushedAt }]: readonly [string, ImageRecord]): boolean =>
    !running.has(digest) && pushedAt + untaggedKeptMs <= now;
  const digests = unused.filter(isDue).map(([digest]) => digest);
  return { digests, waitingCount: unused.length - digests.length };
}

/** Returns the size of every blob that an image needs, by digest. */
export function listBlobs(view: ReadView): ReadonlyMap<string, number> {
  const blobs = [...listRecords(view, imageRecords).values()].flatMap(parseBlobs);
  return new Map(blobs.map(({ digest, size }) => [digest, size]));
}

/** A worker may read only the images of its own tasks, and the one that the leader has asked it to pull ahead. */
export function mayWorkerRead(
  view: ReadView,
  nodeId: string,
  imageDigest: string,
  digest: string,
  pulledAhead = "",
): boolean {
  const record = findRecord(view, imageRecords, imageDigest);
  if (record === undefined || !parseBlobs(record).some((blob) => blob.digest === digest))
    return false;
  if (findPushedDigest(pulledAhead) === imageDigest) return true;
  return view
    .find("task", { by: "node", nodeId })
    .some(
      ({ spec, status }) =>
        !isTerminal(status.state) && listImages(spec).map(findPushedDigest).includes(imageDigest),
    );
}
