// A connection to one manager, and the check of whether that manager is fit to serve.

import type { ListManagersResponse } from "@swarmkit/proto/types";
import { formatShellLine } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import type { ControlClient } from "../control-client.ts";
import { isUnknownCall, RpcError } from "../rpc-error.ts";
import type { ConnectOptions } from "../ssh/connect-options.ts";

export type OpenClient = (options: Omit<ConnectOptions, "place">) => Promise<ControlClient>;

export interface Health {
  readonly link: ManagerLink;
  readonly isGood: boolean;
  /** Undefined if the manager refused, or is an earlier release or Go SwarmKit. */
  readonly answer?: ListManagersResponse;
  /** Why the manager refused, as it does for a revoked key. */
  readonly refusal?: RpcError;
}

export class OtherSwarmError extends CliError {}

export class ManagerLink {
  readonly url: string;
  readonly client: Promise<ControlClient>;
  /** The writes in progress. */
  readonly writes: Set<Promise<unknown>> = new Set();
  /** True if the client cannot reconnect, because ssh has failed or exited. */
  isLost = false;
  /** Increases whenever the manager sends something. */
  receivedCount = 0;
  readonly #opening = new AbortController();

  constructor(url: string, open: OpenClient, options: Omit<ConnectOptions, "place" | "onLost">) {
    const onLost = (): void => {
      this.isLost = true;
    };
    const onData = (): void => {
      this.receivedCount += 1;
    };
    const signal = AbortSignal.any([options.signal, this.#opening.signal]);
    this.url = url;
    this.client = open({ ...options, signal, onLost, onData });
    this.client.catch(onLost);
  }

  /** Throws if the manager is unreachable, or does not belong to the swarm `clusterId`. */
  async check(clusterId: string | undefined): Promise<Health> {
    const client = await this.client;
    const answer = await client.call("ListManagers", {}).catch((error: unknown) => {
      if (error instanceof RpcError) return error;
      throw error;
    });
    if (!(answer instanceof RpcError)) {
      this.#verify(clusterId, answer.clusterId);
      return { link: this, isGood: answer.hasLeader, answer };
    }
    // Over TLS, the certificate has already proved which swarm this is.
    if (/^tcp:/i.test(this.url)) return { link: this, isGood: false, refusal: answer };
    if (!isUnknownCall(answer)) throw answer;
    if (clusterId !== undefined)
      this.#verify(clusterId, (await client.call("ListClusters", {})).clusters[0]?.id);
    return { link: this, isGood: true };
  }

  /** The calls in progress fail as if the connection were lost. */
  close(): void {
    this.client.then((client) => client.close()).catch(() => undefined);
  }

  /** Also stops connecting. The calls in progress fail as if the user had interrupted them. */
  abandon(): void {
    this.#opening.abort();
    this.close();
  }

  #verify(wanted: string | undefined, found: string | undefined): void {
    if (wanted === undefined || found === wanted) return;
    throw new OtherSwarmError("failed", {
      what: `cannot use the manager at ${this.url}`,
      why: "it belongs to another swarm than the one that this context was used with",
      remedy: `to use that swarm, run 'swarmctl context update CONTEXT --host ${formatShellLine([this.url])}'`,
    });
  }
}
