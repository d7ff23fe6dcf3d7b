// A host's file tree in memory, with the errors of the real one. It has no links or owners, and every change is durable.
import { basename, dirname, normalize } from "node:path";

/** The texts of files, by their relative paths. A single file has the path "". */
export type Files = Readonly<Record<string, string>>;

export interface Entry {
  readonly ino: number;
  readonly birthtimeMs: number;
  changedAt: number;
  /** A file's text, or a directory's entries. */
  content: string | Map<string, Entry>;
}

const nfsType = 0x6969;
let systemCount = 0;

class FileSystem {
  readonly name = `system-${++systemCount}`;
  isFull = false;
  /** Is only reported. Undefined for an empty disk. */
  freeBlocks: number | undefined;
  /** Is only reported. Writes still succeed. */
  isReadOnly = false;
  readonly type: number;
  readonly root: Entry = { ino: 2, birthtimeMs: 0, changedAt: 0, content: new Map() };
  /** All file systems number their inodes alike, as the disks of cloned hosts do. */
  lastInode = 2;

  constructor(type: number) {
    this.type = type;
  }
}

/** An NFS export, which several hosts can mount. */
export class Share extends FileSystem {
  constructor() {
    super(nfsType);
  }
}

/** A further ext4 disk of one host. */
export class DataDisk extends FileSystem {
  constructor() {
    super(0xef53);
    this.lastInode = 1000;
  }
}

export class MemoryFiles {
  /** The host's ext4 disk. */
  readonly own = new FileSystem(0xef53);
  /** By mount point. */
  readonly mounts = new Map<string, Share>();
  /** The paths on a share whose FUSE process has died. */
  readonly deadPaths = new Set<string>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  fileSystemOf(path: string): FileSystem {
    return this.#locate(path).system;
  }

  find(path: string): Entry | undefined {
    if (!path.startsWith("/")) return undefined;
    const { system, rest } = this.#locate(normalize(path));
    let entry: Entry | undefined = system.root;
    for (const name of rest.split("/")) {
      if (name === "" || name === ".") continue;
      entry = typeof entry?.content === "object" ? entry.content.get(name) : undefined;
    }
    return entry;
  }

  get(path: string): Entry {
    if (this.deadPaths.has(path)) fail("ENOTCONN", path);
    return this.find(path) ?? fail("ENOENT", path);
  }

  list(path: string): Map<string, Entry> {
    const { content } = this.get(path);
    return typeof content === "string" ? fail("ENOTDIR", path) : content;
  }

  /** Returns the files at or below the path. */
  walk(path: string): ReadonlyMap<string, Entry> {
    const files = new Map<string, Entry>();
    const visit = (entry: Entry, at: string): void => {
      if (typeof entry.content === "string") files.set(at, entry);
      else for (const [name, child] of entry.content) visit(child, at ? `${at}/${name}` : name);
    };
    visit(this.get(path), "");
    return files;
  }

  read(path: string): Files {
    const texts = [...this.walk(path)].map(([name, { content }]) => [name, content]);
    return Object.fromEntries(texts.sort());
  }

  makeDirectory(path: string): void {
    if (this.find(path) !== undefined) return void this.list(path);
    this.#create(normalize(path), new Map());
  }

  /** On a full disk, only an existing file can be written. */
  writeFile(path: string, text: string): void {
    const entry = this.find(path) ?? this.#create(normalize(path), text);
    if (typeof entry.content !== "string") fail("EISDIR", path);
    entry.content = text;
    entry.changedAt = this.#now();
  }

  write(path: string, files: Files): void {
    if (!("" in files)) this.makeDirectory(path);
    for (const [name, text] of Object.entries(files))
      this.writeFile(name ? `${path}/${name}` : path, text);
  }

  remove(path: string): void {
    if (this.find(path) !== undefined) this.list(dirname(path)).delete(basename(path));
  }

  rename(from: string, to: string): void {
    const [entry, replaced] = [this.get(from), this.find(to)?.content];
    if (this.fileSystemOf(from) !== this.fileSystemOf(to)) fail("EXDEV", to);
    if (typeof replaced === "object" && replaced.size > 0) fail("ENOTEMPTY", to);
    this.list(dirname(to)).set(basename(to), entry);
    this.remove(from);
  }

  #create(path: string, content: Entry["content"]): Entry {
    this.makeDirectory(dirname(path));
    const system = this.fileSystemOf(path);
    if (system.isFull) fail("ENOSPC", path, "no space left on device");
    system.lastInode += 1;
    const now = this.#now();
    const entry = { ino: system.lastInode, birthtimeMs: now, changedAt: now, content };
    this.list(dirname(path)).set(basename(path), entry);
    return entry;
  }

  /** Each share is the only export of its own server. */
  originOf(path: string): string {
    const { rest, system } = this.#locate(path);
    return `${system.type === nfsType ? "//" : ""}${system.name}${rest}`;
  }

  #locate(path: string): { readonly system: FileSystem; readonly rest: string } {
    for (const [point, system] of this.mounts)
      if (`${path}/`.startsWith(`${point}/`)) return { system, rest: path.slice(point.length) };
    return { system: this.own, rest: path };
  }
}

export function fail(code: string, path: string, text = "the operation failed"): never {
  throw Object.assign(new Error(`${code}: ${text}, '${path}'`), { code });
}
