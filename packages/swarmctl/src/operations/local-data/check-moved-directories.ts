// Compares the directories that a move without a copy leaves with those on its target.

import type { Node, Task } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { adviseOnChoice } from "@swarmkit/spec/data-model";
import { listPathsLeftByMove } from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { printFindings } from "../print-findings.ts";
import type { Risk } from "../risks.ts";
import { describeDoubt } from "./compare-copies.ts";
import { readLocalData } from "./requests.ts";
import { inspectPath } from "./volume-index.ts";

/**
 * Returns a risk for each copy that looks like the data, but is partial or stale. --no-copy itself is the consent to start
 * without files, or to leave those of a node that does not answer.
 */
export async function checkMovedDirectories(
  context: CommandContext,
  task: Task,
  node: Node,
): Promise<readonly Risk[]> {
  const risks: Risk[] = [];
  const [{ name }, host] = [task.serviceAnnotations, nodeName(node)];
  const all = await readLocalData(context.client, (it) => listPathsLeftByMove(it, task, node));
  for (const left of all) {
    const { path, target } = left;
    const [original, copy] = await Promise.all(
      [left.node, node].map((it) => inspectPath(context, it, path)),
    );
    if (copy === undefined || original?.hasFiles === false) continue;
    if (!copy.hasFiles || original === undefined) {
      const reason = copy.hasFiles
        ? `${path} on ${host} may be incomplete, because ${nodeName(left.node)} cannot be asked for its files`
        : `${path} on ${host} has no files, and those on ${nodeName(left.node)} are not copied`;
      printFindings(context, [{ reason, remedy: "" }]);
      continue;
    }
    const doubt = await describeDoubt(context, left, node);
    if (doubt !== undefined)
      risks.push({
        risk: nameRisk("drop", name, target),
        reason: `service ${name} may not see all of its files, because ${doubt}`,
        remedy: adviseOnChoice(path, host),
      });
  }
  return risks;
}
