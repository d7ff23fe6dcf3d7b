import { formatShellLine } from "@swarmkit/spec/parse";
import { isPending } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";

export const nodeReject: AnyCommand = defineCommand<object>({
  summary: "Reject pending nodes",
  argument: { name: "node", completes: "node", isVariadic: true },
  flags: {},
  async run(context, { names }) {
    for (const wanted of names) {
      const node = await findNode(context, wanted);
      if (!isPending(node)) throw isMember(wanted);
      await context.client.call("RemoveNode", { nodeId: node.id, force: false });
      context.write(`${wanted}\n`);
    }
  },
});

function isMember(wanted: string): CliError {
  return new CliError("failed", {
    what: `node ${wanted} cannot be rejected`,
    why: "it is already a member",
    remedy: `use 'swarmctl node remove ${formatShellLine([wanted])}' to remove it`,
  });
}
