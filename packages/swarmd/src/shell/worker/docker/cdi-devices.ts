// Finds the devices in the engine's Container Device Interface (CDI) spec files. The engine lists them itself only
// from API 1.50 on, and without the device nodes that show which names mean the same device.
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { GenericResource } from "@swarmkit/proto/types";
import { type CdiSpec, listCdiDevices, parseCdiSpec } from "@swarmkit/spec/cdi";
import { readBoundedFile } from "../../base/bounded-file.ts";
import type { Logger } from "../../base/log.ts";

const fileBytesMax = 1024 * 1024;

interface ReadFile {
  readonly version: string;
  readonly spec: CdiSpec | undefined;
}

export class CdiDevices {
  readonly #log: Logger;
  /** A node describes itself often, so a file is parsed, and reported as invalid, only when it changes. */
  #files: ReadonlyMap<string, ReadFile> = new Map();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Returns one named resource for each device. Its kind is the CDI class, such as `gpu`. */
  async discover(directories: readonly string[]): Promise<readonly GenericResource[]> {
    const files = new Map<string, ReadFile>();
    for (const directory of directories) {
      const names = await readdir(directory).catch(() => []);
      for (const name of names.filter((other) => /\.(json|yaml)$/.test(other)).sort()) {
        const path = join(directory, name);
        files.set(path, await this.#read(path));
      }
    }
    this.#files = files;
    const specs = [...files.values()].flatMap(({ spec }) => spec ?? []);
    return listCdiDevices(specs).map((namedResourceSpec) => ({ namedResourceSpec }));
  }

  async #read(path: string): Promise<ReadFile> {
    const { ctimeMs = 0, size = 0 } = (await stat(path).catch(() => undefined)) ?? {};
    const version = `${ctimeMs} ${size}`;
    const known = this.#files.get(path);
    if (known?.version === version) return known;
    const text = await readBoundedFile(path, fileBytesMax).then(String, () => "");
    const spec = parseCdiSpec(text);
    if (spec === undefined)
      this.#log.warn("ignoring a CDI spec that is unreadable, invalid or larger than 1 MiB", {
        path,
      });
    return { version, spec };
  }
}
