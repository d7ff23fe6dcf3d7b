// The operations on a restic repository. They work with restic 0.14 and later.

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { BackupEntry, BackupFile } from "@swarmkit/proto/types";
import { type KitVariables, redactLocation, resticDownloadAdvice } from "@swarmkit/spec/backups";
import {
  type Catalog,
  listSnapshotIds,
  type ResticSnapshot,
} from "../../../core/backups/catalog.ts";
import { readCatalogOf, recoveredSuffix } from "../../../core/backups/other-swarms.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/net/read-body.ts";
import { Damage } from "./restic-damage.ts";
import { removeStaleLocks } from "./restic-locks.ts";
import { type ResticCall, ResticError, runRestic } from "./restic-process.ts";

/** Two of these fit into a client's default timeout. */
const checkMs: Millis = 25_000;
/** A restore may be waiting. */
const releaseMs: Millis = 15_000;
const listMs: Millis = 2 * 60_000;
/** A database can take minutes before it writes the first byte of a dump. */
export const streamIdleMs: Millis = 10 * 60_000;
/** For the commands that print nothing while they work. */
export const silentMs: Millis = 12 * 3_600_000;
const outputBytesMax = 256 * 1024 * 1024;
export const argumentsMax = 1000;
/** ssh and restic read keys only from files, and these must not reach a disk. */
export const memoryDirectory = "/dev/shm";
const inheritedNames = /^(PATH|HOME|TMPDIR|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY)$/i;

export interface ResticOptions {
  readonly kit: KitVariables;
  readonly cacheDirectory: string;
  readonly signal: AbortSignal;
  /** `damage` is empty unless the error proves that the repository is damaged. */
  readonly onReadFailure?: (damage: string) => Promise<unknown>;
  /** By default, the installed program. */
  readonly runRestic?: typeof runRestic | undefined;
}

export interface SnapshotHead {
  readonly timeMs: Millis;
  readonly lineage?: string;
  readonly tags: readonly string[];
}

export function isWrongPassword(error: unknown): boolean {
  return messageOf(error).includes("no key found");
}

export class Restic {
  readonly #options: ResticOptions;
  #kit: KitVariables;
  #hasUnlocked = false;

  constructor(options: ResticOptions) {
    this.#options = options;
    this.#kit = options.kit;
  }

