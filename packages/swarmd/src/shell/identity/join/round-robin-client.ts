import type { Method } from "@swarmkit/proto";
import type { MessageName, MessageTypes } from "@swarmkit/proto/types";
import { RpcClient, type Trust } from "../../grpc/client/client.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { isSilence, isWrongTime, type JoinAddresses } from "./join-addresses.ts";

/**
 * Calls managers in round-robin order. If a manager does not respond, the call fails and the next call uses the next
 * manager.
 */
export class RoundRobinClient {
  readonly #managers: JoinAddresses;
  readonly #trustAt: (address: string) => Trust;
  #client: RpcClient | undefined;

  constructor(managers: JoinAddresses, trustAt: (address: string) => Trust) {
    this.#managers = managers;
    this.#trustAt = trustAt;
  }

  /** The address of the manager that receives the next call. */
  get address(): string {
    return this.#managers.current;
  }

  async call<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    request: MessageTypes[Q],
    options: { readonly timeoutMs: number },
  ): Promise<MessageTypes[R]> {
    this.#client ??= new RpcClient(this.address, this.#trustAt(this.address));
    try {
      return await this.#client.call(method, request, options);
    } catch (error) {
      if (isSilence(error)) {
        this.close();
        this.#managers.advance();
      }
      throw error;
    }
  }

  close(): void {
    this.#client?.close();
    this.#client = undefined;
  }
}

/**
 * The client of a joining node. Stops retrying once every manager's certificate has failed the time check, because a
 * wrong clock does not fix itself.
 */
export class JoinClient extends RoundRobinClient {
  #wrongTimesLeft: number;

  constructor(managers: JoinAddresses, trust: Trust) {
    super(managers, () => trust);
    this.#wrongTimesLeft = managers.count;
  }

  override async call<Q extends MessageName, R extends MessageName>(
    method: Method<Q, R>,
    request: MessageTypes[Q],
    options: { readonly timeoutMs: number },
  ): Promise<MessageTypes[R]> {
    try {
      return await super.call(method, request, options);
    } catch (error) {
      if (!(error instanceof RpcError) || !isWrongTime(error)) throw error;
      this.#wrongTimesLeft -= 1;
      if (this.#wrongTimesLeft > 0) throw error;
      throw new RpcError("failed-precondition", error.message, { cause: error.cause });
    }
  }
}
