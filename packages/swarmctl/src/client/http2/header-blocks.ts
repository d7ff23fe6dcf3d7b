import { HpackError } from "@swarmkit/proto";
import { type Frame, flags, frameTypes, unpad } from "./frames.ts";
import { HeaderDecoder, type Headers } from "./headers.ts";
import { Http2Error } from "./http2-error.ts";

/** Maximum encoded size of a header block. */
const blockBytesMax = 64 * 1024;
/** Maximum frames per header block. Without a limit, empty CONTINUATION frames could arrive forever. */
const framesMax = 64;

export interface ReceivedHeaders {
  readonly headers: Headers;
  /** Whether the headers end the stream. */
  readonly isLast: boolean;
}

/** Reassembles and decodes header blocks that span several frames. */
export class HeaderBlocks {
  readonly #decoder = new HeaderDecoder();
  #open: { readonly first: Frame; readonly parts: Buffer[]; bytes: number } | undefined;

  /** Whether a block is incomplete, so that only CONTINUATION frames may follow. */
  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** Accepts a HEADERS or CONTINUATION frame, and returns the headers once they are complete. Throws Http2Error. */
  push(frame: Frame): ReceivedHeaders | undefined {
    const isFirst = frame.type === frameTypes.headers;
    const open = isFirst ? { first: frame, parts: [], bytes: 0 } : this.#open;
    if (isFirst === this.isOpen || open?.first.streamId !== frame.streamId) {
      throw new Http2Error("PROTOCOL_ERROR", "unexpected header frame");
    }
    const part = isFirst ? unpad(frame) : frame.payload;
    open.parts.push(part);
    open.bytes += part.length;
    if (open.bytes > blockBytesMax || open.parts.length > framesMax) {
      throw new Http2Error("ENHANCE_YOUR_CALM", "the response headers are too large");
    }
    const isWhole = (frame.flags & flags.endHeaders) !== 0;
    this.#open = isWhole ? undefined : open;
    if (!isWhole) return undefined;
    const isLast = (open.first.flags & flags.endStream) !== 0;
    return { headers: this.#decode(open.parts), isLast };
  }

  #decode(parts: readonly Buffer[]): Headers {
    try {
      return this.#decoder.decode(Buffer.concat(parts));
    } catch (error) {
      if (!(error instanceof HpackError)) throw error;
      throw new Http2Error("COMPRESSION_ERROR", error.message, { cause: error });
    }
  }
}
