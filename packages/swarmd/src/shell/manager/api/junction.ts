// Connects the two ends of a proxied engine request on the leader: the client and the node.

import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { EngineAnswer, EngineRequest, EngineRequestHead } from "@swarmkit/proto/types";
import { pieceBytesMax } from "../../../core/engine-exchange/engine-limits.ts";
import { saidByNode } from "../../../core/engine-exchange/refusals.ts";
import { type Refusal, refuse } from "../../../core/lib/outcome.ts";
import { Interruption } from "../../base/interruption.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { Call } from "./call.ts";

/** The client did not send the complete request. */
const givenUp: Refusal = refuse("aborted", "the request was canceled");

export interface JunctionOptions {
  /** The first message, which contains the headers. */
  readonly first: EngineRequest;
  /** The remaining messages. */
  readonly requests: AsyncIterator<EngineRequest>;
  /** The error reported if the node's stream is interrupted. */
  readonly nodeLost: Refusal;
}

/** Flow control for the node's stream. */
export type Pace = Pick<Call, "drained" | "signal">;

/** Nothing is read ahead in either direction, so backpressure is end to end. */
export class Junction {
  readonly #options: JunctionOptions;
  readonly #node = Promise.withResolvers<AsyncIterator<EngineAnswer>>();
  /** One for each end. */
  readonly #interruptions = { asker: new Interruption(), node: new Interruption() };
  readonly #over = Promise.withResolvers<void>();
  #refusal: Refusal | undefined;

  constructor(options: JunctionOptions) {
    this.#options = options;
  }

  /** Ends the request on both sides. The client receives the refusal, if given. */
  end(refusal?: Refusal): void {
    this.#refusal ??= refusal;
    this.#interruptions.asker.interrupt();
    this.#interruptions.node.interrupt();
    this.#over.resolve();
  }

  /** Yields the node's response for the client. Throws a `RefusalError` if it is incomplete. */
  async *answers(): AsyncGenerator<EngineAnswer, void, undefined> {
    const { asker } = this.#interruptions;
    const node = await asker.until(this.#node.promise);
    for (;;) {
      const next =
        node === "interrupted" ? node : await asker.until(node.next()).catch(() => "lost" as const);
      if (next === "lost") throw toError(this.#refusal ?? this.#options.nodeLost);
      if (next === "interrupted") {
        if (this.#refusal !== undefined) throw toError(this.#refusal);
        return;
      }
      if (next.done) return;
      const { refusal, data } = next.value;
      if (refusal !== undefined) throw toError(saidByNode(refusal));
      checkPiece(data);
      if (data !== undefined) countBulkData(data);
      yield next.value;
    }
  }

  /** Sends the request to the node and receives its response. Resolves when the request finishes. */
  async carry(
    answers: AsyncIterator<EngineAnswer>,
    { drained, signal }: Pace,
    send: (request: EngineRequest) => void,
  ): Promise<void> {
    const leave = (): void => this.end(this.#options.nodeLost);
    signal.addEventListener("abort", leave, { once: true });
    this.#node.resolve(answers);
    try {
      await this.#passRequests(drained, send);
    } catch (error) {
      this.end(error instanceof RefusalError ? refuse(error.code, error.message) : givenUp);
    }
    await this.#over.promise;
    signal.removeEventListener("abort", leave);
  }

  /** Returns when the request has been sent in full or has been ended. */
  async #passRequests(
    drained: Pace["drained"],
    send: (request: EngineRequest) => void,
  ): Promise<void> {
    const { node } = this.#interruptions;
    const { first, requests } = this.#options;
    send(first);
    for (;;) {
      const next = await node.until(requests.next());
      if (next === "interrupted") return;
      if (next.done) throw toError(givenUp);
      const { data } = next.value;
      checkPiece(data);
      if (data !== undefined) countBulkData(data);
      if ((await node.until(drained())) === "interrupted") return;
      send(next.value);
      if (next.value.end !== undefined) return;
    }
  }
}

/** Reads the first message of a request, which must contain its headers. */
export async function takeFirst(
  requests: AsyncIterator<EngineRequest>,
): Promise<EngineRequest & { readonly head: EngineRequestHead }> {
  const first = await requests.next();
  if (!first.done && first.value.head !== undefined)
    return { ...first.value, head: first.value.head };
  throw new RefusalError(
    "invalid-argument",
    "the first message of a request must contain its headers",
  );
}

function checkPiece(data: Uint8Array | undefined): void {
  if (data === undefined || data.length <= pieceBytesMax) return;
  throw new RefusalError(
    "invalid-argument",
    `a chunk must not be larger than ${pieceBytesMax} bytes`,
  );
}

function toError({ code, message }: Refusal): RefusalError {
  return new RefusalError(code, message);
}
