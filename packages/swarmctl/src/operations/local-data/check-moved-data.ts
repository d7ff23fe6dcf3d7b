// Compares the volumes and directories that a move without a copy leaves with those on its target.

import type { Node, Task } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { adviseOnChoice } from "@swarmkit/spec/data-model";
import { listGivenUpByMove } from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import type { Risk } from "../risks.ts";
import { findDoubt } from "./compare-copies.ts";
import { readLocalData } from "./requests.ts";
import { inspectPath } from "./volume-index.ts";

/** Returns a risk for each mount of which the target is not known to have everything. */
export async function checkMovedData(
  context: CommandContext,
  task: Task,
  node: Node,
): Promise<readonly Risk[]> {
  const service = task.serviceAnnotations.name;
  const all = await readLocalData(context.client, (it) => listGivenUpByMove(it, task, node));
  const risks = all.map(async (left): Promise<readonly Risk[]> => {
    const { hostname, isFree, kind, name, targets } = left;
    // Such a replica would also fail over.
    if (isFree && !(left.node && (await inspectPath(context, left.node, name))?.hasFiles))
      return [];
    const doubt = await findDoubt(context, left, { name, node });
    if (doubt === undefined) return [];
    const copy =
      kind === "path"
        ? adviseOnChoice(name, nodeName(node))
        : "to take the current data along, omit --no-copy";
    return [
      {
        risk: nameRisk("drop", service, targets[0] ?? name),
        reason: `service ${service} may not see all of its files: ${doubt.why}`,
        remedy: doubt.cause === "unreachable" ? `bring ${hostname} back if you can` : copy,
      },
    ];
  });
  return (await Promise.all(risks)).flat();
}
