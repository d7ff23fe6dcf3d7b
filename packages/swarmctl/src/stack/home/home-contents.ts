// Decides whether a directory has a project's files. The rule is the same for a checkout and for a node.

import type { Node } from "@swarmkit/proto/types";
import { isWithin, placeholders } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import type { CommandContext } from "../../operations/command/context.ts";
import { inspectPath } from "../../operations/local-data/volume-index.ts";

export interface Contents extends VolumeInspection {
  /** Whether there is more than placeholders, empty directories and `filled`. */
  readonly hasOwnFiles: boolean;
  /** The inner mounts that have files, relative to the path. Their files say nothing about the rest of it. */
  readonly filled: readonly string[];
}

export function trimSlash(path: string): string {
  return path.replace(/(?<=.)\/+$/, "");
}

/** Returns the way from a directory to a path below it, or undefined for any other path. */
export function findTail(directory: string, path: string): string | undefined {
  const [outer, inner] = [trimSlash(directory), trimSlash(path)];
  return inner !== outer && isWithin(inner, outer)
    ? inner.slice(outer.length).replace(/^\//, "")
    : undefined;
}

/** `mounted` has the paths of the stack's mounts. Returns undefined if the node cannot tell. */
export async function inspectContents(
  context: CommandContext,
  node: Node,
  path: string,
  mounted: readonly string[],
): Promise<Contents | undefined> {
  const tails = [...new Set(mounted.flatMap((it) => findTail(path, it) ?? []))];
  const inner = await Promise.all(
    tails.map((tail) => inspectExcept(context, node, `${trimSlash(path)}/${tail}`, [])),
  );
  const filled = tails.filter((_, at) => inner[at]?.hasOwnFiles);
  return await inspectExcept(context, node, path, filled);
}

export async function inspectExcept(
  context: CommandContext,
  node: Node,
  path: string,
  filled: readonly string[],
): Promise<Contents | undefined> {
  const found = await inspectPath(context, node, path, { ignore: toIgnored(filled) });
  return found && { ...found, filled, hasOwnFiles: found.hasFiles && !found.isBare };
}

export async function hasLocalFiles(
  context: CommandContext,
  path: string,
  filled: readonly string[] = [],
): Promise<boolean> {
  return await (await context.openLocalFiles()).hasFiles(path, toIgnored(filled));
}

function toIgnored(filled: readonly string[]): readonly string[] {
  return [...placeholders, ...filled.map((tail) => `/${tail}`)];
}
