// Queues audit entries and writes them in batches, so that no request waits for the disk or fails because of it.
import type { AuditEntry } from "@swarmkit/proto/types";
import { toLostEntry } from "../../../core/audit/audit-entry.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { toAuditLine } from "./audit-line.ts";
import type { RotatedLog } from "./rotated-log.ts";

export interface AuditWriterOptions {
  readonly files: RotatedLog;
  readonly clock: Clock;
  readonly log: Logger;
  /** How long an entry waits for others to share its write. */
  readonly delayMs: Millis;
  readonly queuedEntriesMax: number;
  /** Whether waiting entries that differ only in their time become one, with a count. */
  readonly coalesces: boolean;
}

export class AuditWriter {
  readonly files: RotatedLog;
  readonly #options: AuditWriterOptions;
  readonly #queue = new Map<string | number, AuditEntry>();
  #lost: AuditEntry | undefined;
  #isFailing = false;
  #cancelTimer: CancelTimer | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(options: AuditWriterOptions) {
    this.files = options.files;
    this.#options = options;
  }

  /** The lost entries that the files do not mention yet. */
  get lost(): AuditEntry | undefined {
    return this.#lost;
  }

  add(entry: AuditEntry): void {
    const { clock, coalesces, delayMs, queuedEntriesMax } = this.#options;
    const key = coalesces ? JSON.stringify({ ...entry, timeMs: 0 }) : this.#queue.size;
    const equal = this.#queue.get(key);
    if (equal !== undefined) this.#queue.set(key, { ...equal, count: equal.count + 1 });
    else if (this.#queue.size < queuedEntriesMax) this.#queue.set(key, entry);
    else this.#lose([entry]);
    this.#cancelTimer ??= clock.setTimer(clock.now() + delayMs, () => void this.flush());
  }

  /** Resolves when all earlier entries are written or counted as lost. */
  flush(): Promise<void> {
    this.#writing = this.#writing.then(() => this.#write());
    return this.#writing;
  }

  async #write(): Promise<void> {
    // The timer is released only here, so a disk that hangs does not make flushes pile up.
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const entries = [...this.#queue.values(), ...(this.#lost ? [this.#lost] : [])];
    if (entries.length === 0) return;
    this.#queue.clear();
    this.#lost = undefined;
    const lines = entries.sort((left, right) => left.timeMs - right.timeMs).map(toAuditLine);
    try {
      await this.files.append(lines);
      this.#isFailing = false;
    } catch (error) {
      this.#lose(entries.slice(entries.length - lines.length));
      const message = "cannot write the audit log, so entries are lost; check the state directory";
      if (!this.#isFailing) this.#options.log.error(message, { error: String(error) });
      this.#isFailing = true;
    }
  }

  #lose(entries: readonly AuditEntry[]): void {
    for (const { count, timeMs } of entries) {
      const lost = this.#lost;
      this.#lost = toLostEntry(count + (lost?.count ?? 0), Math.max(timeMs, lost?.timeMs ?? 0));
    }
  }
}
