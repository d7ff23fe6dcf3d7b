import { buffer } from "node:stream/consumers";
import type { LocalFiles } from "../local/local-files.ts";
import { alreadyThere, type CreateFile } from "../local/new-file.ts";

/** An in-memory file system. `files` maps paths to contents. */
export function createFakeFiles(files: Map<string, Uint8Array>): CreateFile {
  return async (path, { replaces }) => {
    if (files.has(path) && !replaces) throw alreadyThere(path);
    const chunks: Uint8Array[] = [];
    return {
      write: async (bytes) => void chunks.push(bytes),
      commit: async () => void files.set(path, Buffer.concat(chunks)),
      discard: async () => undefined,
    };
  };
}

/** Treats the contents of a file as its archive. */
export function fakeLocalFiles(files: Map<string, Uint8Array>): LocalFiles {
  async function* read(path: string): AsyncGenerator<Uint8Array> {
    yield files.get(path) ?? new Uint8Array();
  }
  return {
    readArchive: async (path) => read(path),
    pack: async (path) => read(path),
    hasFiles: async (root, ignored = []) =>
      [...files.keys()]
        .filter((path) => `${path}/`.startsWith(`${root}/`))
        .map((path) => `${path.slice(root.length)}/`)
        .some(
          (tail) =>
            !ignored.some((it) =>
              it.startsWith("/") ? tail.startsWith(`${it}/`) : tail.includes(`/${it}/`),
            ),
        ),
    realPath: async (path) => path,
    listTree: async (root) => {
      const below = [...files].filter(([path]) => path === root || path.startsWith(`${root}/`));
      const listed = below.map(([path, { length }]) => ({
        path: path.slice(root.length + 1),
        size: length,
        isExecutable: path.endsWith(".sh"),
      }));
      return listed.length > 0
        ? { ok: true, files: listed }
        : { ok: false, why: "it does not exist" };
    },
    unpack: async (archive, path) => void files.set(path, await buffer(archive)),
  };
}
