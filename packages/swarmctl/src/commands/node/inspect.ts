import type { Node } from "@swarmkit/proto/types";
import { isContainerAttachment } from "@swarmkit/spec/container-attachment";
import { formatNode } from "../../format/inspect-node.ts";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../framework/context.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { fingerprintOf } from "../../operations/node/fingerprint.ts";
import { formatTasksBelow } from "../../output/format-tasks-below.ts";
import {
  type InspectFlags,
  inspectAll,
  inspectFlags,
  type PrettyFlag,
  prettyFlag,
} from "../../output/inspect-output.ts";
import { allTasksFlag } from "../../output/output-flags.ts";

interface Flags extends InspectFlags, PrettyFlag {
  readonly all: boolean;
}

export const nodeInspect: AnyCommand = defineCommand<Flags>({
  summary: "Show details of nodes and their tasks; use self for the node you are connected to",
  argument: { name: "node", completes: "node", isVariadic: true },
  flags: { ...inspectFlags, ...prettyFlag, all: allTasksFlag },
  run: (context, input) =>
    inspectAll(context, input, {
      find: (wanted) => findNode(context, wanted),
      makeText: (node) => formatWithTasks(context, node, input.flags.all),
      toDocker: ({ toDockerNode }, node) => toDockerNode(node),
    }),
});

async function formatWithTasks(
  context: CommandContext,
  node: Node,
  all: boolean | undefined,
): Promise<string> {
  const listed = await context.client.call("ListTasks", { filters: { nodeIds: [node.id] } });
  const tasks = listed.tasks.filter((task) => !isContainerAttachment(task));
  const nodeNames = new Map(context.resolvesNames ? [[node.id, nodeName(node)]] : []);
  return (
    formatNode(node, fingerprintOf(node)) + formatTasksBelow(context, tasks, { all, nodeNames })
  );
}
