// The leader's part of image collection: approves the images that a node proposes to remove.
import type { JudgeImagesRequest, PulledImage, TaskSpec } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import {
  findPushedDigest,
  imageRecords,
  keepImagesPolicy,
  matchNeededImages,
  parseBlobs,
} from "@swarmkit/spec/images";
import { readPolicy } from "@swarmkit/spec/policies";
import { stackRecords } from "@swarmkit/spec/releases";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { namesPerImageMax, pulledImagesMax } from "../model/pulled-images.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

export interface UnneededImage {
  readonly id: string;
  /** The digests of the blobs that the swarm must have to serve the image again. */
  readonly blobs: readonly string[];
}

/** `announced` are the specs that deployments are about to write. */
export function findUnneededImages(
  { images }: JudgeImagesRequest,
  view: ReadView,
  announced: readonly TaskSpec[] = [],
): Outcome<readonly UnneededImage[]> {
  if (
    images.length > pulledImagesMax ||
    images.some(({ names }) => names.length > namesPerImageMax)
  ) {
    const limit = `${pulledImagesMax} images with ${namesPerImageMax} names each`;
    return refuse("invalid-argument", `a request can have at most ${limit}`);
  }
  const cluster = findCluster(view);
  if (cluster === undefined || readPolicy(keepImagesPolicy, cluster.spec)) return succeed([]);
  const records = listRecords(view, stackRecords);
  const isOfService = matchNeededImages(
    view.find("service", { by: "all" }),
    records,
    announced.map((spec) => ({ spec })),
  );
  const rest = images.filter(({ id, names }) => !isOfService([id, ...names]));
  // A node with a full disk proposes the same images repeatedly, so avoid the scan of all tasks.
  if (rest.length === 0) return succeed([]);
  const tasks = view.find("task", { by: "all" }).filter(({ status }) => !isTerminal(status.state));
  const isOfTask = matchNeededImages([], records, tasks);
  const unneeded = rest.filter(({ id, names }) => !isOfTask([id, ...names]));
  return succeed(unneeded.flatMap((image) => withBlobs(view, image) ?? []));
}

function withBlobs(view: ReadView, { id, source }: PulledImage): UnneededImage | undefined {
  const pushed = findPushedDigest(source);
  if (pushed === undefined) return { id, blobs: [] };
  const record = findRecord(view, imageRecords, pushed);
  return record && { id, blobs: parseBlobs(record).map(({ digest }) => digest) };
}
