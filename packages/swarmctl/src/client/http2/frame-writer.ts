import type { Duplex } from "node:stream";
import { flags, frameTypes, writeFrame } from "./frames.ts";
import { type ErrorCode, errorCodes, Http2Error } from "./http2-error.ts";

/** Limit on queued acknowledgments, so that a server that never reads cannot exhaust the client's memory. */
const unsentAnswersMax = 10_000;

/** Writes frames to a socket. Frames written in the same tick are coalesced into one packet. */
export class FrameWriter {
  readonly #socket: Duplex;
  #unsentAnswers = 0;

  /** `preface` is sent before the first frame. */
  constructor(socket: Duplex, preface: string) {
    this.#socket = socket;
    this.#write(Buffer.from(preface));
  }

  /** `done` is called when the frame is flushed or discarded. */
  write(
    type: number,
    options: { readonly flags?: number; readonly streamId?: number; readonly done?: () => void },
    payload: Uint8Array,
  ): void {
    const { flags: bits = 0, streamId = 0, done } = options;
    this.#write(writeFrame(type, bits, streamId, payload), done);
  }

  /** Sends a WINDOW_UPDATE for a stream, or for the connection if `streamId` is 0. */
  askFor(streamId: number, bytes: number): void {
    const increment = Buffer.alloc(4);
    increment.writeUInt32BE(bytes);
    this.write(frameTypes.windowUpdate, { streamId }, increment);
  }

  /** Cancels a stream with RST_STREAM. */
  cancel(streamId: number): void {
    this.write(frameTypes.resetStream, { streamId }, Buffer.of(0, 0, 0, errorCodes.CANCEL));
  }

  /** Acknowledges a SETTINGS or PING frame. Throws Http2Error if too many acknowledgments are queued. */
  acknowledge(type: number, payload: Buffer): void {
    this.#unsentAnswers += 1;
    if (this.#unsentAnswers > unsentAnswersMax) {
      throw new Http2Error("ENHANCE_YOUR_CALM", "too many unread acknowledgments");
    }
    const done = (): void => {
      this.#unsentAnswers -= 1;
    };
    this.write(type, { flags: flags.ack, done }, payload);
  }

  /** Closes the connection. After a protocol error, sends GOAWAY with the error code first. */
  close(errorCode: ErrorCode): void {
    if (errorCode === "NO_ERROR") return void this.#socket.destroy();
    // The last stream ID is 0, because the server never opens a stream.
    const payload = Buffer.of(0, 0, 0, 0, 0, 0, 0, errorCodes[errorCode]);
    this.write(frameTypes.goAway, {}, payload);
    this.#socket.end(() => this.#socket.destroy());
  }

  #write(bytes: Buffer, done?: () => void): void {
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(bytes, done);
  }
}
