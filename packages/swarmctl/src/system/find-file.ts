import { readdir, readFile, stat } from "node:fs/promises";
import { describeFileTrouble } from "../base/file-trouble.ts";

/** The contents of a file, or the reason it cannot be read. */
export type FoundFile =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | {
      readonly ok: false;
      readonly isMissing: boolean;
      readonly why: string;
      /** The directory's entries, if the path is a directory. */
      readonly entries?: readonly string[];
    };

/** Larger than any handwritten file. Reading a bigger one would only delay the error. */
const bytesMax = 16 * 2 ** 20;

export async function findFile(path: string): Promise<FoundFile> {
  try {
    const stats = await stat(path);
    if (stats.isDirectory()) {
      const why = describeFileTrouble({ code: "EISDIR" });
      return { ok: false, isMissing: false, why, entries: await readdir(path) };
    }
    if (stats.size > bytesMax) {
      return { ok: false, isMissing: false, why: `it is larger than ${bytesMax} bytes` };
    }
    return { ok: true, bytes: await readFile(path) };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const isMissing = code === "ENOENT" || code === "ENOTDIR";
    return { ok: false, isMissing, why: describeFileTrouble(error) };
  }
}
