import { status } from "@grpc/grpc-js";
import { fromStatus, RpcError } from "../rpc-error.ts";
import type { CallListener, CallStatus, RawCall } from "./raw-call.ts";

export interface ClientStreamOptions<Request, Response> {
  encode(message: Request): Uint8Array;
  decode(bytes: Uint8Array): Response;
  readonly signal: AbortSignal | undefined;
  /** Starts the call once a connection is available. */
  open(listener: CallListener): Promise<RawCall>;
}

/** Number of messages buffered while connecting before backpressure applies. */
const earlyMessagesMax = 16;

/** A client-streaming call: many requests and one response. Messages are buffered until it is connected. */
export class ClientStream<Request, Response> {
  /** The response, which may arrive before all requests are sent. Rejects with an `RpcError` if the call fails. */
  readonly response: Promise<Response>;
  readonly #options: ClientStreamOptions<Request, Response>;
  readonly #settle = Promise.withResolvers<Response>();
  readonly #cancelBySignal = (): void => this.cancel();
  #call: RawCall | undefined;
  #early: Uint8Array[] = [];
  #isEnded = false;
  #isSendingDone = false;
  #isFull = false;
  #wake: (() => void)[] = [];

  constructor(options: ClientStreamOptions<Request, Response>) {
    this.#options = options;
    this.response = this.#settle.promise;
    // Failures are reported to code that awaits the response. If none does, avoid an unhandled rejection.
    this.response.catch(() => {});
    options.signal?.addEventListener("abort", this.#cancelBySignal, { once: true });
    if (options.signal?.aborted) this.cancel();
    else this.#start();
  }

  /**
   * Sends a message. Returns false on backpressure; wait for `drained` before sending more. Messages sent after the
   * call has ended are dropped, and `response` reports why it ended.
   */
  send(message: Request): boolean {
    if (this.#isEnded || this.#isSendingDone) return true;
    const bytes = this.#options.encode(message);
    if (this.#call === undefined) {
      this.#early.push(bytes);
      this.#isFull = this.#early.length >= earlyMessagesMax;
    } else {
      this.#isFull = !this.#call.write(bytes);
    }
    return !this.#isFull;
  }

  /** Resolves when more messages can be sent or the call has ended. */
  drained(): Promise<void> {
    if (!this.#isFull || this.#isEnded) return Promise.resolve();
    return new Promise((resolve) => this.#wake.push(resolve));
  }

  /** Closes the request stream and resolves with the response. */
  finish(): Promise<Response> {
    this.#isSendingDone = true;
    this.#call?.end();
    return this.response;
  }

  /** Cancels the call. The server never mistakes the partial stream for a complete one. */
  cancel(): void {
    if (this.#call !== undefined) this.#call.cancel();
    else this.#fail(new RpcError("aborted", "the call was canceled"));
  }

  #start(): void {
    const listener = answerOnce(
      (answer) => this.#succeed(answer),
      (error) => this.#fail(error),
    );
    this.#options.open({ ...listener, onDrain: () => this.#makeRoom() }).then(
      (call) => this.#begin(call),
      (error: RpcError) => this.#fail(error),
    );
  }

  #begin(call: RawCall): void {
    if (this.#isEnded) {
      call.cancel();
      return;
    }
    this.#call = call;
    let hasRoom = true;
    for (const message of this.#early.splice(0)) hasRoom = call.write(message);
    if (this.#isSendingDone) call.end();
    if (hasRoom) this.#makeRoom();
  }

  #succeed(answer: Uint8Array): void {
    this.#end();
    try {
      this.#settle.resolve(this.#options.decode(answer));
    } catch (error) {
      this.#settle.reject(error);
    }
  }

  #fail(error: RpcError): void {
    this.#end();
    this.#settle.reject(error);
  }

  #end(): void {
    this.#isEnded = true;
    this.#early = [];
    this.#options.signal?.removeEventListener("abort", this.#cancelBySignal);
    this.#makeRoom();
  }

  #makeRoom(): void {
    this.#isFull = false;
    for (const wake of this.#wake.splice(0)) wake();
  }
}

/** Returns a listener for a call with a single response message. */
export function answerOnce(
  resolve: (answer: Uint8Array) => void,
  reject: (error: RpcError) => void,
): CallListener {
  let answer: Uint8Array | undefined;
  return {
    onMessage: (message) => {
      // Copy the buffer, because decoded values may keep references into it.
      answer = Buffer.from(message);
    },
    onEnd: (outcome: CallStatus) => {
      if (outcome.code !== status.OK) reject(fromStatus(outcome));
      else if (answer !== undefined) resolve(answer);
      else reject(new RpcError("internal", "the response contains no message"));
    },
  };
}
