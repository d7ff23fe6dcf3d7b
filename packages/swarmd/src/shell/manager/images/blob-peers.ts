// The other managers, as holders of blobs.
import { services } from "@swarmkit/proto";
import { type Blob, blobsMax } from "@swarmkit/spec/images";
import { storesImages } from "@swarmkit/spec/policies";
import type { ClusterMember } from "../../../core/model/cluster-member.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { RpcClient, type Trust } from "../../grpc/client/client.ts";
import type { BlobHolder } from "../../grpc/client/fetch-blob.ts";

/** Only a manager that hangs takes this long: a transfer that stalls fails by itself. */
const replicationTimeoutMs = 60 * 60_000;
/** A user waits for the result, and a manager that is down must not make the command time out. */
const lookupTimeoutMs = 3000;

interface Peer extends BlobHolder {
  readonly name: string;
}

export interface BlobPeersOptions {
  readonly nodeId: string;
  readonly members: () => readonly ClusterMember[];
  readonly view: () => ReadView;
  readonly trust: () => Trust;
  /** Aborted when this manager stops. */
  readonly signal: AbortSignal;
}

export class BlobPeers {
  readonly #options: BlobPeersOptions;

  constructor(options: BlobPeersOptions) {
    this.#options = options;
  }

  /** Omits the managers that run Docker or an older swarmd. The reachable ones come first. */
  list(): readonly Peer[] {
    const { members, nodeId, trust, view } = this.#options;
    const others = members().filter((member) => member.nodeId !== nodeId);
    const isReachable = ({ reachability }: ClusterMember): number =>
      Number(reachability === "REACHABLE");
    return others
      .toSorted((left, right) => isReachable(right) - isReachable(left))
      .flatMap(({ addr: address, nodeId: id }) => {
        const node = view().get("node", id);
        return node && storesImages(node) ? [{ address, name: hostOf(node), trust: trust() }] : [];
      });
  }

  /** Resolves when the peers that have the blobs form a majority with this manager. The others continue to copy. */
  replicate(blobs: readonly Blob[]): Promise<void> {
    const peers = this.list();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    let missingCount = Math.floor((peers.length + 1) / 2);
    const toleratedCount = peers.length - missingCount;
    const failures: string[] = [];
    if (missingCount === 0) resolve();
    for (const peer of peers) {
      this.#replicateTo(peer, blobs).then(
        () => {
          missingCount -= 1;
          if (missingCount === 0) resolve();
        },
        (error: Error) => {
          failures.push(`${peer.name}: ${error.message}`);
          if (failures.length <= toleratedCount) return;
          reject(
            new RefusalError(
              "failed-precondition",
              `too few managers could store the image (${failures.join("; ")})`,
            ),
          );
        },
      );
    }
    return promise;
  }

  /** Returns the blobs that every peer is known to lack. A peer that does not respond may have any of them. */
  async findLacking(digests: readonly string[]): Promise<readonly string[]> {
    let lacking = digests;
    for (const { address, trust } of this.list()) {
      if (lacking.length === 0) break;
      const client = new RpcClient(address, trust);
      try {
        lacking = await findLackingOn(client, lacking);
      } catch {
        return [];
      } finally {
        client.close();
      }
    }
    return lacking;
  }

  async #replicateTo({ address, trust }: Peer, blobs: readonly Blob[]): Promise<void> {
    const { signal } = this.#options;
    const client = new RpcClient(address, trust);
    const close = (): void => client.close();
    signal.addEventListener("abort", close, { once: true });
    try {
      await client.call(
        services.Blobs.ReplicateBlobs,
        { blobs },
        { timeoutMs: replicationTimeoutMs },
      );
    } finally {
      signal.removeEventListener("abort", close);
      close();
    }
  }
}

async function findLackingOn(
  client: RpcClient,
  all: readonly string[],
): Promise<readonly string[]> {
  const lacking: string[] = [];
  for (let start = 0; start < all.length; start += blobsMax) {
    const digests = all.slice(start, start + blobsMax);
    const { blobs } = await client.call(
      services.Blobs.FindBlobs,
      { digests },
      { timeoutMs: lookupTimeoutMs },
    );
    lacking.push(...digests.filter((_, index) => blobs[index]?.isComplete !== true));
  }
  return lacking;
}
