// What find, tar and rsync do for a node, on files in memory. test/volumes/node-contract.test.ts compares both.
import { hash } from "node:crypto";
import { fileEntry } from "../../../packages/spec/src/local-data/directories.ts";
import { witnessPrefix } from "../../../packages/swarmd/src/core/local-data/volume-request.ts";
import type {
  Archiver,
  Bytes,
  Copier,
  DataPlace,
  Finder,
  Scanner,
} from "../../../packages/swarmd/src/shell/worker/local-data/disk.ts";
import { VolumeError } from "../../../packages/swarmd/src/shell/worker/local-data/volume-error.ts";
import type { Entry, Files, MemoryFiles } from "./memory-files.ts";

/** The first line lists the files with their lengths, and their texts follow. */
export function toArchive(files: Files): string {
  const index = Object.entries(files).map(([name, text]) => [name, text.length]);
  return `${JSON.stringify(index)}\n${Object.values(files).join("")}`;
}

export function fromArchive(archive: string): Files {
  const incomplete = () => new VolumeError(400, "the input is not a complete tar archive");
  const [head] = /^\[.*\]\n/.exec(archive) ?? [];
  if (head === undefined) throw incomplete();
  const files: Record<string, string> = {};
  let end = head.length;
  for (const [name, length] of JSON.parse(head)) {
    files[name] = archive.slice(end, end + length);
    end += length;
  }
  if (end > archive.length) throw incomplete();
  return files;
}

export async function readText(chunks: Bytes | Iterable<Uint8Array> | undefined): Promise<string> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks ?? []) parts.push(chunk);
  return Buffer.concat(parts).toString();
}

/** Like a program's output, it is produced when it is first read. */
export async function* toBytes(produce: () => string | Promise<string>): Bytes {
  const text = await produce();
  if (text !== "") yield Buffer.from(text);
}

function pathOf({ directory, file }: DataPlace): string {
  return file === undefined ? directory : `${directory}/${file}`;
}

/** As with rsync, a failure can leave the target with a part of the files. */
function replace(files: MemoryFiles, path: string, wanted: Files, kept = ""): void {
  const entries = "" in wanted ? undefined : files.list(path);
  for (const name of entries?.keys() ?? []) if (name !== kept) entries?.delete(name);
  files.write(path, wanted);
}

function digestOf(files: MemoryFiles, directory: string): string {
  return hash("sha256", toArchive(files.read(directory)));
}

export function createFinder(files: MemoryFiles): Finder {
  const sizeOf = (path: string): number => Object.values(files.read(path)).join("").length;
  const listChanged = (directory: string, time: number): readonly string[] =>
    [...files.walk(directory)].flatMap(([name, it]) => (it.changedAt > time ? `./${name}\0` : []));
  return {
    sync: async (directory) => void files.get(directory),
    measure: async (it) => ({ bytes: sizeOf(it), apparentBytes: sizeOf(it), isDense: true }),
    measureUsage: async (place) => sizeOf(pathOf(place)),
    async digestCopy(place, { contents, ignore = [] }) {
      const entries = [...files.walk(pathOf(place))].filter(
        ([name]) => !["/lost+found", ...ignore].some((it) => `/${name}/`.startsWith(`${it}/`)),
      );
      const digest = (describe: (entry: Entry) => unknown): string =>
        hash("sha256", JSON.stringify(entries.map(([name, it]) => [name, describe(it)]).sort()));
      return {
        layout: digest((it) => String(it.content).length),
        files: digest((it) => (contents ? it.content : it.changedAt)),
      };
    },
    isChangedSince: async (directory, time) => listChanged(directory, time).length > 0,
    listChanges: (directory, { query }) =>
      toBytes(() => listChanged(directory, query.since * 1000).join("")),
    // Every pass in memory compares contents.
    invalidate: async (_, { body }) => void (await readText(body)),
    digest: async (directory) => digestOf(files, directory),
    async listFiles(directory, except) {
      const toRegExp = (pattern: string): RegExp =>
        new RegExp(
          `^${pattern.replace(/\\.|\[!|[.*+^$(){}|]/g, (it) => ({ "*": ".*", "[!": "[^" })[it] ?? `\\${it.at(-1)}`)}(/|$)`,
        );
      return Object.entries(files.read(directory))
        .filter(([name, text]) => text !== "" && !except.some((it) => toRegExp(it).test(name)))
        .map(([name]) => name);
    },
    hasSpecialFiles: async () => false,
    async setWitness(directory, token) {
      const entries = files.list(directory);
      for (const name of entries.keys()) if (name.startsWith(witnessPrefix)) entries.delete(name);
      if (token !== "") files.writeFile(`${directory}/${witnessPrefix}${token}`, "");
    },
  };
}

/** `moved` returns the paths that an export reports as renamed while it ran. */
export function createArchiver(files: MemoryFiles, moved: () => string): Archiver {
  return {
    pack: (place, { query }) =>
      toBytes(() => {
        const { "": single, ...others } = files.read(pathOf(place));
        const archive = toArchive(single === undefined ? others : { [fileEntry]: single });
        return archive + (query.trailer ?? "") + (query.report ? moved() : "");
      }),
    unpack: async (directory, archive) => {
      const unpacked = fromArchive(await readText(archive));
      files.get(directory);
      files.write(directory, unpacked);
    },
  };
}

export function createCopier(files: MemoryFiles): Copier & Scanner {
  return {
    copy: async (from, to) => replace(files, pathOf(to), files.read(pathOf(from)), "lost+found"),
    async copyPass({ from, to }) {
      replace(files, to, files.read(from));
      return { since: "", directories: new Uint8Array() };
    },
    send: (directory) => toBytes(() => toArchive(files.read(directory))),
    receive: (directory, { body }) =>
      toBytes(async () => {
        replace(files, directory, fromArchive(await readText(body)));
        return "";
      }),
    hash: async (directory) => void files.get(directory),
    verify: async (directory) => digestOf(files, directory),
    listManifest: (directory) => toBytes(() => digestOf(files, directory)),
    repair: async (_, { body }) => void (await readText(body)),
  };
}
