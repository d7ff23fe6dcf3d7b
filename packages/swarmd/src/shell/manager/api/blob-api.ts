// Uploads, replicates and downloads the blobs of pushed images on this manager.
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { createZstdDecompress } from "node:zlib";
import type {
  BlobData,
  BlobState,
  FetchBlobRequest,
  FindBlobsRequest,
  FindBlobsResponse,
  FindMissingImagesResponse,
  JudgeImagesRequest,
  JudgeImagesResponse,
  PushBlobRequest,
  ReplicateBlobsRequest,
  TaskSpec,
} from "@swarmkit/proto/types";
import { type Blob, blobsMax, imageRecords, parseBlobs, proofPrefix } from "@swarmkit/spec/images";
import type { Caller } from "../../../core/ca/authorize.ts";
import { findUnneededImages } from "../../../core/images/node-images.ts";
import { listBlobs, mayWorkerRead } from "../../../core/images/pushed-images.ts";
import { listRecords } from "../../../core/records/records.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { BlobFiles } from "../images/blob-files.ts";
import type { BlobKeeper } from "../images/blob-keeper.ts";
import type { BlobPeers } from "../images/blob-peers.ts";

/** An upload blocks others of the same blob, and a client behind ssh can vanish without closing its connection. */
const stallMs = 60_000;
/** Each transfer holds a few MiB. */
const transfersMax = 64;
const chunkBytes = 64 * 1024;

export interface BlobApiOptions {
  readonly files: BlobFiles;
  readonly keeper: BlobKeeper;
  readonly peers: Pick<BlobPeers, "findLacking" | "replicate">;
  readonly view: () => ReadView;
  readonly pullAhead?: {
    /** Returns the image that the node has been asked to pull, if any. */
    findImage(nodeId: string): string | undefined;
    listAnnounced(): readonly TaskSpec[];
  };
}

export class BlobApi {
  readonly #options: BlobApiOptions;
  #transferCount = 0;

  constructor(options: BlobApiOptions) {
    this.#options = options;
  }

  async find({ digests }: FindBlobsRequest): Promise<FindBlobsResponse> {
    const { files, keeper } = this.#options;
    checkCount(digests);
    const blobs: BlobState[] = [];
    for (const digest of digests) {
      const state = await files.find(digest);
      keeper.lease(digest);
      blobs.push(state);
    }
    return { blobs };
  }

  async findMissingImages(): Promise<FindMissingImagesResponse> {
    const { files, peers, view } = this.#options;
    const absent: string[] = [];
    for (const digest of listBlobs(view()).keys())
      if (!(await files.find(digest)).isComplete) absent.push(digest);
    const lost = new Set(await peers.findLacking(absent));
    const missing = [...listRecords(view(), imageRecords)].filter(([, record]) =>
      parseBlobs(record).some(({ digest }) => lost.has(digest)),
    );
    return { digests: missing.map(([digest]) => digest) };
  }

  /** A restored swarm can have the record of an image without its blobs. A node's copy is then the last one. */
  async judgeImages(request: JudgeImagesRequest): Promise<JudgeImagesResponse> {
    const { files, pullAhead, view } = this.#options;
    const unneeded = findUnneededImages(request, view(), pullAhead?.listAnnounced());
    if (!unneeded.ok) throw new RefusalError(unneeded.code, unneeded.message);
    const absent = new Set<string>();
    for (const digest of new Set(unneeded.value.flatMap(({ blobs }) => blobs)))
      if (!(await files.find(digest)).isComplete) absent.add(digest);
    const removable = unneeded.value.filter(({ blobs }) => !blobs.some((it) => absent.has(it)));
    return { removableIds: removable.map(({ id }) => id) };
  }

