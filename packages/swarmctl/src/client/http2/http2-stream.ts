// One HTTP/2 stream: a request and its response.
import { FlowWindow } from "./flow-window.ts";
import type { Headers } from "./headers.ts";
import { Http2Error } from "./http2-error.ts";
import { Outgoing } from "./outgoing.ts";

/** The connection operations that a stream uses. */
export interface StreamLink {
  /** Signals that the stream has data to send. */
  readonly send: () => void;
  /** Grows the stream's receive window by `bytes`. */
  readonly askFor: (stream: Http2Stream, bytes: number) => void;
  /** Cancels the stream in both directions. */
  readonly abandon: (stream: Http2Stream) => void;
}

export class Http2Stream {
  /** Assigned by the connection. 0 until the stream is open. */
  id = 0;
  /** The response headers. Empty until they arrive. */
  headers: Headers = new Map();
  /** The response trailers. */
  trailers: Headers | undefined;
  readonly outgoing: Outgoing = new Outgoing();
  readonly #link: StreamLink;
  readonly #window: FlowWindow;
  readonly #pieces: Buffer[] = [];
  /** True once the response is complete. */
  #isAnswered = false;
  #failure: { readonly error: unknown } | undefined;
  #wake: () => void = () => undefined;

  /** `windowBytes` limits how far the peer can send ahead of the reader. */
  constructor(link: StreamLink, windowBytes: number) {
    this.#link = link;
    this.#window = new FlowWindow(windowBytes);
  }

  /** Whether the stream is closed in both directions. */
  get isOver(): boolean {
    return this.#failure !== undefined || (this.#isAnswered && this.outgoing.isFinished);
  }

  /** Resolves when the bytes are sent or the stream is closed. */
  write(bytes: Uint8Array, isLast: boolean): Promise<void> {
    return new Promise((resolve) => {
      if (this.outgoing.isFinished) return resolve();
      this.outgoing.add({ bytes, isLast, done: resolve });
      this.#link.send();
    });
  }

  /**
   * Returns the next chunk of the response, or undefined at its end. Throws the error passed to `cancel`, or
   * Http2Error.
   */
  async read(): Promise<Buffer | undefined> {
    while (this.#pieces.length === 0 && !this.#isAnswered && this.#failure === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const piece = this.#pieces.shift();
    if (piece !== undefined) {
      this.#free(piece.length);
      return piece;
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    return undefined;
  }

  /** Cancels the stream, unless it is complete and fully read. The reader receives `error`. */
  cancel(error: unknown): void {
    const wasOver = this.isOver;
    if (wasOver && this.#pieces.length === 0) return;
    this.#pieces.length = 0;
    this.#failure = { error };
    this.outgoing.drop();
    this.#wake();
    if (!wasOver) this.#link.abandon(this);
  }

  /** Called by the connection to close the stream. Buffered data can still be read. */
  fail(error: unknown): void {
    // A complete response remains valid.
    if (!this.#isAnswered) this.#failure ??= { error };
    this.outgoing.drop();
    this.#wake();
  }

  /** Called by the connection with the response headers or trailers. */
  receiveHeaders(headers: Headers, isLast: boolean): void {
    if (this.headers.size > 0) this.trailers = headers;
    // Skip informational (1xx) responses.
    else if (isLast || !headers.get(":status")?.startsWith("1")) this.headers = headers;
    this.#finish(isLast);
  }

  /** Called by the connection with response data. `frameBytes` includes the padding. */
  receiveData(piece: Buffer, frameBytes: number, isLast: boolean): void {
    if (this.headers.size === 0) {
      throw new Http2Error("PROTOCOL_ERROR", "received data before the response headers");
    }
    this.#window.take(frameBytes);
    this.#free(frameBytes - piece.length);
    if (piece.length > 0) this.#pieces.push(piece);
    this.#finish(isLast);
  }

  #finish(isLast: boolean): void {
    this.#isAnswered ||= isLast;
    this.#wake();
  }

  #free(bytes: number): void {
    const more = this.#window.free(bytes);
    const isWanted = !this.#isAnswered && this.#failure === undefined;
    if (more > 0 && isWanted) this.#link.askFor(this, more);
  }
}
