// The content hashes from the previous scan of a volume, in a file beside the volume's directory. A scan visits the files
// in the order of their versions, so it reads the old cache and writes the new one sequentially, in constant memory.
import { hash } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { chunkBytes, readRecords } from "./records.ts";

const fileName = "swarmkit-hashes";

/** A move must be able to leave a full disk, so a cache that cannot be read or written only costs time. */
export class HashCache {
  readonly #previous: AsyncGenerator<string>;
  /** The first unread record of the previous cache, or undefined at its end. */
  #head: string | undefined = "";
  #file: FileHandle | undefined;
  #unwritten: string;

  private constructor(header: string, previous?: FileHandle, file?: FileHandle) {
    this.#previous = readCache(previous, header);
    this.#file = file;
    this.#unwritten = `${header}\0`;
  }

  static async open(directory: string, key: Uint8Array): Promise<HashCache> {
    const path = join(dirname(directory), fileName);
    const previous = await open(path).catch(() => undefined);
    const file = await rm(path, { force: true })
      .then(() => open(path, "wx", 0o600))
      .catch(() => undefined);
    const cache = new HashCache(hash("sha256", key), previous, file);
    // Starts the reader, which from then on owns the previous file.
    await cache.#advance();
    return cache;
  }

  /** Versions must be looked up, and added, in ascending order. */
  async find(version: string): Promise<string | undefined> {
    const prefix = `${version} `;
    while (this.#head !== undefined && this.#head < prefix) await this.#advance();
    return this.#head?.startsWith(prefix) ? this.#head.slice(prefix.length) : undefined;
  }

  async add(version: string, contentHash: string): Promise<void> {
    this.#unwritten += `${version} ${contentHash}\0`;
    if (this.#unwritten.length >= chunkBytes) await this.#flush();
  }

  async close(): Promise<void> {
    await this.#previous.return(undefined);
    await this.#flush();
    await this.#closeFile();
  }

  async #advance(): Promise<void> {
    this.#head = (await this.#previous.next().catch(() => undefined))?.value;
  }

  async #flush(): Promise<void> {
    const text = this.#unwritten;
    this.#unwritten = "";
    // Nothing may follow a record that was cut short.
    await this.#file?.appendFile(text).catch(() => this.#closeFile());
  }

  async #closeFile(): Promise<void> {
    await this.#file?.close().catch(() => undefined);
    this.#file = undefined;
  }
}

/** The header identifies the key, so the cache of an earlier move is ignored. */
async function* readCache(file: FileHandle | undefined, header: string): AsyncGenerator<string> {
  if (file === undefined) return;
  const records = readRecords(file.createReadStream());
  try {
    if ((await records.next()).value === header) yield* records;
  } finally {
    await records.return(undefined);
  }
}
