import type { Cluster } from "@swarmkit/proto/types";
import { defineInspect } from "../../cli/print/inspect-output.ts";
import { formatCluster } from "../../format/cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { AnyCommand } from "../../operations/command/define-command.ts";
import { findCluster } from "../../operations/find-object.ts";
import { measureRootProgress } from "./root-progress.ts";

const { argument: _, ...inspect }: AnyCommand = defineInspect({
  kind: "cluster",
  summary: "Show the swarm's settings and join tokens",
  find: findCluster,
  makeText: formatWithProgress,
  toDocker: ({ toDockerSwarm }, cluster) => toDockerSwarm(cluster),
});

export const clusterInspect: AnyCommand = {
  ...inspect,
  moreArguments: [{ name: "cluster", completes: "cluster", isVariadic: true }],
  run: (context, { flags, more: [first = "default", ...others] }) =>
    inspect.run(context, { names: [first, ...others], more: [], flags }),
};

async function formatWithProgress(cluster: Cluster, context: CommandContext): Promise<string> {
  const isRotating = cluster.rootCa.rootRotation !== undefined;
  const { nodes } = isRotating ? await context.client.call("ListNodes", {}) : { nodes: [] };
  return formatCluster(cluster, measureRootProgress(cluster, nodes));
}
