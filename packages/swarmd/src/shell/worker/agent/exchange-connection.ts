import type { EngineAnswer, EngineRequest, ExchangeNotice } from "@swarmkit/proto/types";
import type { Conversation } from "../../grpc/client/conversation.ts";

/** The node's end of the stream for one proxied engine request. */
export type ExchangeLine = Conversation<EngineAnswer, EngineRequest>;

/** The agent's connection for proxied engine requests, to the manager of its current session. */
export interface ExchangeConnection {
  /** Streams notices of requests for this node. Aborting the signal ends the iteration. */
  notices(signal: AbortSignal): AsyncIterable<ExchangeNotice>;
  /** Opens the stream for one request. Aborting the signal cancels it. */
  open(signal: AbortSignal): Promise<ExchangeLine>;
}
