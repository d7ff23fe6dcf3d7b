import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { findNode } from "../find-object.ts";
import { removeEach } from "../remove-each.ts";

interface Flags {
  readonly force: boolean;
}

export const nodeRemove: AnyCommand = defineCommand<Flags>({
  summary: "Permanently remove nodes from the swarm",
  argument: { name: "node", completes: "node", isVariadic: true },
  flags: {
    force: { kind: "switch", short: "f", summary: "remove a node even if it is not down" },
  },
  async run(context, { names, flags }) {
    await removeEach(context, names, async (wanted) => {
      const { id: nodeId } = await findNode(context, wanted);
      await context.client.call("RemoveNode", { nodeId, force: flags.force === true });
    });
  },
});
