import { formatShellLine } from "@swarmkit/spec/parse";
import { wireTexts } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { submit } from "../../operations/admission.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { removeEach } from "../../operations/remove-each.ts";
import { findAllOldCopies } from "../../stack/adopt/compose-risks.ts";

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
    // A removed node frees the names that keep Compose from its old copies. That warning must not keep it in a struggling swarm.
    const copies = await findAllOldCopies(context).catch((error: unknown) => {
      if (!(error instanceof RpcError)) throw error;
      return [];
    });
    await removeEach(context, names, async (wanted) => {
      const node = await findNode(context, wanted);
      await submit(context, "RemoveNode", { nodeId: node.id, force }).catch((error: unknown) => {
        if (!(error instanceof RpcError && wireTexts.entryTooLarge.parse(error.message)))
          throw error;
        throw new CliError("failed", {
          what: `cannot remove node ${wanted}`,
          why: `its unfinished tasks do not fit in one change (${error.message})`,
          remedy: `first run '${formatShellLine(["swarmctl", "node", "drain", wanted])}' or, if the node is down, wait until its tasks are ORPHANED, which takes 24 hours`,
        });
      });
      printFindings(
        context,
        copies.filter(({ nodeId }) => nodeId === node.id),
      );
    });
  },
});
