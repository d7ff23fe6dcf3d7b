import { RpcError } from "../../grpc/rpc-error.ts";
import { WrongTimeError } from "../../tls/peer-chain.ts";

/** The managers that may be asked for a certificate. A node turns to one, and to the next when that one does not answer. */
export class JoinAddresses {
  readonly #addresses: readonly string[];
  #position = 0;

  /** At least one `host:port`, or `unix:` and a path. */
  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
  }

  get count(): number {
    return this.#addresses.length;
  }

  /** The one whose turn it is. */
  get current(): string {
    return this.#addresses[this.#position] ?? "";
  }

  passOver(): void {
    this.#position = (this.#position + 1) % this.#addresses.length;
  }

  /** Asks each once until one answers; rejects with what the last of them said. */
  async ask<Answer>(ask: (address: string) => Promise<Answer>): Promise<Answer> {
    for (let left = this.count; ; left -= 1) {
      try {
        return await ask(this.current);
      } catch (error) {
        if (!isSilence(error)) throw error;
        this.passOver();
        if (left <= 1) throw error;
      }
    }
  }
}

/** Whether a manager was not spoken to as its certificate is not valid at this machine's time. */
export function isWrongTime(error: unknown): boolean {
  return error instanceof RpcError && error.cause instanceof WrongTimeError;
}

export function isSilence(error: unknown): boolean {
  return error instanceof RpcError && error.code === "unavailable";
}
