// An in-memory disk that can lose unsynced data and inject failures.
import { basename, dirname } from "node:path";
import type { WalFile, WalFiles } from "../wal/wal-files.ts";

/** The operations that a test can make fail. */
export type DiskOperation =
  | "list"
  | "open"
  | "read"
  | "write"
  | "datasync"
  | "truncate"
  | "rename"
  | "remove"
  | "make-directory"
  | "sync-directory";

/** Called before each operation. Returns an error to inject, or undefined to proceed. */
export type DiskFault = (operation: DiskOperation, path: string) => Error | undefined;

/** The unit of atomic writes. */
const sectorBytes = 512;

interface StoredFile {
  /** The content seen by the running process. */
  current: Uint8Array;
  /** The content that is guaranteed to survive a power loss. */
  durable: Uint8Array;
}

type Names = Map<string, StoredFile>;

/** An in-memory `WalFiles`. Directories exist implicitly. */
export class MemoryDisk implements WalFiles {
  /** Called before every operation. */
  fault: DiskFault = () => undefined;
  #names: Names = new Map();
  #durableNames: Names = new Map();
  /** Set while a partial write is pending; see `failWriteAfter`. */
  #writeBytesLeft: number | undefined;

  /** Makes the next write accept this many bytes and then fail with `error`. */
  failWriteAfter(bytes: number, error: Error): void {
    this.#writeBytesLeft = bytes;
    this.fault = (operation) => {
      return operation === "write" && this.#writeBytesLeft === undefined ? error : undefined;
    };
  }

  /** Returns a file's current content. */
  bytes(path: string): Uint8Array {
    return this.#file(path).current;
  }

  /** Creates a file durably. */
  put(path: string, bytes: Uint8Array): void {
    const file = { current: bytes.slice(), durable: bytes.slice() };
    this.#names.set(path, file);
    this.#durableNames.set(path, file);
  }

  /** Returns the disk as a killed process would leave it, with all writes preserved. */
  copy(): MemoryDisk {
    const disk = new MemoryDisk();
    for (const [path, file] of this.#names) disk.put(path, file.current);
    return disk;
  }

  /**
   * Returns the disk as a power loss might leave it: each unsynced sector, and the directory entries, are randomly old
   * or new.
   */
  copyAfterPowerLoss(prng: () => number): MemoryDisk {
    const disk = new MemoryDisk();
    const areNamesNew = prng() < 0.5;
    for (const [path, file] of areNamesNew ? this.#names : this.#durableNames) {
      disk.put(path, mixSectors(file, prng));
    }
    return disk;
  }

  async list(directory: string): Promise<readonly string[]> {
    this.#check("list", directory);
    const paths = [...this.#names.keys()].filter((path) => path.startsWith(`${directory}/`));
    return paths
      .filter((path) => dirname(path) === directory)
      .map((path) => basename(path))
      .sort();
  }

  async open(path: string, options: { readonly create: boolean }): Promise<WalFile> {
    this.#check("open", path);
    if (options.create) {
      const empty = { current: new Uint8Array(), durable: new Uint8Array() };
      this.#names.set(path, empty);
    }
    return this.#openStored(path, this.#file(path));
  }

  async rename(from: string, to: string): Promise<void> {
    this.#check("rename", from);
    for (const [path, file] of [...this.#names]) {
      if (path !== from && !path.startsWith(`${from}/`)) continue;
      this.#names.delete(path);
      this.#names.set(to + path.slice(from.length), file);
    }
  }

  async remove(path: string): Promise<void> {
    this.#check("remove", path);
    for (const known of [...this.#names.keys()]) {
      if (known === path || known.startsWith(`${path}/`)) this.#names.delete(known);
    }
  }

  async makeDirectory(path: string): Promise<void> {
    this.#check("make-directory", path);
  }

  async syncDirectory(directory: string): Promise<void> {
    this.#check("sync-directory", directory);
    // Coarser than a real disk: all directory entries become durable at once.
    this.#durableNames = new Map(this.#names);
  }

  #openStored(path: string, file: StoredFile): WalFile {
    const write = async (bytes: Uint8Array, offset: number): Promise<void> => {
      this.#check("write", path);
      const accepted = bytes.subarray(0, this.#writeBytesLeft ?? bytes.length);
      if (offset + accepted.length > file.current.length) {
        file.current = resize(file.current, offset + accepted.length);
      }
      file.current.set(accepted, offset);
      if (this.#writeBytesLeft === undefined) return;
      this.#writeBytesLeft = undefined;
      this.#check("write", path);
    };
    return {
      size: async () => file.current.length,
      read: async (into, offset) => {
        this.#check("read", path);
        const part = file.current.subarray(offset, offset + into.length);
        into.set(part);
        return part.length;
      },
      write,
      writeDurably: async (bytes, offset) => {
        await write(bytes, offset);
        this.#check("datasync", path);
        // Other unsynced writes can still be lost.
        file.durable = resize(file.durable, file.current.length);
        file.durable.set(bytes, offset);
      },
      datasync: async () => {
        this.#check("datasync", path);
        file.durable = file.current.slice();
      },
      truncate: async (length) => {
        this.#check("truncate", path);
        file.current = resize(file.current, length);
      },
      close: async () => undefined,
    };
  }

  #file(path: string): StoredFile {
    const file = this.#names.get(path);
    if (file !== undefined) return file;
    throw Object.assign(new Error(`no such file: ${path}`), { code: "ENOENT" });
  }

  #check(operation: DiskOperation, path: string): void {
    const error = this.fault(operation, path);
    if (error !== undefined) throw error;
  }
}

/** Creates an error like those from system calls. */
export function systemError(code: string): Error {
  return Object.assign(new Error(`${code}: made by a test`), { code });
}

function resize(bytes: Uint8Array, length: number): Uint8Array {
  const resized = new Uint8Array(length);
  resized.set(bytes.subarray(0, length));
  return resized;
}

function mixSectors(file: StoredFile, prng: () => number): Uint8Array {
  const base = prng() < 0.5 ? file.current : file.durable;
  const mixed = base.slice();
  for (let offset = 0; offset < mixed.length; offset += sectorBytes) {
    const source = prng() < 0.5 ? file.current : file.durable;
    const sector = source.subarray(offset, Math.min(offset + sectorBytes, mixed.length));
    mixed.fill(0, offset, Math.min(offset + sectorBytes, mixed.length));
    mixed.set(sector, offset);
  }
  return mixed;
}
