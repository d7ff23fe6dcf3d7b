import { nameSome } from "@swarmkit/spec/text";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { nodeName } from "../../format/names.ts";
import { findNode } from "../../operations/find-object.ts";
import { findStrandedVolumes } from "../../operations/node/warn-of-local-data.ts";
import { removeEach } from "../../operations/remove-each.ts";

interface Flags extends DryRunFlags {
  readonly force: boolean;
}

export const nodeRemove: AnyCommand = defineCommand<Flags>({
  summary: "Permanently remove nodes from the swarm",
  argument: { name: "node", completes: "node", isVariadic: true },
  flags: {
    force: { kind: "switch", short: "f", summary: "remove a node even if it is not down" },
    ...dryRunFlags,
  },
  async run(context, { names, flags }) {
    const force = flags.force === true;
    if (isDryRun(flags)) {
      const nodes = await Promise.all(names.map((name) => findNode(context, name)));
      return await showTaskPlan(
        context,
        flags,
        nodes.map(({ id: nodeId }) => ({ removeNode: { nodeId, force } })),
      );
    }
    await removeEach(context, names, async (wanted) => {
      const node = await findNode(context, wanted);
      const volumes = await findStrandedVolumes(context, node);
      await context.client.call("RemoveNode", { nodeId: node.id, force });
      if (volumes.length === 0) return;
      context.tell(
        `Warning: ${nodeName(node)} still has local volumes (${nameSome(volumes)}); services start elsewhere without that data unless they have --sticky-volumes. To get it back, join that host again and follow 'swarmctl task why SERVICE'\n`,
      );
    });
  },
});
