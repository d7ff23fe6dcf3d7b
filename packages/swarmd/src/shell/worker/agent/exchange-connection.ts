import type { EngineAnswer, EngineRequest, ExchangeNotice } from "@swarmkit/proto/types";

/** The node's end of the stream for one proxied engine request. */
export interface ExchangeLine {
  /** Resolves when the stream can accept more data or has closed. */
  send(answer: EngineAnswer): Promise<void>;
  /** Marks the response as complete. */
  finish(): void;
  /** Aborts the request. */
  cancel(): void;
  /** Ends when the stream closes. Throws if the stream fails. */
  readonly responses: AsyncIterable<EngineRequest>;
}

/** The agent's connection for proxied engine requests, to the manager of its current session. */
export interface ExchangeConnection {
  /** Streams notices of requests for this node. Aborting the signal ends the iteration. */
  notices(signal: AbortSignal): AsyncIterable<ExchangeNotice>;
  /** Opens the stream for one request. Aborting the signal cancels it. */
  open(signal: AbortSignal): Promise<ExchangeLine>;
}
