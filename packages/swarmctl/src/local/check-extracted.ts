// tar exits with 0 after it has renamed or skipped an entry, or the file system has merged two names.
import { chmod, lstat } from "node:fs/promises";
import { CliError } from "../base/errors.ts";
import type { NameTree } from "./archive-names.ts";
import { below, openDirectory } from "./file-tree.ts";

const shownNamesMax = 20;

export const archiveRemedy =
  "save the files as an archive with 'swarmctl task cp TASK:PATH - > files.tar'";

/** Throws CliError unless every entry has arrived. With `isRenamed`, the name of the top entry does not matter. */
export async function checkExtracted(
  root: Buffer,
  names: NameTree,
  isRenamed: boolean,
): Promise<void> {
  const lost: string[] = [];
  for await (const path of findLost(root, names, isRenamed)) lost.push(path);
  if (lost.length === 0) return;
  const shown = lost.slice(0, shownNamesMax).map((path) => JSON.stringify(path));
  const more = lost.length > shown.length ? ` and ${lost.length - shown.length} more` : "";
  throw new CliError("failed", {
    what: `cannot extract ${shown.join(", ")}${more}`,
    why: "this machine changes such names, merges them with similar names, or cannot create such links",
    remedy: `nothing was copied; copy each file to a new name, or ${archiveRemedy}`,
  });
}

async function* findLost(path: Buffer, names: NameTree, isRenamed = false): AsyncIterable<string> {
  const info = await lstat(path);
  const arrived = await openDirectory(path, info);
  // macOS may store a name in another Unicode form. That is harmless if the original name opens it, and no other does.
  const unclaimed = Map.groupBy(arrived, (name) => name.toString().normalize());
  for (const [key, children] of names) {
    const original = Buffer.from(key, "latin1");
    const name = (isRenamed && names.size === 1 && arrived[0]) || original;
    const entry = below(path, name);
    const isListed = unclaimed.get(name.toString().normalize())?.pop() !== undefined;
    const found = isListed ? await lstat(entry).catch(() => undefined) : undefined;
    if (found?.isDirectory() !== (children !== undefined)) yield original.toString();
    else if (children)
      for await (const lost of findLost(entry, children)) yield `${original}/${lost}`;
  }
  if ((await lstat(path)).mode !== info.mode) await chmod(path, info.mode);
}