  /** Creates the repository if there is none, and checks the access to it. The returned kit has an SFTP server's host key. */
  async prepare(): Promise<{ readonly kit: KitVariables; readonly id: string }> {
    if (await this.isOlderThan(14))
      throw new Error(`restic on ${hostname()} is older than 0.14; ${resticDownloadAdvice}`);
    await this.run({ words: ["init"], idleMs: checkMs }).catch((error: unknown) => {
      if (!/already (exists|initialized)/.test(String(error))) throw error;
    });
    // Locking writes a file and deletes it again.
    const config = await this.run({ words: ["cat", "config"], idleMs: checkMs }, { unlocks: true });
    return { kit: this.#kit, id: /"id": *"(\w+)"/.exec(config)?.[1] ?? "" };
  }

  /** Compares the installed version with 0.`minor`. */
  async isOlderThan(minor: number): Promise<boolean> {
    const version = await this.run({ words: ["version"], idleMs: checkMs });
    return Number(/^restic 0\.(\d+)/.exec(version)?.[1]) < minor;
  }

  /** Fails sooner than `list` if the server does not respond. */
  async checkReadable(): Promise<void> {
    await this.run({ words: ["cat", "config", "--no-lock"], idleMs: checkMs });
  }

  async list(): Promise<Catalog> {
    const words = ["snapshots", "--json", "--no-lock"];
    const unreadableIds: string[] = [];
    const onErrorLine = (line: string): unknown =>
      unreadableIds.push(...(/(?<=(?:could not|failed to) load snapshot )\w+/.exec(line) ?? []));
    const listed: readonly (ResticSnapshot & {
      readonly time: string;
      readonly hostname: string;
    })[] = JSON.parse(await this.run({ words, idleMs: listMs, onErrorLine })) ?? [];
    const snapshots = listed.map((it) => ({ ...it, timeMs: Date.parse(it.time) }));
    return { ...readCatalogOf(this.#kit["SWARM_ID"] ?? "", snapshots), unreadableIds };
  }

  /** Removes the locks of processes that have died. Those from other hosts expire after 30 minutes. */
  async unlock(): Promise<void> {
    // restic 0.14 keeps asking for a lock that has just been removed.
    await removeStaleLocks((words) =>
      this.run({ words, idleMs: listMs, ...(words[0] === "cat" && { retryMs: 0 }) }),
    );
    this.#hasUnlocked = true;
  }

  /** Saves no snapshot unless the input ends without an error. */
  async save(
    head: SnapshotHead,
    path: string,
    input: NonNullable<ResticCall["input"]>,
  ): Promise<void> {
    const words = [...this.toBackup(head), "--stdin", "--stdin-filename", path.slice(1)];
    const unlocks = Array.isArray(input);
    // A stream can be read only once, so a lock must not fail the first attempt.
    if (!unlocks && !this.#hasUnlocked) await this.unlock();
    await this.run({ words, input, idleMs: streamIdleMs }, { unlocks });
  }

  async saveDirectory(
    head: SnapshotHead,
    directory: string,
    flags: readonly string[],
  ): Promise<void> {
    const words = [...this.toBackup(head), ...flags, "."];
    await this.run({ words, directory, idleMs: silentMs }, { unlocks: true });
  }

  /** For a tree, the output only proves that its contents are readable, and must not be restored. */
  async *read({ snapshotId, path, tree }: BackupFile): AsyncGenerator<Uint8Array, void, undefined> {
    // `dump` can omit a directory that it cannot load, and still succeed.
    if (tree) yield* this.#readData(["ls", "--no-lock", tree.snapshotId], streamIdleMs);
    const words = ["dump", "--no-lock", ...(tree ? [tree.snapshotId, "/"] : [snapshotId, path])];
    for await (const chunk of this.#readData(words, streamIdleMs)) {
      countBulkData(chunk);
      yield chunk;
    }
  }

  /** Reads at least these files of a directory, and ignores those that it lacks. */
  async readFiles(
    { snapshotId }: BackupFile,
    names: readonly string[],
    target: string,
  ): Promise<void> {
    const only = names.length > argumentsMax ? [] : names.map((name) => `--include=${name}`);
    const words = ["restore", "--no-lock", "--quiet", "--target", target, ...only, snapshotId];
    await readBody(this.#readData(words, silentMs), outputBytesMax);
  }

  async forget(backups: readonly BackupEntry[]): Promise<void> {
    const ids = backups.flatMap(listSnapshotIds);
    while (ids.length > 0) {
      const words = ["forget", "--quiet", ...ids.splice(0, argumentsMax)];
      await this.run({ words, idleMs: streamIdleMs }, { unlocks: true });
    }
  }

  async prune(): Promise<void> {
    await this.run({ words: ["prune", "--quiet"], idleMs: silentMs }, { unlocks: true });
  }

  /** A lost swarm may return with a release that would expire every backup under the swarm's plain ID. */
  #toHost(isRecovered: boolean): string {
    return `--host=${this.#kit["SWARM_ID"] ?? ""}${isRecovered ? recoveredSuffix : ""}`;
  }

  toBackup({ lineage, timeMs, tags }: SnapshotHead): readonly string[] {
    const time = new Date(timeMs).toISOString().slice(0, 19).replace("T", " ");
    return [
      "backup",
      "--quiet",
      this.#toHost(Boolean(lineage)),
      "--time",
      time,
      "--tag",
      tags.join(),
    ];
  }

  /** The cache would hide damage that a recovery on a new host runs into. */
  async *#readData(words: readonly string[], idleMs: Millis): AsyncGenerator<Uint8Array> {
    const damage = new Damage();
    try {
      yield* this.stream({
        words: [...words, "--no-cache"],
        idleMs,
        onErrorLine: (line) => damage.read(line),
      });
    } catch (error) {
      await this.reportReadFailure(damage.evidence);
      throw error;
    }
  }

  async reportReadFailure(evidence: string): Promise<void> {
    const { onReadFailure, signal } = this.#options;
    // Missing data proves nothing, because a prune may have moved it meanwhile.
    const isProven = evidence.includes("verification failed");
    if (!signal.aborted) await onReadFailure?.(isProven ? this.mask(evidence) : "");
  }

  /** With `unlocks`, the command is repeated if a dead process had left its lock. */
  async run(
    call: Omit<ResticCall, "signal">,
    { unlocks }: { readonly unlocks?: boolean } = {},
  ): Promise<string> {
    try {
      return String(await readBody(this.stream(call), outputBytesMax));
    } catch (error) {
      const hasExited = error instanceof ResticError && Boolean(error.status);
      if ((unlocks || call.input) && !hasExited) await this.#releaseLock();
      if (!unlocks || !/already locked/.test(String(error))) throw error;
      await this.unlock();
      return await this.run(call);
    }
  }

  /** Only this host can tell that a killed command's lock is stale, and the next leader may be another one. */
  async #releaseLock(): Promise<void> {
    const signal = AbortSignal.timeout(releaseMs);
    await new Restic({ ...this.#options, signal }).unlock().catch(() => undefined);
  }

  async *stream(call: Omit<ResticCall, "signal">): AsyncGenerator<Uint8Array, void, undefined> {
    const { cacheDirectory, signal } = this.#options;
    const { SWARM_SSH_KEY: key, SWARM_CA_CERT: authority, ...variables } = this.#kit;
    const inherited = Object.entries(process.env).filter(([name]) => inheritedNames.test(name));
    const own = {
      TZ: "UTC",
      RESTIC_CACHE_DIR: cacheDirectory,
      RESTIC_REPOSITORY: this.#locationWithLogin,
    };
    const environment = { ...Object.fromEntries(inherited), ...variables, ...own };
    const files = (key ?? authority) && (await mkdtemp(join(memoryDirectory, "swarmd-restic-")));
    try {
      const words = [...(files ? await this.#writeFiles(files) : []), ...call.words];
      yield* (this.#options.runRestic ?? runRestic)({ ...call, words, signal }, environment);
    } catch (error) {
      if (!(error instanceof ResticError)) throw error;
      const message = `restic: ${this.mask(error.message)}${this.#hintFor(error.message)}`;
      throw new ResticError(message, error.status);
    } finally {
      if (files && key) await this.#keepHostKey(files);
      if (files) await rm(files, { recursive: true, force: true });
    }
  }

  #hintFor(message: string): string {
    // Only the lock's own host can tell whether its process is alive, and a prune beside a live one destroys data.
    if (message.includes("already locked"))
      return "; the lock of a process that has died, such as a former leader's, expires within 30 minutes; to continue sooner, make sure that no restic uses the repository, and run '. ./recovery-kit.txt && restic unlock --remove-all'";
    const isUnmounted =
      /^(local:)?\//.test(this.#location) && message.includes("unable to open config file");
    return isUnmounted ? `; mount that directory on ${hostname()} and all other managers` : "";
  }

  /** Returns the flags that name the files. The server's key is trusted on first use. */
  async #writeFiles(directory: string): Promise<readonly string[]> {
    const write = async (name: string): Promise<string> => {
      const path = join(directory, name);
      await writeFile(path, Buffer.from(this.#kit[name] ?? "", "base64"), { mode: 0o600 });
      return path;
    };
    const flags = this.#kit["SWARM_CA_CERT"] ? ["--cacert", await write("SWARM_CA_CERT")] : [];
    const [, url, plain] = /^sftp:(?:\/\/([^/]+)|([^:]+))/.exec(this.#location) ?? [];
    if ((url ?? plain) === undefined) return flags;
    const options = [
      `IdentityFile=${await write("SWARM_SSH_KEY")}`,
      `UserKnownHostsFile=${await write("SWARM_SSH_KNOWN_HOSTS")}`,
      ...["StrictHostKeyChecking=accept-new", "IdentitiesOnly=yes", "BatchMode=yes"],
      ...["ServerAliveInterval=15", "LogLevel=ERROR"],
    ];
    const ssh = ["ssh", "-F", "/dev/null", ...options.map((option) => `-o${option}`), "-s", "--"];
    return [...flags, "-o", `sftp.command=${ssh.join(" ")} ${plain ?? `ssh://${url}`} sftp`];
  }

  async #keepHostKey(directory: string): Promise<void> {
    const known = await readFile(join(directory, "SWARM_SSH_KNOWN_HOSTS"), "base64").catch(
      () => "",
    );
    if (known !== "") this.#kit = { SWARM_SSH_KNOWN_HOSTS: known, ...this.#kit };
  }

  get #location(): string {
    return this.#kit["RESTIC_REPOSITORY"] ?? "";
  }

  /** Before 0.16.1, restic reads the credentials for a REST server only from its URL. */
  get #locationWithLogin(): string {
    const { RESTIC_REST_USERNAME: user = "", RESTIC_REST_PASSWORD: password = "" } = this.#kit;
    if (user === "" && password === "") return this.#location;
    const login = [user, password].map(encodeURIComponent).join(":");
    return this.#location.replace(/^rest:https?:\/\/(?![^/]*@)/, `$&${login}@`);
  }

  mask(text: string): string {
    const secrets = Object.entries(this.#kit).filter(
      ([name, value]) => value !== "" && /PASS|SECRET|KEY$|TOKEN|SAS/.test(name),
    );
    const masked = text.replace(/\S+:\/\/\S+/g, redactLocation);
    return secrets.reduce((rest, [, value]) => rest.replaceAll(value, "***"), masked);
  }
}
