// Records, finds and removes the images that users have pushed to the swarm.
import type { Platform, RemoveImageRequest } from "@swarmkit/proto/types";
import { isTerminal, parseImageName } from "@swarmkit/spec";
import {
  type Blob,
  findPushedDigest,
  findUsers,
  formatBlobs,
  type ImageRecord,
  imageRecords,
  isPushedImage,
  listImageUses,
  parseBlobs,
  tagKey,
  tagRecords,
  toPushedName,
} from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { findRecord, listRecords, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** An image that has lost its name to a later push may still be about to be deployed. */
export const untaggedKeptMs: Millis = 60 * 60_000;
/** Bounds the size of the store. */
export const imagesMax = 2000;

export interface PushedImage {
  readonly name: string;
  readonly digest: string;
  readonly platform: Platform;
  /** The manifest comes first. */
  readonly blobs: readonly Blob[];
}

export function recordImage(
  transaction: WriteTransaction,
  image: PushedImage,
  now: Millis,
): Outcome<undefined> {
  const { blobs, digest, name, platform } = image;
  const images = listRecords(transaction, imageRecords);
  if (!images.has(digest) && images.size >= imagesMax) {
    return refuse(
      "failed-precondition",
      `the swarm has ${imagesMax} images, which is the limit; run 'swarmctl image prune'`,
    );
  }
  const { architecture, os } = platform;
  putRecord(transaction, imageRecords, digest, {
    name,
    os,
    architecture,
    blobs: formatBlobs(blobs),
    pushedAt: now,
  });
  putRecord(transaction, tagRecords, tagKey(name), { name, digest });
  return succeed(undefined);
}

/** A pushed image takes precedence over one of the same name in a registry, unless the reference names another digest. */
export function findPushedImage(view: ReadView, reference: string): PushedImage | undefined {
  const tagged = toPushedName(reference);
  const digest =
    parseImageName(reference)?.digest ??
    (tagged && findRecord(view, tagRecords, tagKey(tagged))?.digest);
  const record = digest ? findRecord(view, imageRecords, digest) : undefined;
  if (!digest || record === undefined) return undefined;
  const { architecture, os } = record;
  return {
    name: tagged ?? record.name,
    digest,
    platform: { architecture, os },
    blobs: parseBlobs(record),
  };
}

export function removeImage(
  transaction: WriteTransaction,
  request: RemoveImageRequest,
): Outcome<object> {
  const name = request.name === "" ? undefined : (toPushedName(request.name) ?? request.name);
  const digest =
    name === undefined ? request.digest : findRecord(transaction, tagRecords, tagKey(name))?.digest;
  if (digest === undefined || findRecord(transaction, imageRecords, digest) === undefined) {
    return refuse("not-found", `image ${name ?? digest} not found`);
  }
  const tags = [...listRecords(transaction, tagRecords)].filter(([, tag]) => tag.digest === digest);
  const removed = tags.filter(([, tag]) => name === undefined || tag.name === name);
  // Without the name, the next deployment would look for the image in a public registry.
  const isLast = removed.length === tags.length;
  const services = transaction.find("service", { by: "all" });
  const uses = listImageUses(services, listRecords(transaction, stackRecords)).filter(
    ({ image }) => findPushedDigest(image) === digest && (isLast || toPushedName(image) === name),
  );
  if (uses.length > 0) {
    const users = [...new Set(uses.map(({ service }) => service))].sort();
    const state = findUsers(services).has(digest) ? "in use by" : "kept for a stack rollback of";
    return refuse(
      "failed-precondition",
      `image ${name ?? digest} is ${state} the following services: ${users.join(", ")}`,
    );
  }
  for (const [key] of removed) removeRecord(transaction, tagRecords, key);
  const isGone = isLast && !findRunningDigests(transaction).has(digest);
  if (isGone) removeRecord(transaction, imageRecords, digest);
  return succeed({});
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

/** A worker may read only the images of its own tasks. */
export function mayWorkerRead(
  view: ReadView,
  nodeId: string,
  imageDigest: string,
  digest: string,
): boolean {
  const record = findRecord(view, imageRecords, imageDigest);
  if (record === undefined || !parseBlobs(record).some((blob) => blob.digest === digest))
    return false;
  return view
    .find("task", { by: "node", nodeId })
    .some(
      ({ spec, status }) =>
        !isTerminal(status.state) && findPushedDigest(spec.container?.image ?? "") === imageDigest,
    );
}

/** After several paused updates, a task can be older than its service's previous spec. */
function findRunningDigests(view: ReadView): ReadonlySet<string | undefined> {
  const images = view
    .find("task", { by: "all" })
    .filter(({ status }) => !isTerminal(status.state))
    .map(({ spec }) => spec.container?.image ?? "");
  return new Set(images.filter(isPushedImage).map(findPushedDigest));
}
