import type { Service } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import { explainNowhere } from "@swarmkit/spec/problems";
import type { CommandContext } from "../command/context.ts";

/**
 * Warns when a global service has no eligible node. "0/0 tasks" looks like success but often means a typo in a
 * constraint. It is not an error, because nodes can be labeled later.
 */
export async function tellNowhere(context: CommandContext, { spec }: Service): Promise<void> {
  if (!isGlobal(spec)) return;
  const { nodes } = await context.client.call("ListNodes", {});
  const reason = explainNowhere(spec, nodes);
  if (reason === undefined) return;
  const { name } = spec.annotations;
  const why = `${reason.why}; ${reason.remedy}`;
  context.report({ kind: "note", text: `service ${name} is not running on any node: ${why}` });
}
