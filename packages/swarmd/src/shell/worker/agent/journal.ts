// Persists the agent's tasks across restarts: one file per task, replaced atomically by rename.
//
// Files are not synced. Writes survive a process crash, which is the case that must not lose a task. A power failure
// can lose the latest states, but those can be recovered from the engine, its container labels and the manager's next
// assignments. A torn file is detected by its checksum and moved aside.
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import type { StoredTask } from "../../../core/agent/worker.ts";
import { isFileName } from "../../base/file-name.ts";
import type { Logger } from "../../base/log.ts";
import { type DecodedRecord, decodeJournalRecord, encodeJournalRecord } from "./journal-record.ts";

/** Maximum number of concurrent file writes. On a hung disk, each occupies one of libuv's four threads. */
const writesInFlightMax = 1;

const recordSuffix = ".pb";
const temporarySuffix = ".tmp";
const corruptSuffix = ".corrupt";

/** The part of the journal that the agent uses. */
export type AgentJournal = Pick<Journal, "load" | "put" | "delete" | "flush">;

export class Journal {
  readonly #directory: string;
  readonly #log: Logger;
  /** The latest unwritten state of each task. Undefined means that the file must be deleted. */
  readonly #dirty: Map<string, StoredTask | undefined> = new Map();
  readonly #writing: Map<string, Promise<void>> = new Map();

  private constructor(directory: string, log: Logger) {
    this.#directory = directory;
    this.#log = log;
  }

  /** Opens the journal in `directory`, creating it if necessary. Rejects with the file system's error. */
  static async open(directory: string, log: Logger): Promise<Journal> {
    // Tasks contain environment variables, so only the owner may read them.
    await mkdir(directory, { recursive: true, mode: 0o700 });
    return new Journal(directory, log);
  }

  /** Does not create the journal, whose existence tells that the node has been in a swarm. */
  static async readTasks(directory: string, log: Logger): Promise<readonly Task[]> {
    if (!existsSync(directory)) return [];
    return (await new Journal(directory, log).load()).map(({ task }) => task);
  }

  /** Loads all tasks, sorted by ID. Unreadable files are logged and moved aside, never deleted. */
  async load(): Promise<readonly StoredTask[]> {
    const tasks: StoredTask[] = [];
    for (const name of (await readdir(this.#directory)).sort()) {
      const path = join(this.#directory, name);
      if (name.endsWith(temporarySuffix)) await rm(path, { force: true });
      if (!name.endsWith(recordSuffix)) continue;
      const stored = await this.#loadFile(path);
      if (stored !== undefined) tasks.push(stored);
    }
    return tasks;
  }

  /** Schedules a write. Rapid updates to the same task are coalesced. */
  put(stored: StoredTask): void {
    this.#change(stored.task.id, stored);
  }

  /** Schedules the deletion of a task's record. */
  delete(taskId: string): void {
    this.#change(taskId, undefined);
  }

  /** Resolves when all pending writes and deletions have been handed to the operating system. */
  async flush(): Promise<void> {
    while (this.#writing.size > 0) await Promise.all(this.#writing.values());
  }

  async #loadFile(path: string): Promise<StoredTask | undefined> {
    const record = await readRecord(path);
    if (record.ok) return record.stored;
    const aside = `${path}${corruptSuffix}`;
    const result = await rename(path, aside).then(
      () => `It was moved to ${aside}`,
      (error: Error) => `It could not be moved aside (${error.message})`,
    );
    this.#log.error(
      `cannot load task record ${path}: ${record.reason}. ${result}; the task resumes ` +
        "when a manager assigns it again, and you can then delete the file",
    );
    return undefined;
  }

  #change(taskId: string, stored: StoredTask | undefined): void {
    if (!isFileName(taskId)) {
      this.#log.warn("cannot persist a task across restarts: its ID is not a valid file name", {
        taskId,
      });
      return;
    }
    this.#dirty.delete(taskId);
    this.#dirty.set(taskId, stored);
    this.#writeNext();
  }

  #writeNext(): void {
    for (const [taskId, stored] of this.#dirty) {
      if (this.#writing.size >= writesInFlightMax) return;
      if (this.#writing.has(taskId)) continue;
      this.#dirty.delete(taskId);
      const written = this.#write(taskId, stored).finally(() => {
        this.#writing.delete(taskId);
        this.#writeNext();
      });
      this.#writing.set(taskId, written);
    }
  }

  async #write(taskId: string, stored: StoredTask | undefined): Promise<void> {
    const path = join(this.#directory, `${taskId}${recordSuffix}`);
    try {
      if (stored === undefined) {
        await rm(path, { force: true });
        return;
      }
      await replace(path, encodeJournalRecord(stored));
    } catch (error) {
      // The task keeps running. Without its record, the agent only has to wait for a manager after a restart.
      this.#log.error(`cannot write task record ${path}: check the disk`, { error });
    }
  }
}

/** Returns read errors as a result, so that one unreadable file does not prevent the other tasks from resuming. */
async function readRecord(path: string): Promise<DecodedRecord> {
  let content: Uint8Array;
  try {
    content = await readFile(path);
  } catch (error) {
    return { ok: false, reason: (error as NodeJS.ErrnoException).message };
  }
  return decodeJournalRecord(content);
}

async function replace(path: string, content: Uint8Array): Promise<void> {
  const temporary = `${path}${temporarySuffix}`;
  try {
    await writeFile(temporary, content, { mode: 0o600 });
    await rename(temporary, path);
  } catch (error) {
    // Remove the partial file, since the disk may be full. The next startup would also remove it.
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
}
