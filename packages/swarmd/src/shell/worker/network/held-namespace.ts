// Holds a network's Linux namespace open. It contains the veth peers of running containers, so it must survive the
// removal of its name. After `ip netns delete`, the name is restored for the same namespace.
import { execFile } from "node:child_process";
import { type FileHandle, open, stat } from "node:fs/promises";
import { promisify } from "node:util";
import { changeLinks, namespacePath } from "./kernel-tools.ts";
import { isNamespace } from "./namespace-paths.ts";
import { listLinks, removeNamespace, type ShownLink } from "./namespaces.ts";

export class HeldNamespace {
  readonly #name: string;
  /** An open file descriptor keeps the namespace alive. */
  #handle: FileHandle | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  /** Returns the interfaces of an existing namespace, or creates the namespace and returns undefined. */
  async open(): Promise<readonly ShownLink[] | undefined> {
    const path = namespacePath(this.#name);
    const named = await stat(path).catch(() => undefined);
    const held = await this.#handle?.stat();
    if (held !== undefined && (named?.ino !== held.ino || named.dev !== held.dev)) {
      await this.#nameAgain(path);
    } else if (named === undefined) return await this.#create(path);
    try {
      const links = await listLinks(this.#name);
      this.#handle ??= await open(path);
      return links;
    } catch (error) {
      // The name may exist without a namespace behind it. A real one may have containers and sockets, so it stays.
      if (isNamespace(path)) throw error;
      await removeNamespace(this.#name);
      return await this.#create(path);
    }
  }

  /** Releases the namespace. The kernel destroys it if it also has no name. */
  async close(): Promise<void> {
    const handle = this.#handle;
    this.#handle = undefined;
    await handle?.close();
  }

  async #create(path: string): Promise<undefined> {
    await changeLinks([`netns add ${this.#name}`]);
    this.#handle ??= await open(path);
  }

  async #nameAgain(path: string): Promise<void> {
    await removeNamespace(this.#name);
    // Let iproute2 create the file and set up its directory.
    await changeLinks([`netns add ${this.#name}`]);
    await promisify(execFile)("umount", [path]);
    const source = `/proc/${process.pid}/fd/${this.#handle?.fd}`;
    await promisify(execFile)("mount", ["--no-canonicalize", "--bind", source, path]);
  }
}
