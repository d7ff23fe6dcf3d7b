// Holds a task back until its overlay network is set up on this node, and explains why if that does not happen.

import { isEncrypted } from "@swarmkit/spec/overlay";
import { formatFullNetworks } from "@swarmkit/spec/placement";
import type { Millis } from "../../../core/lib/time.ts";
import { bare } from "../../../core/network/addresses.ts";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { ExecutorError } from "../executor/port.ts";
import type { KernelNetworks } from "./kernel-networks.ts";
import type { NodeEndpoints } from "./node-endpoints.ts";

/** How long a task waits for its network. After that, the manager may find a better node. */
const readyMsMax: Millis = 60_000;
const retryDelayMs: Millis = 1000;

/** A container can be created once its network is planned, but started only after the plan is applied to the kernel. */
export type NetworkStage = "planned" | "applied";

export interface WaitOptions {
  readonly stage: NetworkStage;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly endpoints: Pick<NodeEndpoints, "map" | "plans">;
  readonly kernel: Pick<KernelNetworks, "failures" | "find" | "nextChange">;
  /** Returns the reason why this node cannot share encrypted networks with Docker Engine nodes, if there is one. */
  readonly whyNoIpsec: () => string | undefined;
}

/**
 * Resolves when the network has reached the stage, and includes the task's address if one is given.
 * Throws an `ExecutorError` if that does not happen.
 */
export async function waitForNetwork(
  networkId: string,
  address: string | undefined,
  options: WaitOptions,
): Promise<void> {
  const { clock, endpoints, kernel, signal, stage, whyNoIpsec } = options;
  const endAt = clock.now() + readyMsMax;
  const hasTask = (plan: NetworkPlan | undefined): boolean =>
    plan?.id === networkId &&
    (address === undefined || plan.localAddresses.includes(bare(address)));
  for (;;) {
    const planned = endpoints.plans().find(hasTask);
    const applied = kernel.find(networkId)?.plan;
    // The kernel lags behind the plan, so it can still have a network that the node has left, or left and rejoined.
    if (hasTask(applied) && applied?.address === planned?.address) return;
    signal.throwIfAborted();
    // Docker Engine managers do not know about this limitation. Rejecting the task lets them try another node.
    const network = endpoints.map.networks.get(networkId);
    const reason = isEncrypted(network?.options ?? {}) ? whyNoIpsec() : undefined;
    if (reason !== undefined) throw new ExecutorError("rejected", reason);
    if (stage === "planned" && planned !== undefined) return;
    if (clock.now() > endAt) throw new ExecutorError("unavailable", whyMissing(networkId, options));
    await waitAtMost(clock, retryDelayMs, kernel.nextChange(), signal);
  }
}

function whyMissing(networkId: string, { endpoints, kernel }: WaitOptions): string {
  const network = endpoints.map.networks.get(networkId);
  if (network === undefined) {
    return "this node has no address on the task's network: the network is full, or no manager has responded yet";
  }
  const { name } = network;
  const isPlanned = endpoints.plans().some(({ id }) => id === networkId);
  if (!isPlanned) {
    const remedy = "stop some of its tasks, or use a network with a larger subnet";
    return `${formatFullNetworks([name])} for this node: ${remedy}`;
  }
  const reason = kernel.failures.get(name) ?? "configuring the kernel is taking too long";
  return `cannot set up network ${name} on this node: ${reason}`;
}
