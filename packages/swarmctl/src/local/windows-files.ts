// Gives files from Windows, which has no executable bit, the form that they need on Linux.
import { createReadStream } from "node:fs";
import { lstat, readdir, readlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { git } from "./git-commit.ts";
import { listTree, type Tree } from "./list-tree.ts";
import { packTar, paxHeaders, tarPadding } from "./tar.ts";

/** Like `listTree`, but takes the modes from Git's index, as a checkout on Linux does. */
export async function listWindowsTree(root: string, filesMax: number): Promise<Tree> {
  const tree = await listTree(root, filesMax);
  if (!tree.ok) return tree;
  const [directory, name] =
    tree.files[0]?.path === "" ? [dirname(root), basename(root)] : [root, "."];
  const words = ["ls-files", "--stage", "--eol", "-z", "--", `:(literal)${name}`];
  const lines = (await git(directory, words))?.split("\0").map((line) => line.split("\t"));
  const files = tree.files.map(async (file) => {
    const [stage = "", endings = ""] = lines?.find((line) => line[2] === (file.path || name)) ?? [];
    const isExecutable = stage.startsWith("100")
      ? stage.startsWith("100755")
      : await isProgram(join(root, file.path));
    return { ...file, isExecutable, hasAddedCrlf: /^i\/lf +w\/crlf(?!.*eol=crlf)/.test(endings) };
  });
  return { ok: true, files: await Promise.all(files) };
}

async function isProgram(path: string): Promise<boolean> {
  // The upload reports an unreadable file.
  const start = await buffer(createReadStream(path, { end: 3 })).then(String, () => "");
  return start.startsWith("#!") || start === "\x7fELF";
}

/** Windows' tar cannot rename entries, and would make them writable for everyone. Like `docker cp`, this uses mode 755. */
export async function* packWindowsTree(source: string, name: string): AsyncIterable<Uint8Array> {
  for await (const chunk of packEntries(source, name)) if (chunk.length > 0) yield chunk;
  yield* packTar([]);
}

async function* packEntries(source: string, path: string): AsyncIterable<Uint8Array> {
  const info = await lstat(source);
  const seconds = Math.max(Math.floor(info.mtimeMs / 1000), 0);
  if (info.isSymbolicLink()) {
    const target = (await readlink(source)).replaceAll("\\", "/");
    yield* paxHeaders({ type: "link", path, target }, 0, seconds);
  } else if (info.isDirectory()) {
    yield* paxHeaders({ type: "directory", path }, 0, seconds);
    for (const name of await readdir(source))
      yield* packEntries(join(source, name), `${path}/${name}`);
  } else {
    yield* paxHeaders(
      { type: "file", path, data: new Uint8Array(), mode: 0o755 },
      info.size,
      seconds,
    );
    if (info.size === 0) return;
    const content = createReadStream(source, { end: info.size - 1 });
    yield* content;
    if (content.bytesRead < info.size) throw new Error(`${source} shrank while it was read`);
    yield tarPadding(info.size);
  }
}
