// Checks a pushed image on the leader, replicates its blobs and records it.
import type { CommitImageRequest, CommitImageResponse } from "@swarmkit/proto/types";
import {
  blobsOf,
  findUnrunnable,
  metadataBytesMax,
  parseManifest,
  parsePlatform,
  toPushedName,
  toPushedReference,
} from "@swarmkit/spec/images";
import { recordImage } from "../../../core/images/pushed-images.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { BlobPeers } from "../images/blob-peers.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { BlobApi } from "./blob-api.ts";

export interface CommitImageOptions {
  readonly store: Pick<StoreClient, "view" | "write">;
  readonly blobs: Pick<BlobApi, "find" | "readText" | "replicate">;
  readonly peers: Pick<BlobPeers, "replicate">;
  readonly wallNow: () => number;
}

export async function commitImage(
  request: CommitImageRequest,
  { blobs: local, peers, store, wallNow }: CommitImageOptions,
): Promise<CommitImageResponse> {
  const name = toPushedName(request.name);
  const { digest = "", size = Infinity } = request.manifest ?? {};
  if (name === undefined) throw invalid(`"${request.name}" is not an image name with a tag`);
  const manifest =
    size <= metadataBytesMax ? parseManifest(await local.readText({ digest, size })) : undefined;
  if (manifest === undefined) throw invalid("the image's manifest is invalid");
  const platform = parsePlatform(await local.readText(manifest.config));
  if (platform === undefined) throw invalid("the image's configuration names no platform");
  const problem = findUnrunnable(
    platform,
    manifest.layers,
    store.view().find("node", { by: "all" }),
  );
  if (problem !== undefined)
    throw new RefusalError("failed-precondition", `${problem.why}; ${problem.remedy}`);
  const blobs = [{ digest, size }, ...blobsOf(manifest)];
  await Promise.all([local.replicate({ blobs }), peers.replicate(blobs)]);
  const stored = await local.find({ digests: blobs.map((blob) => blob.digest) });
  if (stored.blobs.some(({ receivedBytes }, index) => receivedBytes !== blobs[index]?.size)) {
    throw invalid("the image's manifest has the wrong size for a layer");
  }
  unwrap(
    await store.write((transaction) =>
      recordImage(transaction, { name, digest, platform, blobs }, wallNow()),
    ),
  );
  return { image: toPushedReference(name, digest) };
}

function invalid(message: string): RefusalError {
  return new RefusalError("invalid-argument", message);
}
