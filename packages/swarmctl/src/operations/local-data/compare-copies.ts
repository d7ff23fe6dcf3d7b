// Notices that a directory which the user has copied is incomplete, as after an interrupted copy.

import type { Node } from "@swarmkit/proto/types";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { type GivenUpPath, listGivenUpPaths } from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { readLocalData } from "./requests.ts";
import { inspectPath } from "./volume-index.ts";

export interface HostPath {
  readonly node: Node;
  readonly path: string;
}

export interface Comparison {
  /** Says what the copy lacks. Empty if it lacks no file, no byte and no later change. */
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
    [original, copied].map(async ({ node, path }) => {
      const { counted } = (await inspectPath(context, node, path, { count: true })) ?? {};
      return counted && { ...counted, name: `${path} on ${nodeName(node)}` };
    }),
  );
  return whole && copy && compareCounts(whole, copy);
}

type Counted = NonNullable<VolumeInspection["counted"]> & { readonly name: string };

export function compareCounts(whole: Counted, copy: Counted): Comparison {
  const isEqual = copy.files === whole.files && copy.bytes === whole.bytes;
  const unit = (["files", "bytes"] as const).find((it) => copy[it] < whole[it]);
  if (unit !== undefined) {
    const shortage = `${copy.name} has fewer ${unit} (${copy[unit]}) than ${whole.name} (${whole[unit]})`;
    return { isEqual, shortage };
  }
  // A database's files change without growing.
  const isStale = (copy.modifiedAt ?? Infinity) < (whole.modifiedAt ?? 0);
  const shortage = isStale ? `${whole.name} has changed since the newest file in ${copy.name}` : "";
  return { isEqual, shortage };
}

/** Returns why the choice of a node's directory may take files from its users. */
export async function describeDoubtfulChoice(
  context: CommandContext,
  chosen: HostPath,
): Promise<string | undefined> {
  const givenUp = await readLocalData(context.client, (state) =>
    listGivenUpPaths(state, chosen.path, chosen.node),
  );
  for (const it of givenUp) {
    const doubt = await describeDoubt(context, it, chosen.node);
    if (doubt !== undefined) return doubt;
  }
  return undefined;
}

/** Returns why the directory on `chosen` may lack files of the one that is given up for it. */
export async function describeDoubt(
  context: CommandContext,
  { isReturn, node, path }: GivenUpPath,
  chosen: Node,
): Promise<string | undefined> {
  const found = await compareCopy(context, { node, path }, { node: chosen, path });
  const current = `the current one on ${nodeName(node)}`;
  if (found === undefined) return `${path} cannot be compared with ${current}`;
  if (found.shortage !== "") return found.shortage;
  return isReturn && !found.isEqual
    ? `${path} is an old copy, and differs from ${current}`
    : undefined;
}
