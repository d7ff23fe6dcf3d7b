import type {
  PublishLogsMessage,
  PublishLogsResponse,
  SubscriptionMessage,
} from "@swarmkit/proto/types";

/** A stream of log messages to the manager. Messages sent after it closes are dropped. */
export interface LogPublication {
  send(message: PublishLogsMessage): void;
  /** Resolves when the stream can accept more data or has closed. */
  drained(): Promise<void>;
  /** Closes the sending side of the stream. */
  finish(): void;
  /** Settles when either side closes the stream. */
  readonly response: Promise<PublishLogsResponse>;
}

/** The agent's connection to the log broker, on the manager of its current session. */
export interface LogBrokerConnection {
  /** Lasts as long as the session. Aborting the signal cancels the RPC and ends the iteration. */
  subscriptions(signal: AbortSignal): AsyncIterable<SubscriptionMessage>;
  /** Opens a log stream. Aborting the signal cancels it. */
  publish(signal: AbortSignal): LogPublication;
}
