import type { ManagerPlace } from "./manager-place.ts";

/** Options for connecting to a manager. */
export interface ConnectOptions {
  readonly place: ManagerPlace;
  /** The timeout of each call. */
  readonly timeoutMs: number;
  /** Cancels all calls. */
  readonly signal: AbortSignal;
  /** Whether the user may be prompted, for example for a passphrase. */
  readonly mayAsk: boolean;
  /** Prints a note on stderr, such as that another manager stands in. */
  readonly tell?: ((text: string) => void) | undefined;
  /** Called when the transport is lost and a new client is needed. */
  readonly onLost: () => void;
  /** Called whenever the manager sends something. */
  readonly onData?: () => void;
}
