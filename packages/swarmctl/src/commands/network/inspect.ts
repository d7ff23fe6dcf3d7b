import type { Network } from "@swarmkit/proto/types";
import { findNetworkUse, type NetworkUse, toMemberTable } from "../../format/network-members.ts";
import { formatNetwork } from "../../format/networks.ts";
import { formatTable } from "../../format/table.ts";
import type { CommandContext } from "../../framework/context.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findNetwork } from "../../operations/find-object.ts";
import { type InspectFlags, inspectAll, inspectFlags } from "../../output/inspect-output.ts";

export const networkInspect: AnyCommand = defineCommand<InspectFlags>({
  summary: "Show details of networks and their endpoints",
  argument: { name: "network", completes: "network", isVariadic: true },
  flags: inspectFlags,
  run: (context, input) =>
    inspectAll(context, input, {
      find: (wanted) => findNetwork(context, wanted),
      makeText: async (network) => {
        const use = await loadUse(context, network);
        const table = `\n${formatTable(toMemberTable(use), context.widthMax)}`;
        return formatNetwork(network, use.addresses) + (use.members.length === 0 ? "" : table);
      },
      more: (network) => loadUse(context, network),
      toDocker: ({ toDockerNetwork }, network) => toDockerNetwork(network),
    }),
});

async function loadUse({ client }: CommandContext, network: Network): Promise<NetworkUse> {
  const [{ tasks }, { nodes }, { services }] = await Promise.all([
    client.call("ListTasks", {}),
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
  ]);
  return findNetworkUse(network, { tasks, nodes, services });
}
