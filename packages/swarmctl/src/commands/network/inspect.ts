import type { Network } from "@swarmkit/proto/types";
import { findNetworkUse, type NetworkUse } from "@swarmkit/spec/problems";
import { defineInspect } from "../../cli/print/inspect-output.ts";
import { toMemberTable } from "../../format/member-table.ts";
import { formatNetwork } from "../../format/networks/networks.ts";
import { formatTable } from "../../format/table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { AnyCommand } from "../../operations/command/define-command.ts";
import { findNetwork } from "../../operations/find-object.ts";

export const networkInspect: AnyCommand = defineInspect({
  kind: "network",
  summary: "Show details of networks and their endpoints",
  find: findNetwork,
  makeText: async (network, context) => {
    const use = await loadUse(network, context);
    const table = `\n${formatTable(toMemberTable(use), context.widthMax)}`;
    return formatNetwork(network, use.addresses) + (use.members.length === 0 ? "" : table);
  },
  more: loadUse,
  toDocker: ({ toDockerNetwork }, network) => toDockerNetwork(network),
});

async function loadUse(network: Network, { client }: CommandContext): Promise<NetworkUse> {
  const [{ tasks }, { nodes }, { services }] = await Promise.all([
    client.call("ListTasks", {}),
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
  ]);
  return findNetworkUse(network, { tasks, nodes, services });
}
