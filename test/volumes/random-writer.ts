// An application that changes its files in the ways that are hardest for a copier to notice. It uses few names, few sizes
// and mostly one mtime, so different files often look alike.
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import type { Prng } from "../../packages/swarmd/src/core/lib/prng.ts";

const names = ["a", "b", "c", "-d e\n"];
const directories = [".", "x", "y", "x/z", "y/z"];
const sizes = [0, 10, 10, 10, 10, 5000, 300_000];
/** The errors of an operation that does not fit the current tree. */
const misfits = ["ENOENT", "ENOTDIR", "EISDIR", "EEXIST", "ENOTEMPTY", "EINVAL", "EPERM", "ELOOP"];

export class RandomWriter {
  readonly #root: string;
  readonly #random: Prng;

  constructor(root: string, random: Prng) {
    this.#root = root;
    this.#random = random;
    for (const directory of directories) {
      fs.mkdirSync(join(root, directory), { recursive: true });
      for (const name of names) this.#create(join(root, directory, name));
    }
    for (let count = 0; count < 4; count += 1) this.#link(this.#anyFile(), this.#anyFile());
  }

  change(): void {
    const [file, other] = [this.#anyFile(), this.#anyFile()];
    const [directory, otherDirectory] = [this.#anyDirectory(), this.#anyDirectory()];
    const any = this.#pick([file, file, directory]);
    const changes = [
      () => this.#rewrite(file),
      () => this.#rewrite(file),
      () => this.#replace(file),
      () => this.#replace(file),
      () => this.#link(file, other),
      () => this.#link(file, other),
      () => this.#swap(file, other),
      () => this.#swap(join(this.#root, "x"), join(this.#root, "y")),
      () => this.#swap(directory, otherDirectory),
      () => fs.renameSync(file, other),
      () => fs.rmSync(file, { recursive: true }),
      () => keepingTimes(file, () => fs.truncateSync(file, this.#pick(sizes))),
      () => this.#changeType(this.#pick([file, file, file, directory])),
      () => this.#changeAttributes(any),
      () => this.#changeAttributes(any),
    ];
    try {
      this.#pick(changes)();
    } catch (error) {
      if (!misfits.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  }

  #create(file: string, size = this.#pick(sizes)) {
    fs.writeFileSync(file, this.#bytes(size));
    if (this.#random() < 0.9) fs.utimesSync(file, 1, 1);
  }

  #rewrite(file: string) {
    const { size } = fs.statSync(file);
    keepingTimes(file, () => fs.writeFileSync(file, this.#bytes(size), { flag: "r+" }));
  }

  /** Breaks the file's hard links. */
  #replace(file: string) {
    const size = fs.statSync(file).size;
    this.#viaTemporary(file, (temporary) => this.#create(temporary, size));
  }

  #link(file: string, other: string) {
    this.#viaTemporary(other, (temporary) => fs.linkSync(file, temporary));
  }

  #viaTemporary(path: string, create: (temporary: string) => void) {
    const temporary = join(this.#root, "temporary");
    fs.rmSync(temporary, { force: true, recursive: true });
    create(temporary);
    fs.renameSync(temporary, path);
  }

  #swap(one: string, other: string) {
    if (one.startsWith(other) || other.startsWith(one)) return;
    fs.lstatSync(other);
    this.#viaTemporary(other, (temporary) => {
      fs.renameSync(one, temporary);
      fs.renameSync(other, one);
    });
  }

  #changeType(path: string) {
    fs.rmSync(path, { force: true, recursive: true });
    this.#pick([
      () => this.#create(path),
      // A link to nothing keeps all later operations inside the volume.
      () => fs.symlinkSync(`missing/${this.#pick(names)}`, path),
      () => {
        fs.mkdirSync(path);
        for (const name of names) this.#create(join(path, name));
      },
    ])();
  }

  #changeAttributes(path: string) {
    const id = this.#pick([0, 70, 1000]);
    if (fs.lstatSync(path).isSymbolicLink()) return fs.lchownSync(path, id, id);
    this.#pick([
      () => fs.chmodSync(path, this.#pick([0o600, 0o755, 0o4755, 0o2770])),
      () => fs.chownSync(path, id, id),
      () => execFileSync("setfattr", ["-n", "user.note", "-v", `${id}`.repeat(20), path]),
      () => execFileSync("setfacl", ["-m", `u:${id}:r`, path]),
      () => execFileSync("setfacl", ["-b", path]),
    ])();
  }

  #bytes(size: number) {
    const bytes = Buffer.alloc(size);
    // Long runs of zeros become holes in the copy.
    const filled = this.#pick([size, size, Math.min(size, 10)]);
    for (let index = 0; index < filled; index += 7) bytes[index] = this.#random() * 256;
    return bytes;
  }

  #anyFile() {
    return join(this.#root, this.#pick(directories), this.#pick(names));
  }

  #anyDirectory() {
    return join(this.#root, this.#pick(directories.slice(1)));
  }

  #pick<T>(choices: readonly T[]) {
    return choices[Math.floor(this.#random() * choices.length)] as T;
  }
}

/** Restores the mtime to the microsecond, which is exact for the usual one. */
function keepingTimes(file: string, change: () => void) {
  const { atime, mtimeMs } = fs.statSync(file);
  change();
  fs.utimesSync(file, atime, mtimeMs / 1000);
}
