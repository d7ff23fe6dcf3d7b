// Lists a file, or the files below a directory. Symbolic links are followed, as they are when a file is read.
import { readdir, stat } from "node:fs/promises";
import { join, posix } from "node:path";
import { describeFileTrouble } from "../base/file-trouble.ts";

export interface TreeFile {
  /** Relative to the root, and empty if the root is this file. */
  readonly path: string;
  readonly size: number;
  readonly isExecutable: boolean;
  /** Whether the file has LF line endings in Git, but CRLF here. Set only on Windows. */
  readonly hasAddedCrlf?: boolean;
}

export type Tree =
  | { readonly ok: true; readonly files: readonly TreeFile[] }
  | { readonly ok: false; readonly why: string };

/** Stops at `filesMax`. Directories count against a limit too, because links can form a cycle. */
export async function listTree(root: string, filesMax: number): Promise<Tree> {
  const files: TreeFile[] = [];
  const pending = [""];
  for (const path of pending) {
    const whole = join(root, path);
    try {
      const info = await stat(whole);
      if (info.isDirectory())
        pending.push(...(await readdir(whole)).sort().map((name) => posix.join(path, name)));
      else if (info.isFile())
        files.push({ path, size: info.size, isExecutable: (info.mode & 0o111) !== 0 });
      else return { ok: false, why: `${whole} is not a regular file` };
    } catch (error) {
      return { ok: false, why: `${whole} cannot be read: ${describeFileTrouble(error)}` };
    }
    if (files.length > filesMax || pending.length > 10 * filesMax)
      return { ok: false, why: `it has more than ${filesMax} files` };
  }
  return { ok: true, files };
}
