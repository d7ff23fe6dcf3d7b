// Notices that a new home has only a part of a directory, as after an interrupted copy.

import type { Node } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import type { Problems } from "@swarmkit/spec/compose";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { compareCopy } from "../../operations/local-data/compare-copies.ts";
import { type Risk, tellRisks } from "../../operations/risks.ts";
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
 * Returns whether the copy is known to be whole, or the risk if it is not. `--lenient` does not waive that, because a return to
 * an earlier home needs that flag after every copy.
 */
export async function judgeCopy(
  context: CommandContext,
  { from, mount, source, target, to }: DirectoryMove,
): Promise<Risk | boolean> {
  const found = await compareCopy(
    context,
    { node: source, path: from },
    { node: target, path: to },
  );
  if (!found?.shortage) return found !== undefined;
  const copy = formatCopy({ from, host: nodeName(target), to });
  return {
    risk: nameRisk("drop", mount.owner.name, mount.target),
    reason: `service ${mount.owner.name} will not see all of its files, because ${found.shortage}`,
    remedy: `if those files are an incomplete copy, complete it, or move it away and copy them from ${nodeName(source)}: ${copy}`,
  };
}

/** A refused deployment never asks for consent, and its advice may stop the stack before the user has seen the risks. */
export function tellIfRefused(
  context: CommandContext,
  risks: readonly Risk[],
  { isLenient }: HomeFacts,
  problems: Problems,
): void {
  if (problems.count("error") > 0 || (problems.count("unsupported") > 0 && !isLenient))
    tellRisks(
      context,
      risks.filter(({ risk = "" }) => !context.acceptedRisks?.includes(risk)),
    );
}
