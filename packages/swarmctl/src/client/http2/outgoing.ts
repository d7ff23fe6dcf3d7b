import { windowBytesMax } from "./flow-window.ts";
import { payloadBytesMax } from "./frames.ts";
import { Http2Error } from "./http2-error.ts";

interface Piece {
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
  /** Called when the chunk is sent or discarded. */
  readonly done: () => void;
}

/** The send queue and send window of one stream. */
export class Outgoing {
  readonly #pieces: Piece[] = [];
  /** Can be negative if the peer reduces its initial window size. */
  #window = 0;
  #isFinished = false;

  /** Whether the sending side is closed. */
  get isFinished(): boolean {
    return this.#isFinished;
  }

  add(piece: Piece): void {
    this.#pieces.push(piece);
  }

  /** Throws Http2Error if the window would exceed its maximum. */
  grow(bytes: number): void {
    this.#window += bytes;
    if (this.#window <= windowBytesMax) return;
    throw new Http2Error("FLOW_CONTROL_ERROR", "the flow-control window is too large");
  }

  /** Dequeues one frame's worth of data, up to `bytesMax`. Returns undefined if nothing can be sent. */
  take(bytesMax: number): Piece | undefined {
    const [piece] = this.#pieces;
    if (piece === undefined) return undefined;
    const { bytes, isLast, done } = piece;
    const length = Math.min(bytes.length, payloadBytesMax, bytesMax, this.#window);
    // An empty END_STREAM frame does not consume any window.
    if (length <= 0 && bytes.length > 0) return undefined;
    this.#window -= length;
    if (length < bytes.length) {
      this.#pieces[0] = { ...piece, bytes: bytes.subarray(length) };
      return { bytes: bytes.subarray(0, length), isLast: false, done: () => undefined };
    }
    this.#pieces.shift();
    this.#isFinished = isLast;
    return { bytes, isLast, done };
  }

  /** Discards all queued data. */
  drop(): void {
    this.#isFinished = true;
    for (const { done } of this.#pieces.splice(0)) done();
  }
}
