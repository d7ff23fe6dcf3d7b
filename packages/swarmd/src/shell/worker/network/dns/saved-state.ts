// The state that DNS needs immediately after a swarmd restart. Like the namespaces it describes, it does not survive a
// reboot.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

/** Next to the engine's runtime state. A swarmd in a container shares this directory with its host. */
const runDirectory = "/run/docker/plugins/swarmkit-dns";
/** A file of another version is ignored. */
const version = 1;

export class SavedState<Content> {
  readonly #directory: string;
  readonly #path: string;

  constructor(name: string, root = "/") {
    this.#directory = join(root, runDirectory);
    this.#path = join(this.#directory, `${name}.state`);
  }

  /** Returns undefined if the file is missing or unusable. */
  read(): Content | undefined {
    try {
      const saved = JSON.parse(readFileSync(this.#path, "utf8"));
      return saved.version === version ? (saved.content as Content) : undefined;
    } catch {
      return undefined;
    }
  }

  /** Synchronous, so that writes keep their order; the directory is in memory. */
  write(content: Content): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    writeFileSync(`${this.#path}.new`, JSON.stringify({ version, content }));
    renameSync(`${this.#path}.new`, this.#path);
  }

  remove(): void {
    if (!existsSync(this.#path)) return;
    rmSync(this.#path);
    if (readdirSync(this.#directory).length === 0) rmdirSync(this.#directory);
  }
}
