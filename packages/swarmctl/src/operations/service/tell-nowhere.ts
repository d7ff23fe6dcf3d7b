import type { Node, Service } from "@swarmkit/proto/types";
import { isGlobal, meetsConstraints } from "@swarmkit/spec";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../framework/context.ts";

/**
 * Warns when a global service has no eligible node. "0/0 tasks" looks like success but often means a typo in a
 * constraint. It is not an error, because nodes can be labeled later.
 */
export async function tellNowhere(context: CommandContext, { spec }: Service): Promise<void> {
  if (!isGlobal(spec)) return;
  const { nodes } = await context.client.call("ListNodes", {});
  const members = nodes.filter(({ spec: { membership } }) => membership !== "PENDING");
  const allowed = members.filter((node) => meetsConstraints(spec.task, node));
  if (allowed.some(isUsable)) return;
  const { name } = spec.annotations;
  const constraints = spec.task.placement?.constraints ?? [];
  const why =
    allowed.length === 0 && constraints.length > 0
      ? `no node meets its constraints (${constraints.join(", ")}); label nodes with ` +
        `'swarmctl node update NODE --label-add KEY=VALUE', or fix the constraints with ` +
        `'swarmctl service update ${name} --constraint-rm' and '--constraint-add'`
      : "all eligible nodes are down or drained; run 'swarmctl node ls' to check them";
  context.tell(
    `Note: service ${toPrintable(name)} is not running on any node: ${toPrintable(why)}\n`,
  );
}

function isUsable({ spec, status }: Node): boolean {
  return spec.availability !== "DRAIN" && status.state !== "DOWN";
}
