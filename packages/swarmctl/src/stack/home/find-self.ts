// Finds the node on which swarmctl runs.

import type { Node } from "@swarmkit/proto/types";
import { advertisedAddressOf, privateAddressOf } from "@swarmkit/spec/overlay";
import type { CommandContext } from "../../operations/command/context.ts";

/** A workstation can share a node's name, or its private address, but hardly both. */
export async function findSelf(
  context: CommandContext,
  nodes: readonly Node[],
): Promise<Node | undefined> {
  const { addresses, hostname } = (await context.findHost()).identify();
  const { address, ssh } = context.findPlace();
  const isLocal = address === undefined && ssh === undefined;
  const own = addresses.filter((it) => isLocal || !/^127\.|^::1$/.test(it));
  const matches = nodes
    .filter(({ status }) => status.state !== "DOWN")
    .filter((node) => own.includes(privateAddressOf(node) || advertisedAddressOf(node)));
  const named = matches.find(({ description }) => description?.hostname === hostname);
  if (named !== undefined || !isLocal) return named;
  // The socket is a manager's, and swarmd's --hostname may have renamed its node.
  return nodes.length === 1 ? nodes[0] : matches.find(({ role }) => role === "MANAGER");
}
