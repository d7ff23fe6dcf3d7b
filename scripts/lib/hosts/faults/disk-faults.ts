// Faults of file systems. They apply only to file systems that this file mounts, never to the machine's own.
import { statfsSync } from "node:fs";
import type { GoEngine } from "../go-engine.ts";
import { enter, holdInShell, type Lift, runScript } from "./fault.ts";

interface DiskOptions {
  readonly inodes: number;
  readonly hasBarriers: boolean;
}

/** An ext4 file system in a sparse file. Mount it before its host boots, because the host copies the mount table. */
export class Disk {
  readonly path: string;
  readonly #image: string;
  readonly #options: DiskOptions;

  private constructor(path: string, image: string, options: DiskOptions) {
    this.path = path;
    this.#image = image;
    this.#options = options;
  }

  static async create(
    path: string,
    image: string,
    options: DiskOptions = { inodes: 16_384, hasBarriers: true },
  ): Promise<Disk> {
    const disk = new Disk(path, image, options);
    await runScript(
      `mkfs.ext4 -q -m 0 -N ${options.inodes} -E lazy_journal_init ${image} 8G; mkdir -p ${path}`,
    );
    await disk.#mount();
    await runScript(`rmdir ${path}/lost+found; chmod 700 ${path}`);
    return disk;
  }

  /** Blocks every write. */
  freeze(): Promise<Lift> {
    return holdInShell(`fsfreeze --freeze ${this.path}`, `fsfreeze --unfreeze ${this.path}`);
  }

  async fill(percent = 100): Promise<Lift> {
    const { bavail, blocks, bsize } = statfsSync(this.path);
    const bytes = (bavail - Math.floor(blocks * (1 - percent / 100))) * bsize;
    // An allocation that runs out of space keeps the blocks that it got.
    await runScript(`cd ${this.path}; fallocate -l ${bytes} filler || test -s filler`);
    return () => runScript(`rm ${this.path}/filler`);
  }

  async exhaustInodes(): Promise<Lift> {
    const directory = `${this.path}/fillers`;
    await runScript(
      `mkdir ${directory}; cd ${directory}; ! seq ${this.#options.inodes} | xargs touch`,
    );
    return () => runScript(`rm -r ${directory}`);
  }

  /** Makes the file system read-only, as an I/O error does. Only `repair` undoes it. */
  async abort(): Promise<void> {
    await runScript(`sync -f ${this.path}; mount -o remount,abort ${this.path}`);
  }

  /** Call it after `unmount`, with the host off. Mounts a copy, because other hosts' mount tables hold the original. */
  async repair(): Promise<void> {
    await runScript(
      `cp --sparse=always ${this.#image} ${this.#image}.new; mv ${this.#image}.new ${this.#image}`,
    );
    await this.#mount();
  }

  async unmount(): Promise<void> {
    await runScript(`! mountpoint -q ${this.path} || umount --lazy ${this.path}`);
  }

  async #mount(): Promise<void> {
    const barrier = this.#options.hasBarriers ? "barrier" : "nobarrier";
    await runScript(`mount -o loop,noinit_itable,${barrier} ${this.#image} ${this.path}`);
  }
}

/** Covers a directory on one host with a FUSE mount that never responds, like NFS without its server. */
export function hangMount(host: GoEngine, path: string): Promise<Lift> {
  const options = "fd=3,rootmode=40000,user_id=0,group_id=0,allow_other";
  return holdInShell(
    `exec 3<>/dev/fuse; mount -icn -t fuse -o ${options} hung ${path}`,
    `exec 3>&-; umount -icn --lazy ${path}`,
    enter(host),
  );
}
