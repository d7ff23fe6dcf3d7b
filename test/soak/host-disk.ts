// The file system that a host's engine and swarmd share.
import { appendFileSync, closeSync, openSync, statfsSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { Disk } from "../../scripts/lib/hosts/faults/disk-faults.ts";
import type { Lift } from "../../scripts/lib/hosts/faults/fault.ts";

export class HostDisk {
  readonly #disk: Disk;
  readonly #directories: readonly string[];
  readonly #mounts: string[] = [];
  #thaw: Lift | undefined;
  #filler: number | undefined;

  private constructor(disk: Disk, directories: readonly string[]) {
    this.#disk = disk;
    this.#directories = directories;
  }

  static async create(path: string, directories: readonly string[]): Promise<HostDisk> {
    // With barriers, one host's sync would stall the others, whose images are on the same real disk.
    const disk = await Disk.create(path, `${path}.img`, { inodes: 400_000, hasBarriers: false });
    return new HostDisk(disk, directories);
  }

  /** Moves the directories to the disk. The host must be off. */
  async install(): Promise<void> {
    for (const [index, directory] of this.#directories.entries())
      await runOrThrow("cp", ["--archive", directory, join(this.#disk.path, String(index))]);
    await this.#attach();
  }

  async freeze(): Promise<Lift> {
    this.#thaw = await this.#disk.freeze();
    return () => this.thaw();
  }

  async thaw(): Promise<void> {
    const lift = this.#thaw;
    this.#thaw = undefined;
    await lift?.();
  }

  abort(): Promise<void> {
    return this.#disk.abort();
  }

  /** The host must be off. */
  async repair(): Promise<void> {
    await this.unmount();
    await this.#disk.repair();
    await this.#attach();
  }

  /** Unlike `Disk.fill`, keeps the disk full. The few blocks that a daemon frees would be enough for its next write. */
  async fill(): Promise<Lift> {
    // After an interrupted run has unmounted the disk, an ordinary path would fill the real one.
    const filler = `/proc/${process.pid}/fd/${this.#filler}`;
    // Both commands fail when they have taken all the space that they can.
    await run("sh", ["-c", 'fallocate --length 8G "$0"; cat /dev/zero >> "$0"', filler]);
    if (statfsSync(filler).bavail > 256) {
      truncateSync(filler);
      throw new Error(`cannot fill ${this.#disk.path}`);
    }
    const refill = setInterval(() => takeFreeBlocks(filler), 2);
    return async () => {
      clearInterval(refill);
      truncateSync(filler);
    };
  }

  async unmount(): Promise<void> {
    for (const target of this.#mounts.splice(0)) await runOrThrow("umount", ["--lazy", target]);
    await this.#disk.unmount();
  }

  async #attach(): Promise<void> {
    if (this.#filler !== undefined) closeSync(this.#filler);
    this.#filler = openSync(join(this.#disk.path, "filler"), "w");
    for (const [index, directory] of this.#directories.entries()) {
      await runOrThrow("mount", ["--bind", join(this.#disk.path, String(index)), directory]);
      this.#mounts.push(directory);
    }
  }
}

function takeFreeBlocks(file: string): void {
  try {
    for (;;) appendFileSync(file, Buffer.alloc(4096));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
  }
}
