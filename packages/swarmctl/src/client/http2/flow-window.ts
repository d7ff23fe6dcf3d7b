import { Http2Error } from "./http2-error.ts";

/** Maximum flow-control window in either direction (RFC 9113 section 6.9.1). */
export const windowBytesMax: number = 2 ** 31 - 1;

/** The receive window of a stream or of the connection (RFC 9113 section 5.2). */
export class FlowWindow {
  readonly #bytesMax: number;
  #left: number;
  /** Bytes consumed but not yet returned in a WINDOW_UPDATE. */
  #owed = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#left = bytesMax;
  }

  /** Accounts for received bytes. Throws Http2Error if they exceed the window. */
  take(bytes: number): void {
    this.#left -= bytes;
    if (this.#left < 0)
      throw new Http2Error("FLOW_CONTROL_ERROR", "the peer exceeded the flow-control window");
  }

  /** Releases consumed bytes. Returns the increment to send, or 0 if it is still too small to be worth a frame. */
  free(bytes: number): number {
    this.#owed += bytes;
    if (this.#owed < this.#bytesMax / 2) return 0;
    const increment = this.#owed;
    this.#owed = 0;
    this.#left += increment;
    return increment;
  }
}
