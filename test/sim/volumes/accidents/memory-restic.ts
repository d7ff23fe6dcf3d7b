// The restic program, on a repository in memory. Each line of a file is a blob in a pack of its own. As in restic, a backup
// skips the blobs that the index lists without reading them, so it inherits their damage.
import { createHash } from "node:crypto";
import {
  type ResticCall,
  ResticError,
} from "../../../../packages/swarmd/src/shell/manager/backups/restic-process.ts";
import { readText } from "../../node/memory-programs.ts";

export interface Snapshot {
  readonly id: string;
  readonly tree: string;
  readonly time: string;
  readonly hostname: string;
  readonly tags: readonly string[];
}

export type Damage = "changed" | "truncated" | "missing";

interface Pack {
  readonly id: string;
  damage?: Damage;
}

export interface ResticObserver {
  /** Called for each command that writes, even if only a lock. */
  wrote(command: string): void;
  saved(snapshot: Snapshot, data: string): void;
  forgot(snapshotId: string): void;
}

const checkErrors: Record<Damage, (packId: string) => string> = {
  changed: (id) => `pack ${id} contains 1 errors: [blob 0: ciphertext verification failed]`,
  truncated: (id) => `pack ${id}: unexpected file size: got 10, expected 20`,
  missing: (id) => `pack ${id}: does not exist`,
};
const readErrors: Record<Damage | "unlisted", string> = {
  changed: "ciphertext verification failed",
  truncated: "ReadFull(<data/5e1f>): unexpected EOF",
  missing: "ReadFull(<data/5e1f>): no such file or directory",
  unlisted: "id 5e1f not found in repository",
};

export class MemoryRestic {
  readonly #snapshots = new Map<string, Snapshot>();
  readonly #blobsOf = new Map<string, readonly string[]>();
  /** By blob. */
  readonly #index = new Map<string, Pack>();
  #idCount = 0;

  has(snapshotId: string): boolean {
    return this.#snapshots.has(snapshotId);
  }

  isReadable(data: string): boolean {
    return data.split("\n").every((blob) => this.#isIntact(blob));
  }

  /** Returns false if there is no intact pack with the blob. */
  damage(blob: string, damage: Damage): boolean {
    const pack = this.#index.get(blob);
    if (pack === undefined || pack.damage !== undefined) return false;
    pack.damage = damage;
    return true;
  }

  isDamaged(blob: string): boolean {
    return this.#index.get(blob)?.damage !== undefined;
  }

  /** Returns the standard output. */
  async run(call: ResticCall, observer: ResticObserver): Promise<string> {
    const { input, words } = call;
    const [command = "", ...operands] = words.filter((word) => !word.startsWith("--"));
    const parts = words.flatMap((word) => (word.startsWith("--") ? word.split("=") : word));
    const flag = (name: string) => parts.filter((_, index) => parts[index - 1] === name);
    if (command === "version") return "restic 0.18.0";
    if (!words.includes("--no-lock")) observer.wrote(command);
    if (command === "cat") return '{"id": "5e1f"}';
    if (command === "snapshots") return this.#list(flag("--host"));
    if (command === "dump") return this.#dump(call, operands[0] ?? "");
    if (command === "backup") this.#save(flag, await readText(input), observer);
    else if (command === "forget") this.#forget(operands, observer);
    else if (command === "check") this.#check(call, flag("--read-data-subset")[0]);
    else if (command === "repair") this.#repair(operands);
    else if (command === "prune") this.#prune();
    else if (command !== "init" && command !== "list")
      throw new TypeError(`restic ${words.join(" ")} is not simulated`);
    return "";
  }

  #list(hosts: readonly string[]): string {
    const listed = [...this.#snapshots.values()].filter(
      (it) => hosts.length === 0 || hosts.includes(it.hostname),
    );
    return JSON.stringify(listed);
  }

  #save(flag: (name: string) => readonly string[], data: string, observer: ResticObserver): void {
    const snapshot = {
      id: this.#newId(),
      tree: this.#newId(),
      time: `${flag("--time")[0]?.replace(" ", "T")}Z`,
      hostname: flag("--host")[0] ?? "",
      tags: flag("--tag").flatMap((list) => list.split(",")),
    };
    const blobs = data.split("\n");
    for (const blob of blobs)
      if (!this.#index.has(blob)) this.#index.set(blob, { id: this.#newId() });
    this.#snapshots.set(snapshot.id, snapshot);
    this.#blobsOf.set(snapshot.id, blobs);
    observer.saved(snapshot, data);
  }

  #dump(call: ResticCall, id: string): string {
    const blobs = this.#blobsOf.get(id) ?? fail(call, [`no matching ID found for prefix "${id}"`]);
    const bad = blobs.find((blob) => !this.#isIntact(blob));
    if (bad === undefined) return blobs.join("\n");
    fail(call, [`cannot dump file: ${readErrors[this.#index.get(bad)?.damage ?? "unlisted"]}`]);
  }

  /** A pack's first byte decides to which subset it belongs. */
  #check(call: ResticCall, subset = "0/1"): void {
    const [part = 0, partCount = 1] = subset.split("/").map(Number);
    const lines: string[] = [];
    for (const { id, damage } of this.#index.values()) {
      const isRead = parseInt(id.slice(0, 2), 16) % partCount === part - 1;
      if (damage && (damage !== "changed" || isRead)) lines.push(checkErrors[damage](id));
    }
    for (const { id, tree } of this.#snapshots.values()) {
      if (this.#blobsOf.get(id)?.every((blob) => this.#index.has(blob))) continue;
      lines.push(`error for tree ${tree.slice(0, 8)}:`);
      lines.push(`  tree ${tree}: file "data" blob 5e1f not found in index`);
    }
    if (lines.length > 0) fail(call, [...lines, "repository contains errors"]);
  }

  /** `repair index` reads only the headers, so it does not notice a changed blob. */
  #repair([what, ...packIds]: readonly string[]): void {
    for (const [blob, { id, damage }] of this.#index) {
      const isFound = what === "index" ? damage !== "changed" : packIds.includes(id);
      if (damage && isFound) this.#index.delete(blob);
    }
  }

  #forget(ids: readonly string[], observer: ResticObserver): void {
    for (const id of ids) {
      this.#blobsOf.delete(id);
      if (this.#snapshots.delete(id)) observer.forgot(id);
    }
  }

  #prune(): void {
    const used = new Set([...this.#blobsOf.values()].flat());
    for (const blob of used) {
      const { damage = "changed" } = this.#index.get(blob) ?? { damage: "missing" };
      if (damage !== "changed") throw new ResticError("packs from index missing in repo");
    }
    for (const blob of this.#index.keys()) if (!used.has(blob)) this.#index.delete(blob);
  }

  #isIntact(blob: string): boolean {
    return this.#index.has(blob) && !this.isDamaged(blob);
  }

  #newId(): string {
    this.#idCount += 1;
    return createHash("sha256").update(String(this.#idCount)).digest("hex");
  }
}

function fail({ onErrorLine }: ResticCall, lines: readonly string[]): never {
  for (const line of lines) onErrorLine?.(line);
  throw new ResticError(lines.at(-1) ?? "");
}
