// Lets a volume request exchange its data with the move's other node instead of the leader. The leader's request stays
// open meanwhile, so whatever cancels it closes the link too.
import type { Socket } from "node:net";
import type { Readable, Writable } from "node:stream";
import { finished } from "node:stream/promises";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { Millis } from "../../../core/lib/time.ts";
import { linkFailure, type VolumeResult } from "../../../core/local-data/volume-request.ts";
import { messageOf } from "../../base/message-of.ts";
import { ticketCharacters } from "../../grpc/direct-links.ts";
import type { Confined } from "./confined.ts";
import type { Bytes, Call } from "./disk.ts";
import { VolumeError } from "./volume-error.ts";

/**
 * TCP keepalive finds a partition sooner, but not while data is unacknowledged. This must be shorter than the interval of
 * rsync's keepalives, which count as activity even if they are lost.
 */
const silenceMsMax: Millis = 45_000;
/** How much may wait to be written in each direction. */
const queuedBytesMax = 2 ** 20;
/** A chunk below the minimum starts no batch, because rsync may be waiting for its answer. */
const batch = { bytesMin: 4096, bytesMax: 256 * 1024, delayMs: 4 } as const;
/** The probe's blocks grow only while they arrive quickly, so they never fill the queue of a slow network. */
const probeBlockBytes = [64, 128, 256, 512, 1024, 2048, 4096, 4096, 4096].map((kib) => kib * 1024);
const probeBlockMsMax: Millis = 300;
/** The fastest of the last blocks counts, because a busy CPU can delay any single one. */
const probeBlocksJudged = 3;

type LinkedCall = Call<"probe" | "send" | "receive">;

/** The first chunk tells the leader that the peer may connect. The result of `use` follows. */
async function* withLink(
  { links, query, signal }: LinkedCall,
  use: (link: Socket) => Promise<object>,
): AsyncGenerator<Uint8Array> {
  const { peer: peerId, ticket, dial: address } = query;
  if (links === undefined || !peerId || ticket?.length !== ticketCharacters)
    throw new VolumeError(
      400,
      `a link needs a peer and a ticket of ${ticketCharacters} characters`,
    );
  const opening = links.open({ peerId, ticket, address }, signal);
  opening.catch(() => undefined);
  yield Buffer.from("\n");
  const link = await opening.catch((error: unknown) => Promise.reject(toLinkError(error)));
  yield Buffer.from(JSON.stringify(await use(link).finally(() => link.destroy())));
}

export function sendOverLink(call: LinkedCall, start: () => Confined): Bytes {
  return withLink(call, async (link) => {
    const sender = start();
    try {
      await splice(link, sender);
      return {};
    } catch (error) {
      // A receiver that has left first knows the reason.
      throw link.readable ? error : toLinkError(error);
    } finally {
      // Closing now could discard rsync's last messages.
      await finished(link).catch(() => undefined);
    }
  });
}

export function receiveOverLink(call: LinkedCall, start: () => Confined): Bytes {
  return withLink(call, async (link): Promise<VolumeResult<"receive">> => {
    link.setTimeout(silenceMsMax, () => link.destroy(new Error("it has stalled")));
    await splice(link, start()).catch((error: unknown) => {
      throw link.errored ? toLinkError(link.errored) : error;
    });
    return { bytes: link.bytesRead };
  });
}

/** Measures the link from the original's node to the other one. */
export async function probe(call: Call<"probe">): Promise<Bytes> {
  return withLink(call, call.query.original ? sendBlocks : timeBlocks);
}

async function sendBlocks(link: Socket): Promise<object> {
  const zeros = Buffer.alloc(Math.max(...probeBlockBytes));
  const sizes = [...probeBlockBytes];
  for await (const _ of link) link.write(zeros.subarray(0, sizes.shift() ?? 0));
  return {};
}

async function timeBlocks(link: Socket): Promise<VolumeResult<"probe">> {
  const chunks: AsyncIterator<Buffer> = link[Symbol.asyncIterator]();
  const rates: number[] = [];
  for (const bytes of probeBlockBytes) {
    const start = performance.now();
    link.write("?");
    for (let left = bytes; left > 0;) {
      const next = await chunks.next();
      if (next.done) throw toLinkError("the peer closed it");
      left -= next.value.length;
    }
    const elapsedMs = performance.now() - start;
    const bytesPerSecond = (1000 * bytes) / elapsedMs;
    if (elapsedMs > probeBlockMsMax) return { bytesPerSecond };
    rates.push(bytesPerSecond);
  }
  return { bytesPerSecond: Math.max(...rates.slice(-probeBlocksJudged)) };
}

/** Settles only when the program has exited, so that the next pass never meets it. */
function splice(link: Socket, program: Confined): Promise<void> {
  pump(link, program.input);
  pump(program.output, link);
  return program.finished;
}

/** Unlike `pipe`, collects chunks into large writes. TLS delivers only 16 KiB at a time, and rsync 32 KiB. */
function pump(from: Readable, to: Writable): void {
  let batchedBytes = 0;
  let timer: NodeJS.Timeout | undefined;
  const flush = (): void => {
    clearTimeout(timer);
    batchedBytes = 0;
    to.uncork();
  };
  from.on("data", (chunk: Buffer) => {
    countBulkData(chunk);
    if (!to.writable) return;
    if (batchedBytes === 0) {
      to.cork();
      timer = setTimeout(flush, batch.delayMs);
    }
    to.write(chunk);
    batchedBytes += chunk.length;
    if (batchedBytes < batch.bytesMin || batchedBytes >= batch.bytesMax) flush();
    if (to.writableLength >= queuedBytesMax) from.pause();
  });
  for (const event of ["drain", "close"]) to.on(event, () => from.resume());
  const end = (): void => void to.end();
  finished(from.resume(), { writable: false }).then(end, end);
}

function toLinkError(cause: unknown): VolumeError {
  return new VolumeError(500, `${linkFailure}: ${messageOf(cause)}`);
}
