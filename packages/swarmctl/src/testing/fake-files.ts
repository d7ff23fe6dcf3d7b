import { alreadyThere, type CreateFile } from "../new-file.ts";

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
