import { RpcError } from "../../grpc/rpc-error.ts";
import { WrongTimeError } from "../../tls/peer-chain.ts";

/** The managers to request a certificate from. The node uses one until it fails to respond, then moves to the next. */
export class JoinAddresses {
  readonly #addresses: readonly string[];
  #position = 0;

  /** Requires at least one address: `host:port` or `unix:PATH`. */
  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
  }

  get count(): number {
    return this.#addresses.length;
  }

  /** The address currently in use. */
  get current(): string {
    return this.#addresses[this.#position] ?? "";
  }

  advance(): void {
    this.#position = (this.#position + 1) % this.#addresses.length;
  }
}

/** Whether a manager was rejected because its certificate is not valid at this host's current time. */
export function isWrongTime(error: unknown): boolean {
  return error instanceof RpcError && error.cause instanceof WrongTimeError;
}

export function isSilence(error: unknown): boolean {
  return error instanceof RpcError && error.code === "unavailable";
}
