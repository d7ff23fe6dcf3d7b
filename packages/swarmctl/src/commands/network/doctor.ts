import { CommandExit, exitCodes } from "../../base/errors.ts";
import { type ReportFlags, reportFlags, writeReport } from "../../cli/print/inspect-output.ts";
import {
  findBrokenPaths,
  findNetworkHealth,
  formatNetworkHealth,
} from "../../format/networks/network-health.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";

export const networkDoctor: AnyCommand = defineCommand<ReportFlags>({
  summary: "Diagnose overlay network problems and suggest fixes",
  moreArguments: [{ name: "node", completes: "node" }],
  flags: reportFlags,
  async run(context, { more: [name], flags }) {
    const wanted = name === undefined ? undefined : await findNode(context, name);
    const [{ nodes }, { services }, { networks }, { tasks }, { clusters }] = await Promise.all([
      context.client.call("ListNodes", {}),
      context.client.call("ListServices", {}),
      context.client.call("ListNetworks", {}),
      context.client.call("ListTasks", {}),
      context.client.call("ListClusters", {}),
    ]);
    const health = findNetworkHealth(
      { cluster: clusters[0], nodes, services, networks, tasks },
      wanted,
    );
    await writeReport(context, flags, health, () => formatNetworkHealth(health, context.widthMax));
    if (findBrokenPaths(nodes, wanted, clusters[0]).length > 0)
      throw new CommandExit(exitCodes.failed);
  },
});
