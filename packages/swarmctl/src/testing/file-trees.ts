// Builds tar archives, including those that tar would not write, and describes real directory trees.
import { lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";

const typeFlags = { file: "0", hardlink: "1", symlink: "2", directory: "5", fifo: "6" } as const;
const blockBytes = 512;

/** The text is a file's contents or a link's target. Each character of a path is one byte. */
export type Entry = readonly [type: keyof typeof typeFlags, path: string, text?: string];

export function toArchive(entries: readonly Entry[], directoryMode = "755"): Buffer {
  const blocks = entries.map(([type, path, text = ""]) => {
    const size = type === "file" ? text.length : 0;
    const entry = Buffer.alloc(blockBytes * (1 + Math.ceil(size / blockBytes)));
    const mode = type === "directory" ? directoryMode : "644";
    const fields = { 0: path, 100: mode, 108: "0", 116: "0", 124: size.toString(8), 136: "0" };
    for (const [at, value] of Object.entries(fields)) entry.write(value, Number(at), "latin1");
    entry.write(typeFlags[type].padStart(9), 148);
    entry.write(text, type === "file" ? blockBytes : 157);
    const checksum = entry.subarray(0, blockBytes).reduce((sum, byte) => sum + byte);
    entry.write(`${checksum.toString(8)}\0`, 148);
    return entry;
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * blockBytes)]);
}

/** Maps each path below the root to its contents, `-> TARGET`, `directory` or `special`. */
export function readTree(root: string, prefix = ""): Record<string, string> {
  const tree: Record<string, string> = {};
  for (const name of readdirSync(Buffer.from(root, "latin1"), "latin1")) {
    const path = Buffer.from(`${root}/${name}`, "latin1");
    const [info, key] = [lstatSync(path), prefix + name];
    if (info.isFile()) tree[key] = readFileSync(path, "utf8");
    else if (info.isSymbolicLink()) tree[key] = `-> ${readlinkSync(path)}`;
    else if (!info.isDirectory()) tree[key] = "special";
    else Object.assign(tree, { [key]: "directory" }, readTree(`${root}/${name}`, `${key}/`));
  }
  return tree;
}
