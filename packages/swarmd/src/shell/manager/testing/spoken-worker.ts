// A scripted worker connection that can make any call with any metadata, to imitate a real agent or an attacker with
// its key. Records all responses.
import { status } from "@grpc/grpc-js";
import { getCodec, type Method } from "@swarmkit/proto";
import type { DeepPartial, MessageName, MessageTypes } from "@swarmkit/proto/types";
import { ConnectionPool, type Trust } from "../../grpc/client/connection.ts";

const callTimeoutMs = 10_000;

export type Metadata = Readonly<Record<string, string>>;

export class SpokenWorker {
  readonly nodeId: string;
  readonly #pool: ConnectionPool;
  readonly #heard: string[] = [];
  #wake: () => void = () => undefined;

  constructor(nodeId: string, target: { readonly address: string; readonly trust: Trust }) {
    this.nodeId = nodeId;
    this.#pool = new ConnectionPool(target.address, target.trust);
  }

  /** All responses and errors received so far, as text. */
  get heard(): string {
    return this.#heard.join("\n");
  }

  /** Makes a unary call and returns the name of its gRPC status. */
  async ask<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    request: DeepPartial<MessageTypes[Q]>,
    metadata: Metadata = {},
  ): Promise<string> {
    const { promise, resolve } = Promise.withResolvers<string>();
    const deadlineMs = Date.now() + callTimeoutMs;
    await this.#call({ method, request, metadata, deadlineMs }, { ended: resolve });
    return await promise;
  }

  /** Makes a streaming call. Resolves with the first response, or with undefined if the call fails. */
  async follow<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    request: DeepPartial<MessageTypes[Q]>,
    metadata: Metadata = {},
  ): Promise<MessageTypes[R] | undefined> {
    const { promise, resolve } = Promise.withResolvers<MessageTypes[R] | undefined>();
    const answered = (message: MessageTypes[R]): void => resolve(message);
    const ended = (): void => resolve(undefined);
    await this.#call({ method, request, metadata, deadlineMs: Infinity }, { answered, ended });
    return await promise;
  }

  /** Waits until a response contains this text. */
  async untilHeard(text: string): Promise<void> {
    while (!this.heard.includes(text)) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  close(): void {
    this.#pool.close();
  }

  async #call<Q extends MessageName, R extends MessageName>(
    call: {
      readonly method: Method<Q, R>;
      readonly request: DeepPartial<MessageTypes[Q]>;
      readonly metadata: Metadata;
      readonly deadlineMs: number;
    },
    on: {
      readonly answered?: (message: MessageTypes[R]) => void;
      readonly ended: (code: string) => void;
    },
  ): Promise<void> {
    const { method, request, metadata, deadlineMs } = call;
    const codec = getCodec(method.request);
    const options = { deadlineMs, isStreaming: false, metadata };
    const opened = await this.#pool.open(method.path, options, {
      onMessage: (bytes) => {
        this.#note(Buffer.from(bytes).toString("latin1"));
        on.answered?.(getCodec(method.response).decode(Buffer.from(bytes)));
      },
      onEnd: ({ code, details }) => {
        this.#note(details);
        on.ended(status[code] ?? `${code}`);
      },
    });
    opened.end(codec.encode(codec.create(request)));
  }

  #note(text: string): void {
    this.#heard.push(text);
    this.#wake();
  }
}
