// Notices that a directory which the user has copied is incomplete, as after an interrupted copy.

import type { Node } from "@swarmkit/proto/types";
import { listGivenUpPaths } from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { readLocalData } from "./requests.ts";
import { inspectPath } from "./volume-index.ts";

export interface HostPath {
  readonly node: Node;
  readonly path: string;
}

export interface Comparison {
  /** Says what the copy lacks. Empty if it lacks no file and no byte. */
  readonly shortage: string;
  readonly isEqual: boolean;
}

/** Returns undefined if a node cannot count its files. No task may write to the original. */
export async function compareCopy(
  context: CommandContext,
  original: HostPath,
  copied: HostPath,
): Promise<Comparison | undefined> {
  const [whole, copy] = await Promise.all(
    [original, copied].map(
      async ({ node, path }) => (await inspectPath(context, node, path, { count: true }))?.counted,
    ),
  );
  if (!whole || !copy) return undefined;
  const unit = (["files", "bytes"] as const).find((it) => copy[it] < whole[it]);
  const name = ({ node, path }: HostPath): string => `${path} on ${nodeName(node)}`;
  return {
    shortage: unit
      ? `${name(copied)} has fewer ${unit} (${copy[unit]}) than ${name(original)} (${whole[unit]})`
      : "",
    isEqual: copy.files === whole.files && copy.bytes === whole.bytes,
  };
}

/** Returns why the choice of a node's directory may take files from its users. */
export async function describeDoubtfulChoice(
  context: CommandContext,
  chosen: HostPath,
): Promise<string | undefined> {
  const givenUp = await readLocalData(context.client, (state) =>
    listGivenUpPaths(state, chosen.path, chosen.node),
  );
  for (const { isReturn, node, path } of givenUp) {
    const found = await compareCopy(context, { node, path }, { node: chosen.node, path });
    const current = `the current one on ${nodeName(node)}`;
    if (found === undefined) return `${path} cannot be compared with ${current}`;
    if (found.shortage !== "") return found.shortage;
    if (isReturn && !found.isEqual) return `${path} is an old copy, and differs from ${current}`;
  }
  return undefined;
}