  /** Starts replicating the blob right away, while the client sends the next one. */
  async push(requests: AsyncIterable<PushBlobRequest>): Promise<object> {
    const { files, keeper, peers } = this.#options;
    const messages = requests[Symbol.asyncIterator]();
    const { blob, offset } = (await messages.next()).value?.head ?? {};
    if (blob === undefined)
      throw new RefusalError("invalid-argument", "the first message must describe the blob");
    const end = this.#beginTransfer();
    try {
      await this.find({ digests: [blob.digest] });
      await files.write(blob, (receivedBytes) => {
        if (receivedBytes === offset) return decompress(messages);
        throw new RefusalError(
          "aborted",
          `this manager has ${receivedBytes} bytes of blob ${blob.digest}`,
        );
      });
    } finally {
      end();
    }
    keeper.lease(blob.digest);
    // Committing the image reports a failure.
    peers.replicate([blob]).catch(() => undefined);
    return {};
  }

  async replicate({ blobs }: ReplicateBlobsRequest): Promise<object> {
    checkCount(blobs);
    await this.find({ digests: blobs.map(({ digest }) => digest) });
    for (const blob of blobs) await this.#options.keeper.copy(blob);
    return {};
  }

  async *fetch(
    { digest, imageDigest, offset }: FetchBlobRequest,
    caller: Caller,
  ): AsyncGenerator<BlobData, void, undefined> {
    const { files, keeper, pullAhead, view } = this.#options;
    const isManager = caller.role === "swarm-manager";
    const pulledAhead = pullAhead?.findImage(caller.nodeId);
    if (!isManager && !mayWorkerRead(view(), caller.nodeId, imageDigest, digest, pulledAhead)) {
      throw new RefusalError("permission-denied", "the node has no task with this image");
    }
    const end = this.#beginTransfer();
    try {
      for await (const data of files.read(digest, offset)) yield { data };
    } catch (error) {
      // Replace a corrupt copy. Other managers ask for missing blobs in their own passes, so those must not start one.
      if (error instanceof RefusalError && (error.code === "data-loss" || !isManager))
        keeper.wake();
      throw error;
    } finally {
      end();
    }
  }

  /** Returns a manifest or an image configuration, which may be on another manager. */
  async readText(blob: Blob): Promise<string> {
    await this.replicate({ blobs: [blob] });
    const { receivedBytes } = await this.#options.files.find(blob.digest);
    if (receivedBytes !== blob.size)
      throw new RefusalError("invalid-argument", `blob ${blob.digest} has another size`);
    return await text(this.#options.files.read(blob.digest, 0));
  }

  /** Returns what a client that has the blob sends in `CommitImageRequest.proofs`. */
  async prove(blob: Blob, signal: AbortSignal): Promise<string> {
    await this.replicate({ blobs: [blob] });
    const hash = createHash("sha256").update(proofPrefix);
    const end = this.#beginTransfer();
    try {
      for await (const chunk of this.#options.files.read(blob.digest, 0)) {
        signal.throwIfAborted();
        hash.update(chunk);
      }
    } finally {
      end();
    }
    return hash.digest("hex");
  }

  #beginTransfer(): () => void {
    if (this.#transferCount >= transfersMax) {
      throw new RefusalError(
        "resource-exhausted",
        `this manager is busy with ${transfersMax} image transfers`,
      );
    }
    this.#transferCount += 1;
    return () => {
      this.#transferCount -= 1;
    };
  }
}

function checkCount({ length }: readonly unknown[]): void {
  if (length > blobsMax)
    throw new RefusalError("invalid-argument", `a request can have at most ${blobsMax} blobs`);
}

async function* decompress(
  messages: AsyncIterator<PushBlobRequest>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const output = createZstdDecompress({ chunkSize: chunkBytes });
  const timer = setTimeout(
    () => output.destroy(new RefusalError("aborted", "the upload has stalled")),
    stallMs,
  );
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    for (let next = await messages.next(); !next.done; next = await messages.next()) {
      timer.refresh();
      if (next.value.data?.length) yield next.value.data;
    }
  }
  const input = Readable.from(read(), { objectMode: false }).on("error", (error) =>
    output.destroy(error),
  );
  try {
    for await (const chunk of input.pipe(output)) {
      timer.refresh();
      yield chunk;
    }
  } catch (error) {
    const isMalformed = String((error as NodeJS.ErrnoException).code).startsWith("ZSTD_");
    throw isMalformed
      ? new RefusalError("invalid-argument", "the data is not a Zstandard stream")
      : error;
  } finally {
    clearTimeout(timer);
    input.destroy();
  }
}
