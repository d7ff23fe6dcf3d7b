// Notices that a new home has only a part of a directory, as after an interrupted copy.

import type { Node } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { inspectPath } from "../../operations/local-data/volume-index.ts";
import type { Risk } from "../../operations/risks.ts";
import { isProtectedData } from "./check-checkout.ts";
import type { HomeFacts } from "./choose-home.ts";
import { formatCopy } from "./copy-command.ts";
import type { RelativeMount } from "./relative-mounts.ts";

interface DirectoryMove {
  readonly mount: RelativeMount;
  readonly source: Node;
  readonly from: string;
  readonly target: Node;
  readonly to: string;
}

/**
 * No task writes to the source any more, so a whole copy lacks no file and no byte. `--lenient` does not waive this, because
 * a return to an earlier home needs that flag after every copy.
 */
export async function findPartialCopy(
  context: CommandContext,
  { from, mount, source, target, to }: DirectoryMove,
  facts: HomeFacts,
): Promise<Risk | undefined> {
  if (!isProtectedData(mount, facts)) return undefined;
  const count = async (node: Node, path: string) =>
    (await inspectPath(context, node, path, { count: true }))?.counted;
  const [whole, copy] = await Promise.all([count(source, from), count(target, to)]);
  if (!whole || !copy || (copy.files >= whole.files && copy.bytes >= whole.bytes)) return undefined;
  const unit = copy.files < whole.files ? "files" : "bytes";
  const [origin, host] = [nodeName(source), nodeName(target)];
  return {
    risk: nameRisk("drop", mount.owner.name, mount.target),
    reason: `service ${mount.owner.name} will not see all of its files, because ${to} on ${host} has fewer ${unit} (${copy[unit]}) than ${from} on ${origin} (${whole[unit]})`,
    remedy: `if those files are an incomplete copy, complete it, or move it away and copy them from ${origin}: ${formatCopy({ from, host, to })}`,
  };
}
