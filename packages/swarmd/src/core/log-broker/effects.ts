import type { LogMessage, PublishLogsMessage, SubscriptionMessage } from "@swarmkit/proto/types";
import type { ApiCode } from "../lib/outcome.ts";

/** Identifies a client's or node's stream. The shell assigns the IDs and never reuses one. */
export type LogStreamId = number;

/** Actions that the shell must perform, in order. */
export type LogBrokerEffect =
  /** Sends a message on a node's subscription stream. */
  | {
      readonly kind: "subscription";
      readonly streamId: LogStreamId;
      readonly message: SubscriptionMessage;
    }
  /** Closes a node's subscription stream. The broker has already dropped it. */
  | {
      readonly kind: "close-listener";
      readonly streamId: LogStreamId;
      readonly code: ApiCode;
      readonly message: string;
    }
  /** Completes a node's publish stream, because no more of its output is needed. */
  | { readonly kind: "end-publication"; readonly streamId: LogStreamId }
  /**
   * Closes a subscriber's stream after all earlier output has been sent, with the warning if there is one. The broker
   * has already dropped the stream.
   */
  | {
      readonly kind: "end-subscriber";
      readonly streamId: LogStreamId;
      readonly warning: string | undefined;
    };

export type LogBrokerEffects = readonly LogBrokerEffect[];

/** A message received on a node's publish stream. */
export interface PublishInput {
  readonly streamId: LogStreamId;
  /** Taken from the caller's certificate. */
  readonly nodeId: string;
  readonly message: PublishLogsMessage;
}

/** Log messages to deliver to a subscriber. */
export interface Delivery {
  readonly subscriberId: LogStreamId;
  readonly messages: readonly LogMessage[];
}
