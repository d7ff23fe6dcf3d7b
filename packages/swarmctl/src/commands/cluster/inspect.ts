import type { Cluster } from "@swarmkit/proto/types";
import { formatCluster } from "../../format/cluster.ts";
import type { CommandContext } from "../../framework/context.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findCluster } from "../../operations/find-object.ts";
import { type InspectFlags, inspectAll, inspectFlags } from "../../output/inspect-output.ts";
import { measureRootProgress } from "./root-progress.ts";

export const clusterInspect: AnyCommand = defineCommand<InspectFlags>({
  summary: "Show the swarm's settings and join tokens",
  argument: { name: "cluster", completes: "cluster", isVariadic: true },
  flags: inspectFlags,
  run: (context, input) =>
    inspectAll(context, input, {
      find: (wanted) => findCluster(context, wanted),
      makeText: (cluster) => formatWithProgress(context, cluster),
      toDocker: ({ toDockerSwarm }, cluster) => toDockerSwarm(cluster),
    }),
});

async function formatWithProgress(context: CommandContext, cluster: Cluster): Promise<string> {
  const isRotating = cluster.rootCa.rootRotation !== undefined;
  const { nodes } = isRotating ? await context.client.call("ListNodes", {}) : { nodes: [] };
  return formatCluster(cluster, measureRootProgress(cluster, nodes));
}
