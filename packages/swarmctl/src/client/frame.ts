// Splits a gRPC response into messages, and converts framing errors to RpcError.
import { FrameDecoder, FrameError } from "@swarmkit/proto";
import { RpcError } from "./rpc-error.ts";

/** Collects the chunks of a unary response, up to a size limit. */
export class FrameCollector {
  readonly #messageBytesMax: number;
  readonly #decoder: FrameDecoder;
  readonly #messages: Uint8Array[] = [];

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
    this.#decoder = new FrameDecoder({ messageBytesMax });
  }

  /** Throws RpcError as soon as the response is known to be too large or to hold more than one message. */
  push(chunk: Buffer): void {
    const max = this.#messageBytesMax;
    this.#messages.push(
      ...decode(this.#decoder, chunk, (bytes) => {
        return `the response is at least ${bytes} bytes, and the limit is ${max}`;
      }),
    );
    if (this.#messages.length > 1) throw notOneMessage();
  }

  /** Returns the message. Throws RpcError if it is incomplete. */
  finish(): Uint8Array {
    const [message] = this.#messages;
    if (message === undefined || !this.#decoder.isAtBoundary) throw notOneMessage();
    return message;
  }
}

/** Splits a streaming response into messages, each up to a size limit. */
export class FrameSplitter {
  readonly #messageBytesMax: number;
  readonly #decoder: FrameDecoder;

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
    this.#decoder = new FrameDecoder({ messageBytesMax });
  }

  /** Returns the messages that this chunk completes. Throws RpcError if a message is too large. */
  push(chunk: Buffer): readonly Uint8Array[] {
    const max = this.#messageBytesMax;
    return decode(this.#decoder, chunk, (bytes) => {
      return `a message is ${bytes} bytes, and the limit is ${max}`;
    });
  }

  /** Throws RpcError if the response ended in the middle of a message. */
  finish(): void {
    if (this.#decoder.isAtBoundary) return;
    throw new RpcError("INTERNAL", "the response ended in the middle of a message");
  }
}

function decode(
  decoder: FrameDecoder,
  chunk: Buffer,
  tellTooLarge: (messageBytes: number) => string,
): readonly Uint8Array[] {
  try {
    return decoder.push(chunk);
  } catch (error) {
    if (!(error instanceof FrameError)) throw error;
    const { messageBytes } = error;
    if (messageBytes !== undefined) {
      throw new RpcError("RESOURCE_EXHAUSTED", tellTooLarge(messageBytes));
    }
    throw new RpcError("INTERNAL", "the response is compressed, but compression was not requested");
  }
}

function notOneMessage(): RpcError {
  return new RpcError("INTERNAL", "the response is not exactly one complete message");
}
