import { readdir, readFile, stat } from "node:fs/promises";
import { describeFileTrouble } from "./file-trouble.ts";

/** A file as a whole, or why there is none. */
export type FoundFile =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | {
      readonly ok: false;
      readonly isMissing: boolean;
      readonly why: string;
      /** The names in it, if the path is a directory. */
      readonly entries?: readonly string[];
    };

/** No file that people write is as large; one that is would take long to be refused. */
const bytesMax = 16 * 2 ** 20;

export async function findFile(path: string): Promise<FoundFile> {
  try {
    const stats = await stat(path);
    if (stats.isDirectory()) {
      const why = describeFileTrouble({ code: "EISDIR" });
      return { ok: false, isMissing: false, why, entries: await readdir(path) };
    }
    if (stats.size > bytesMax) {
      return { ok: false, isMissing: false, why: `it has more than ${bytesMax} bytes` };
    }
    return { ok: true, bytes: await readFile(path) };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const isMissing = code === "ENOENT" || code === "ENOTDIR";
    return { ok: false, isMissing, why: describeFileTrouble(error) };
  }
}
