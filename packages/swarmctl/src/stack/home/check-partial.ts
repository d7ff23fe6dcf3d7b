// Notices that a new home may lack some of a directory's files.

import type { Node } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import type { Problems } from "@swarmkit/spec/compose";
import { placeholders } from "@swarmkit/spec/directories";
import type { GivenUp } from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findDifference, findDoubt } from "../../operations/local-data/compare-copies.ts";
import { type Risk, tellRisks } from "../../operations/risks.ts";
import type { HomeFacts } from "./choose-home.ts";
import { formatCopy } from "./copy-command.ts";
import type { RelativeMount } from "./relative-mounts.ts";

interface DirectoryMove {
  readonly mount: RelativeMount;
  readonly left: GivenUp;
  readonly target: Node;
  readonly to: string;
  /** The inner mounts that already have files on the target. */
  readonly skipped: readonly string[];
  /** Whether the deployment is refused because of a running writer. */
  readonly mustStop: boolean;
}

/**
 * Returns a risk unless the copy is known to have everything. `--lenient` does not waive that, because a return to an earlier
 * home needs that flag after every copy.
 */
export async function judgeCopy(
  context: CommandContext,
  { left, mount, mustStop, skipped, target, to }: DirectoryMove,
): Promise<Risk | undefined> {
  const { hostname, name, node } = left;
  const ignore = [...placeholders, ...skipped].map((tail) => `/${tail}`);
  const copy = { node: target, name: to, ignore };
  const doubt = await (mustStop && node
    ? findDifference(context, { name, node }, copy)
    : findDoubt(context, left, copy));
  if (doubt === undefined) return undefined;
  const command = formatCopy({ from: name, host: nodeName(target), to, skipped });
  const remedy = `move any earlier copy away, and copy the files from ${hostname}: ${command}`;
  const remedies = {
    unreachable: `bring ${hostname} back if you can`,
    writer: `stop that writer; then ${remedy}`,
    difference: remedy,
  };
  return {
    risk: nameRisk("drop", mount.owner.name, mount.target),
    reason: `service ${mount.owner.name} may not see all of its files: ${doubt.why}`,
    remedy: remedies[doubt.cause],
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
