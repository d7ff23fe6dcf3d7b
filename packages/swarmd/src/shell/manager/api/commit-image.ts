// Checks a pushed image on the leader, replicates its blobs and records it.
import type { CommitImageRequest, CommitImageResponse } from "@swarmkit/proto/types";
import {
  type Blob,
  blobsOf,
  findUnrunnable,
  metadataBytesMax,
  parseManifest,
  parsePlatform,
  toPushedName,
  toPushedReference,
} from "@swarmkit/spec/images";
import { toImageScope } from "../../../core/images/image-owners.ts";
import { checkTarget, listStackBlobs, recordImage } from "../../../core/images/pushed-images.ts";
import { authorOf } from "../../../core/model/author.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { BlobPeers } from "../images/blob-peers.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { BlobApi } from "./blob-api.ts";
import type { Call } from "./call.ts";

export interface CommitImageOptions {
  readonly store: Pick<StoreClient, "view" | "write">;
  readonly blobs: Pick<BlobApi, "find" | "prove" | "readText" | "replicate">;
  readonly peers: Pick<BlobPeers, "replicate">;
  readonly wallNow: () => number;
}

export async function commitImage(
  request: CommitImageRequest,
  { caller, signal }: Pick<Call, "caller" | "signal">,
  { blobs: local, peers, store, wallNow }: CommitImageOptions,
): Promise<CommitImageResponse> {
  const scope = toImageScope(caller.principal, request.stack);
  unwrap(checkTarget(scope));
  const isDeployer = scope.granted !== undefined;
  const known = isDeployer ? listStackBlobs(store.view(), scope.stack) : undefined;
  // Digests are no secret: every service spec has that of its manifest.
  const checkProof = async (blob: Blob): Promise<void> => {
    if (known?.has(blob.digest) ?? true) return;
    const proof = request.proofs[blob.digest];
    if (proof !== undefined && proof === (await local.prove(blob, signal))) return;
    const why = "a deployer can push only data that it has, and a proof is missing or wrong";
    throw new RefusalError("permission-denied", `proofs: ${why}`);
  };
  const name = toPushedName(request.name);
  const { digest = "", size = Infinity } = request.manifest ?? {};
  if (name === undefined) throw invalid(`"${request.name}" is not an image name with a tag`);
  if (known?.has(digest) === false && Object.keys(request.proofs).length === 0)
    return { image: "", needsProofs: true };
  await checkProof({ digest, size });
  const manifest =
    size <= metadataBytesMax ? parseManifest(await local.readText({ digest, size })) : undefined;
  if (manifest === undefined) throw invalid("the image's manifest is invalid");
  for (const blob of blobsOf(manifest)) await checkProof(blob);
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
  const target = { ...scope, isShared: request.isShared, isBuild: request.isBuild };
  // The connection of a revoked user is closed, possibly during the replication.
  if (isDeployer) signal.throwIfAborted();
  unwrap(
    await store.write(
      (transaction) =>
        recordImage(transaction, { name, digest, platform, blobs }, wallNow(), target),
      authorOf(caller.principal),
    ),
  );
  return { image: toPushedReference(name, digest), needsProofs: false };
}

function invalid(message: string): RefusalError {
  return new RefusalError("invalid-argument", message);
}
