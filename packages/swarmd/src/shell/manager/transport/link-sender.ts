// Sends Raft messages to swarmd managers over one stream that lasts as long as the connection.
import { getCodec, services } from "@swarmkit/proto";
import type { RawCall } from "../../grpc/client/raw-call.ts";
import { encodeMessage } from "../raft/message-codec.ts";
import { noConnection, startCall } from "./grpc-call.ts";
import type { Sender, SenderContext } from "./sender.ts";

/** Approximate maximum size of a batch of messages, in bytes. */
const batchBytesMax = 256 * 1024;

/** Bytes that may be buffered in the connection in addition to the queue: enough to keep the network busy. */
const waitingBytesMax = 1024 * 1024;

export class LinkSender implements Sender {
  readonly #context: SenderContext;
  readonly #call: RawCall | undefined;
  /** Whether the peer has confirmed that it accepts messages. */
  #isOpen = false;

  constructor(context: SenderContext) {
    this.#context = context;
    this.#call = startCall(context.session, services.RaftLink.Link.path, {
      onMessage: (message) => {
        if (this.#isOpen) return;
        this.#isOpen = true;
        const { nodeId, processId } = getCodec("RaftLinkResponse").decode(message);
        context.identified(nodeId, processId);
        const introduction = { processId: context.ownProcessId, messages: [] };
        this.#call?.write(getCodec("RaftLinkRequest").encode(introduction));
        context.succeeded();
        this.wake();
      },
      onEnd: (result) => {
        this.#isOpen = false;
        context.failed(result);
      },
    });
    // Defer the callback, because the caller does not have a reference to this sender yet.
    if (this.#call === undefined) queueMicrotask(() => context.failed(noConnection));
  }

  wake(): void {
    const { queue } = this.#context;
    const call = this.#call;
    while (this.#isOpen && call && queue.length > 0 && call.waitingBytes < waitingBytesMax) {
      call.write(this.#takeBatch(), () => this.wake());
    }
  }

  finish(): void {
    this.wake();
    this.#isOpen = false;
    this.#call?.end();
  }

  #takeBatch(): Uint8Array {
    const { queue } = this.#context;
    const messages: Uint8Array[] = [];
    let bytes = 0;
    for (const message of queue) {
      if (bytes >= batchBytesMax) break;
      const encoded = encodeMessage(message);
      messages.push(encoded);
      bytes += encoded.length;
    }
    queue.splice(0, messages.length);
    return getCodec("RaftLinkRequest").encode({ messages, processId: "" });
  }
}
