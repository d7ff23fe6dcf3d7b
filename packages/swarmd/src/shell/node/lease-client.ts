// Renews leases through the manager that responded last, and otherwise through each manager in turn.
import { services } from "@swarmkit/proto";
import { leasesPerRequestMax } from "@swarmkit/spec/fencing";
import type { LeaseGrant, LeaseRequest } from "../../core/agent/leases.ts";
import { RpcClient } from "../grpc/client/client.ts";
import type { RenewalTarget } from "../identity/join/renew.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";
import type { LeaseSource } from "../worker/agent/lease-runner.ts";
import type { NodeParts } from "./assemble-node.ts";
import { toDialTarget } from "./manager-calls.ts";

/** Generous, because the next request does not wait for this one. */
const requestTimeoutMs = 10_000;
/** A timeout has no error code of its own, and its timer can fire slightly early. */
const timedOutShare = 0.9;

export class LeaseClient implements LeaseSource {
  readonly #parts: NodeParts;
  readonly #timeoutMs: number;
  /** By address. A refusal closes none, or every election would cause a flood of TLS handshakes. */
  readonly #clients = new Map<string, RpcClient>();
  #identity: NodeIdentity | undefined;
  #untried: RenewalTarget[] = [];
  /** Undefined during a request, so that the next one skips a silent manager. */
  #proven: RenewalTarget | undefined;

  constructor(parts: NodeParts, timeoutMs: number = requestTimeoutMs) {
    this.#parts = parts;
    this.#timeoutMs = timeoutMs;
  }

  async renew({ taskIds, releasedTaskIds }: LeaseRequest): Promise<readonly LeaseGrant[]> {
    const target = this.#proven ?? this.#nextTarget();
    this.#proven = undefined;
    const client = this.#connect(target);
    const request = {
      taskIds: taskIds.slice(0, leasesPerRequestMax),
      releasedTaskIds: releasedTaskIds.slice(0, leasesPerRequestMax),
    };
    const timedOutAt = performance.now() + this.#timeoutMs * timedOutShare;
    const { granted } = await client
      .call(services.Fencing.RenewLeases, request, { timeoutMs: this.#timeoutMs })
      .catch((error: unknown) => {
        // TCP's backoff would keep the connection, or its handshake, silent after the manager is back.
        if (performance.now() >= timedOutAt) this.#retire((other) => other === client);
        throw error;
      });
    this.#proven = target;
    this.#retire((other) => other !== client);
    return granted;
  }

  disconnect(): void {
    this.#retire(() => true);
  }

  #retire(matches: (client: RpcClient) => boolean): void {
    for (const [address, client] of this.#clients) {
      if (!matches(client)) continue;
      client.retire();
      this.#clients.delete(address);
    }
  }

  #nextTarget(): RenewalTarget {
    if (this.#untried.length === 0) this.#untried = [...this.#parts.route.renewalTargets()];
    const target = this.#untried.shift();
    if (target === undefined) throw new Error("no manager is known");
    return target;
  }

  #connect(target: RenewalTarget): RpcClient {
    const { identity } = this.#parts.security;
    if (identity !== this.#identity) this.disconnect();
    this.#identity = identity;
    const { address, trust } = toDialTarget(target, identity);
    const client = this.#clients.get(address) ?? new RpcClient(address, trust);
    this.#clients.set(address, client);
    return client;
  }
}
