// Nodes can have different exports at one path, as staging and production hosts do. Only the server's address and path tell
// them apart.

import type { SwarmState } from "../swarm-state.ts";
import { isOnShare } from "./directories.ts";
import { isLeftOver, listDirectories } from "./read-model/directory-locator.ts";

interface FoundExport {
  readonly exportPath?: string | undefined;
  readonly hasFiles?: boolean | undefined;
}

/** Returns the exports that the path can mean: the service's own, or else those that other writers have, those with files, or else the commonest one. */
export function listMeantExports(
  state: SwarmState,
  { path, service }: { readonly path: string; readonly service: string },
  answers: readonly FoundExport[],
): readonly string[] {
  const records = listDirectories(state, path).filter(
    (it) => it.isWritable && isOnShare(it) && !isLeftOver(state, it),
  );
  const own = records.flatMap((it) => (it.service === service && it.exportPath) || []);
  if (own.length > 0) return [...new Set(own)];
  const known = answers.filter((it) => it.exportPath);
  const groups = [...Map.groupBy(known, (it) => it.exportPath ?? "")].sort(
    ([one, left], [other, right]) => right.length - left.length || (one < other ? -1 : 1),
  );
  const all = groups.map(([name]) => name);
  const written = records.map(({ exportPath }) => exportPath);
  const filled = known.filter((it) => it.hasFiles).map(({ exportPath }) => exportPath);
  const meant = [written, filled].map((some) => all.filter((it) => some.includes(it)));
  return meant.find((it) => it.length > 0) ?? all.slice(0, 1);
}
