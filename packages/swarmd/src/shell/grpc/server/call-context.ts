// How the server identifies the client of a call, and what it passes to the handler.
import type { AuthorizationContext, Caller, Peer } from "../../../core/ca/authorize.ts";

/** The context passed to a handler along with the request. */
export interface CallContext {
  readonly caller: Caller;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
  /**
   * Resolves when the client has read most of the stream or has disconnected. Handlers that send a lot must await it,
   * because a stream with too many queued messages is aborted.
   */
  readonly drained: () => Promise<void>;
}

/** Provides the identity of clients and the context for authorizing them. */
export interface Gate {
  readonly context: AuthorizationContext;
  /** Returns the peer at a call's address, or undefined if its connection has closed. */
  peerOf(address: string): Peer | undefined;
}
