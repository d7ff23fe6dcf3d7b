import type { Refusal } from "../lib/outcome.ts";

/** Identifies the stream on which a node is notified of exchanges. The shell assigns the IDs and never reuses one. */
export type ListenerId = number;

/** Actions that the shell must perform, in order. */
export type ExchangeEffect =
  /** Tells a node to open its stream for an exchange, or to cancel the exchange. */
  | {
      readonly kind: "notify";
      readonly listenerId: ListenerId;
      readonly exchangeId: string;
      readonly isOver: boolean;
    }
  /** Closes a node's notification stream. The broker has already dropped it. */
  | { readonly kind: "close-listener"; readonly listenerId: ListenerId; readonly refusal: Refusal }
  /** Closes both sides of an exchange. The broker has already dropped it. */
  | { readonly kind: "end-exchange"; readonly exchangeId: string; readonly refusal: Refusal };

export type ExchangeEffects = readonly ExchangeEffect[];
