import type { Network, NetworkAttachment, Node, Task } from "@swarmkit/proto/types";
import { isLocal, isTerminal } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";
import { pickAddress, placeAt } from "./addresses.ts";
import type { AllocationPool } from "./allocation-pool.ts";
import { findRememberedAddresses } from "./identities.ts";
import { nodeKey } from "./keys.ts";

export interface NodeFacts {
  readonly held: AllocationPool;
  readonly view: ReadView;
  /** The networks that the node's tasks use. */
  readonly networks: readonly Network[];
  /** The ingress network, once allocated. Every node takes part in the routing mesh. */
  readonly ingress: Network | undefined;
}

interface NodeAllocation {
  readonly attachments: readonly NetworkAttachment[];
  /** Wait keys for the networks that had no free address for the node. */
  readonly waitsFor: readonly string[];
}

/**
 * Allocates the node's load balancer address on each network that its tasks use. A node whose engine does not support
 * overlay networks gets no addresses.
 */
export function allocateNode(
  node: Node,
  { held, networks, ingress, view }: NodeFacts,
): NodeAllocation {
  const wanted = new Map<string, Network>();
  if (ingress !== undefined) wanted.set(ingress.id, ingress);
  for (const network of networks) if (!isLocal(network)) wanted.set(network.id, network);
  const used = new Set([...wanted.keys()].filter((id) => id !== ingress?.id));
  for (const network of wanted.values()) {
    // A node that no longer supports the driver keeps the attachment while its existing tasks use the network.
    if (!canJoin(node, network) && !used.has(network.id)) wanted.delete(network.id);
  }
  const kept = node.attachments.filter(
    ({ network, addresses }) => addresses.length > 0 && wanted.delete(network?.id ?? ""),
  );
  const attachments = [...kept];
  const waitsFor: string[] = [];
  for (const network of wanted.values()) {
    const remembered = findRememberedAddresses(view, network);
    const address = pickAddress(held, nodeKey(node.id), network, { remembered });
    if (!address.ok) {
      waitsFor.push(...address.waitsFor);
      continue;
    }
    const addresses = placeAt(address.value, network);
    attachments.push({ network, addresses, aliases: [], driverAttachmentOpts: {} });
  }
  return { attachments, waitsFor };
}

export function listUsedNetworks(tasks: readonly Task[]): readonly Network[] {
  const used: Network[] = [];
  for (const { status, networks } of tasks) {
    if (isTerminal(status.state)) continue;
    for (const { network } of networks) if (network !== undefined) used.push(network);
  }
  return used;
}

function canJoin({ description }: Node, network: Network): boolean {
  const driver = network.driverState?.name;
  const plugins = description?.engine?.plugins ?? [];
  return plugins.some(({ type, name }) => type === "Network" && name === driver);
}
