// Measures this host's free disk space, inodes and memory, each time the node is described.
import { statfs } from "node:fs/promises";
import { freemem, totalmem } from "node:os";
import type { Pressure } from "@swarmkit/spec/local-data";
import { findPressures } from "../../../core/agent/pressure.ts";
import type { Logger } from "../../base/log.ts";

export class PressureGauge {
  readonly #log: Logger;
  #current: readonly Pressure[] = [];

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Ignores a directory that swarmd cannot see, such as the engine's when swarmd runs in a container. */
  async measure(directories: readonly string[]): Promise<readonly Pressure[]> {
    const found = await Promise.all(directories.map((path) => statfs(path).catch(() => [])));
    const disks = found.flat();
    const next = findPressures(
      {
        disk: disks.map(({ bavail, blocks, bsize }) => ({
          available: bavail * bsize,
          total: blocks * bsize,
        })),
        inodes: disks.map(({ ffree, files }) => ({ available: ffree, total: files })),
        // On Linux this includes the page cache that can be reclaimed.
        memory: [{ available: freemem(), total: totalmem() }],
      },
      this.#current,
    );
    if (next.join() !== this.#current.join()) {
      if (next.length === 0) this.#log.info("this node is no longer under pressure");
      else
        this.#log.warn("this node is under pressure; new tasks avoid it", { short: next.join() });
    }
    this.#current = next;
    return next;
  }
}
