// Renews leases through the manager that responded last, and otherwise through each manager in turn.
import { services } from "@swarmkit/proto";
import { leasesPerRequestMax } from "@swarmkit/spec/fencing";
import type { LeaseGrant, LeaseRequest } from "../../core/agent/leases.ts";
import { RpcClient } from "../grpc/client/client.ts";
import type { RenewalTarget } from "../identity/join/renew.ts";
import type { LeaseSource } from "../worker/agent/lease-runner.ts";
import type { NodeParts } from "./assemble-node.ts";
import { toDialTarget } from "./manager-calls.ts";

/** Generous, because the next request does not wait for this one. */
const timeoutMs = 10_000;

export class LeaseClient implements LeaseSource {
  readonly #parts: NodeParts;
  #untried: RenewalTarget[] = [];
  /** Undefined while a request uses the connection, so that a silent manager gets no second request. */
  #proven: RpcClient | undefined;

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  async renew({ taskIds, releasedTaskIds }: LeaseRequest): Promise<readonly LeaseGrant[]> {
    const client = this.#proven ?? this.#dialNext();
    this.#proven = undefined;
    const request = {
      taskIds: taskIds.slice(0, leasesPerRequestMax),
      releasedTaskIds: releasedTaskIds.slice(0, leasesPerRequestMax),
    };
    try {
      const { granted } = await client.call(services.Fencing.RenewLeases, request, { timeoutMs });
      this.disconnect();
      this.#proven = client;
      return granted;
    } catch (error) {
      client.close();
      throw error;
    }
  }

  disconnect(): void {
    this.#proven?.close();
    this.#proven = undefined;
  }

  #dialNext(): RpcClient {
    if (this.#untried.length === 0) this.#untried = [...this.#parts.route.renewalTargets()];
    const target = this.#untried.shift();
    if (target === undefined) throw new Error("no manager is known");
    const { address, trust } = toDialTarget(target, this.#parts.security.identity);
    return new RpcClient(address, trust);
  }
}
