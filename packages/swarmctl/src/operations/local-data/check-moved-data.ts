// Compares the volumes and directories that a move leaves with those on its target.

import type { Node, Task } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { adviseOnChoice } from "@swarmkit/spec/data-model";
import { hasSameShare } from "@swarmkit/spec/directories";
import { listGivenUpByMove } from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import type { Risk } from "../risks.ts";
import { adviseOnExport, findDoubt } from "./compare-copies.ts";
import { readLocalData } from "./requests.ts";
import { inspectPath } from "./volume-index.ts";

/** Returns a risk for each mount of which the target is not known to have everything. */
export async function checkMovedData(
  context: CommandContext,
  task: Task,
  node: Node,
  { skipsCopy }: { readonly skipsCopy: boolean },
): Promise<readonly Risk[]> {
  const service = task.serviceAnnotations.name;
  const all = await readLocalData(context.client, (it) => listGivenUpByMove(it, task, node));
  const risks = all.map(async (left): Promise<readonly Risk[]> => {
    const { hostname, isFree, kind, name, share, targets } = left;
    const found = share && (await inspectPath(context, node, name));
    if (hasSameShare(share, found)) return [];
    // A move with a copy fails rather than leave data, except that nodes take any share of the same type for the slot's.
    if (!skipsCopy && found?.isLocal !== false) return [];
    // Such a replica would also fail over.
    if (isFree && !share && !(left.node && (await inspectPath(context, left.node, name))?.hasFiles))
      return [];
    const doubt = await findDoubt(context, left, { name, node });
    if (doubt === undefined) return [];
    const lack = share
      ? `${nodeName(node)} is not known to have the same share at ${name}, and `
      : "";
    const copy =
      kind === "path"
        ? (adviseOnExport(share ? [share] : [], found) ?? adviseOnChoice(name, nodeName(node)))
        : "to take the current data along, omit --no-copy";
    return [
      {
        risk: nameRisk("drop", service, targets[0] ?? name),
        reason: `service ${service} may not see all of its files: ${lack}${doubt.why}`,
        remedy: doubt.cause === "unreachable" ? `bring ${hostname} back if you can` : copy,
      },
    ];
  });
  return (await Promise.all(risks)).flat();
}
