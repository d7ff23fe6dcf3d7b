// Checks that no scheduled backup starts early, and that the record names a backup that was saved.
import { backupRecords } from "../../../packages/spec/src/local-data/index.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";
import type { SimManager } from "../machine/manager.ts";

export const backupIntervalMs = 5 * 60_000;

export class BackupCheck {
  /** When each backup started by its manager's clock, by path. */
  readonly #startedAt = new Map<string, number>();
  readonly #saved = new Set<string>();
  /** When the backup started that a manager has saved since the latest record. */
  readonly #uncommitted = new Map<SimManager, number | undefined>();
  /** The backups that have been recorded, in order. */
  readonly #recorded: { readonly index: number; readonly startedAt: number }[] = [];

  /** When the latest recorded backup started. */
  get latestAt(): number | undefined {
    return this.#recorded.at(-1)?.startedAt;
  }

  /** Returns the new backup's path. A deposed leader cannot know of later backups, so they do not count. */
  sawStart(manager: SimManager): string {
    const { appliedIndex } = manager.replica;
    const latest = this.#recorded.findLast(({ index }) => index <= appliedIndex);
    const now = manager.now();
    const isEarly = (startedAt: number): boolean =>
      startedAt <= now && now < Math.floor(startedAt) + backupIntervalMs;
    // A leader counts from its own backup before the record commits. If its clock is behind, that is the earlier time.
    const own = this.#uncommitted.get(manager);
    if (latest !== undefined && isEarly(latest.startedAt) && (own === undefined || isEarly(own))) {
      const message = `${manager.name} starts a backup ${now - latest.startedAt} ms after the last`;
      throw new Violation("backup schedule", message);
    }
    const path = `backup-${this.#startedAt.size + 1}`;
    this.#startedAt.set(path, now);
    return path;
  }

  sawSaved(manager: SimManager, path: string): void {
    this.#uncommitted.set(manager, this.#startedAt.get(path));
    this.#saved.add(path);
  }

  take({ events, index }: Commit): void {
    for (const { object, table } of events) {
      if (table !== "resource" || object.kind !== backupRecords.kind) continue;
      const { path } = backupRecords.read(object);
      const startedAt = this.#startedAt.get(path);
      if (path === "" && this.#recorded.length === 0) continue;
      if (startedAt === undefined || !this.#saved.has(path))
        throw new Violation("backup schedule", `the record names "${path}", which was not saved`);
      this.#recorded.push({ index, startedAt });
      this.#uncommitted.clear();
    }
  }
}
