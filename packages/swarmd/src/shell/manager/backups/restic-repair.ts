// The restic commands that find and remove damage. Checks bypass the cache, which has intact copies of damaged files.
import { mkdir, rm, truncate, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { treeTag } from "../../../core/backups/catalog.ts";
import { argumentsMax, type Restic, silentMs } from "./restic.ts";
import { Damage } from "./restic-damage.ts";
import type { ResticCall } from "./restic-process.ts";

/** restic drops whatever it has given up reading, so it is killed well before it gives up. */
const repairRetryMs = 15_000;
/** Limits the disk space for restic's copies of damaged packs. */
const packsPerRunMax = 50;
const packBytesMax = 2 ** 32;
const foundSnapshot = /(?<="snapshot":")\w+(?=")/g;

interface Index {
  readonly packs: readonly { readonly id: string; readonly blobs: readonly { id: string }[] }[];
}

export class ResticRepair {
  readonly #restic: Restic;
  readonly #directory: string;

  /** `directory` is for temporary files. */
  constructor(restic: Restic, directory: string) {
    this.#restic = restic;
    this.#directory = directory;
  }

  /** Damage counts only if a second run finds it too. That run takes the lock, because another host's prune looks like damage. */
  async check(subset?: string): Promise<Damage> {
    const flags = subset === undefined ? [] : [`--read-data-subset=${subset}`];
    const damage = await this.#checkOnce([...flags, "--no-lock"]);
    return damage.evidence === "" ? damage : await this.#checkOnce(flags);
  }

  /** Returns the IDs of the snapshots whose ID, or that of a directory in them, has one of the prefixes. */
  async findSnapshots(prefixes: readonly string[]): Promise<readonly string[]> {
    if (prefixes.length === 0) return [];
    // Only the cache can still tell what a damaged snapshot was.
    const listed = await this.#read(["snapshots", "--json"]);
    const snapshots: readonly { id: string; tree: string; tags?: string[] }[] =
      JSON.parse(listed) ?? [];
    const hasTrees = snapshots.some(({ tags }) => tags?.includes(treeTag));
    const all = [...prefixes, ...(hasTrees ? await this.#findOwners(prefixes) : [])];
    return snapshots
      .filter(({ id, tree }) => all.some((it) => id.startsWith(it) || tree.startsWith(it)))
      .map(({ id }) => id);
  }

  /** restic reports damage for the directory that has it, which is the root in all snapshots but trees. */
  async #findOwners(prefixes: readonly string[]): Promise<ReadonlySet<string>> {
    const ids = prefixes.map((id) => (id.length < 64 ? id.slice(0, 8) : id));
    const found = await this.#find([`--tag=${treeTag}`, "--tree"], ids);
    const owners = new Set(found.match(foundSnapshot));
    const suspects = new Set(found.match(/(?<=belongs to snapshot )\w+/g));
    // restic does not compare the ID of a directory that it cannot load, which a failed request can cause too.
    for (const id of suspects)
      if (!owners.has(id) && !(await this.#isReadable(["ls", id]))) owners.add(id);
    return owners;
  }

  /** Replaces the packs with their intact blobs. Needs restic 0.17. */
  async salvage(packs: ReadonlySet<string>): Promise<void> {
    const left = [...packs];
    while (left.length > 0)
      await this.#change(["repair", "packs", "--no-cache", ...left.splice(0, packsPerRunMax)]);
  }

  /**
   * Before 0.17, no command removes a pack that has the right size. But those versions trust their cache, and omit a pack
   * whose header is invalid. So they get a cache in which the packs to drop are sparse files of zeros.
   */
  async rebuildIndex(repositoryId: string, droppedPacks: readonly string[]): Promise<void> {
    if (!(await this.#restic.isOlderThan(17)))
      return await this.#change(["repair", "index", "--no-cache"]);
    const blanks = droppedPacks.map((id) =>
      join(this.#directory, repositoryId, "data", id.slice(0, 2), id),
    );
    await this.#change(
      ["rebuild-index", "--read-all-packs", `--cache-dir=${this.#directory}`],
      blanks,
    );
  }

  /** Returns a snapshot that needs only the intact blobs of these packs. */
  async findSurvivor(packs: ReadonlySet<string>): Promise<string | undefined> {
    // `find --pack` fails for a truncated pack.
    const blobs: string[] = [];
    for (const id of (await this.#read(["list", "index"])).match(/\w{64}/g) ?? []) {
      const index: Index = JSON.parse(await this.#read(["cat", "index", id]));
      for (const pack of index.packs)
        if (packs.has(pack.id)) blobs.push(...pack.blobs.map((blob) => blob.id));
    }
    const roots = await this.findSnapshots(blobs);
    const found = await this.#find(["--blob"], blobs);
    const users = new Set([...roots, ...(found.match(foundSnapshot) ?? [])]);
    for (const id of users) if (await this.#isReadable(["dump", id, "/"], packs)) return id;
    return undefined;
  }

  async #isReadable(
    command: readonly string[],
    packs: ReadonlySet<string> = new Set(),
  ): Promise<boolean> {
    const damage = new Damage();
    const words = [...command, "--no-lock", "--no-cache"];
    const call: Omit<ResticCall, "signal"> = {
      words,
      idleMs: silentMs,
      retryMs: 0,
      onErrorLine: (line) => damage.read(line),
    };
    try {
      for await (const _ of this.#restic.stream(call));
      return true;
    } catch (error) {
      const [, pack] = /<data\/(\w+)>.*(EOF|range)/i.exec(String(error)) ?? [];
      const isPastEnd = pack !== undefined && [...packs].some((id) => id.startsWith(pack));
      if (damage.evidence === "" && !isPastEnd) throw error;
      return false;
    }
  }

  async #checkOnce(flags: readonly string[]): Promise<Damage> {
    const damage = new Damage();
    const words = ["check", "--no-cache", ...flags];
    try {
      await this.#restic.run(
        { words, idleMs: silentMs, onErrorLine: (line) => damage.read(line) },
        { unlocks: !flags.includes("--no-lock") },
      );
      return new Damage();
    } catch (error) {
      // With a wrong index, restic may never finish. Otherwise, a partial result would pass lost backups off as healed.
      const isComplete = String(error).includes("repository contains errors");
      if (damage.isIndexWrong || (isComplete && damage.evidence !== "")) return damage;
      throw isComplete ? new Error(`restic: ${this.#restic.mask(damage.otherError)}`) : error;
    }
  }

  async #find(flags: readonly string[], ids: readonly string[]): Promise<string> {
    const left = [...ids];
    const outputs: string[] = [];
    while (left.length > 0)
      outputs.push(await this.#read(["find", "--json", ...flags, ...left.splice(0, argumentsMax)]));
    return outputs.join("\n");
  }

  #read(words: readonly string[]): Promise<string> {
    return this.#restic.run({ words: [...words, "--no-lock"], idleMs: silentMs });
  }

  async #change(words: readonly string[], blanks: readonly string[] = []): Promise<void> {
    const directory = this.#directory;
    const clear = () => rm(directory, { recursive: true, force: true });
    await clear();
    await mkdir(directory, { recursive: true, mode: 0o700 });
    for (const path of blanks) {
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, "");
      await truncate(path, packBytesMax);
    }
    const call = { words, directory, idleMs: silentMs, retryMs: repairRetryMs };
    await this.#restic.run(call, { unlocks: true }).finally(clear);
  }
}
