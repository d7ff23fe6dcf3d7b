// The audit log of this manager. Failed requests have their own queue and files, because anyone who can reach the
// users' port can cause them, and they must not displace the record of what happened.
import type { ListAuditRequest, ListAuditResponse } from "@swarmkit/proto/types";
import { loginRuleRecords, userRecords } from "@swarmkit/spec/access";
import {
  type AuditedClient,
  type AuditedRequest,
  toAuditEntry,
} from "../../../core/audit/audit-entry.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { timeOfLine } from "./audit-line.ts";
import { AuditPage } from "./audit-page.ts";
import { AuditWriter } from "./audit-writer.ts";
import { RotatedLog } from "./rotated-log.ts";

/** Small enough to search without delaying Raft's heartbeats. */
const defaultFileBytesMax = 1024 * 1024;
const budgets = {
  successes: { filesMax: 32, delayMs: 100, queuedEntriesMax: 10_000, coalesces: false },
  failures: { filesMax: 8, delayMs: 2000, queuedEntriesMax: 200, coalesces: true },
} as const;

export interface AuditLogOptions {
  readonly directory: string;
  readonly view: () => ReadView;
  readonly clock: Clock;
  readonly wallNow: () => Millis;
  readonly log: Logger;
  readonly fileBytesMax?: number;
}

export class AuditLog {
  readonly #options: AuditLogOptions;
  readonly #successes: AuditWriter;
  readonly #failures: AuditWriter;
  #isEnabled = false;

  constructor(options: AuditLogOptions) {
    const { clock, directory, fileBytesMax = defaultFileBytesMax, log } = options;
    const createWriter = (name: keyof typeof budgets): AuditWriter => {
      const { filesMax, ...queue } = budgets[name];
      const files = new RotatedLog(directory, name, { fileBytesMax, filesMax });
      return new AuditWriter({ files, clock, log, ...queue });
    };
    this.#options = options;
    this.#successes = createWriter("successes");
    this.#failures = createWriter("failures");
  }

  /** Whether the swarm has ever had a user or a login rule. Removing the last one therefore does not stop the log. */
  get isEnabled(): boolean {
    this.#isEnabled ||= this.#isRegistered(userRecords) || this.#isRegistered(loginRuleRecords);
    return this.#isEnabled;
  }

  view(): ReadView {
    return this.#options.view();
  }

  /** Never waits and never throws. Does nothing in a swarm without users. */
  record(client: AuditedClient, request: AuditedRequest): void {
    if (!this.isEnabled) return;
    const entry = toAuditEntry(client, request, Math.floor(this.#options.wallNow()));
    (entry.result === "ok" ? this.#successes : this.#failures).add(entry);
  }

  async flush(): Promise<void> {
    await Promise.all([this.#successes.flush(), this.#failures.flush()]);
  }

  /** Includes every entry that was recorded before the call. The manager's name is left empty. */
  async search(request: ListAuditRequest): Promise<ListAuditResponse> {
    await this.flush();
    const page = new AuditPage(request);
    const successes = await searchFiles(this.#successes, page);
    const failures = await searchFiles(this.#failures, page);
    const startMs = Math.min(successes.oldestMs, failures.oldestMs);
    const since = ({ isRotated, oldestMs }: Extent): Millis => {
      const timeMs = isRotated ? oldestMs : startMs;
      return timeMs === Infinity ? 0 : timeMs;
    };
    const times = { successesSinceMs: since(successes), failuresSinceMs: since(failures) };
    return { ...page.result, sources: [{ manager: "", problem: "", ...times }] };
  }

  #isRegistered({ kind }: { readonly kind: string }): boolean {
    return this.view().find("extension", { by: "name", name: kind }).length > 0;
  }
}

interface Extent {
  /** Infinity if there are no entries. */
  readonly oldestMs: Millis;
  /** Whether older entries have been deleted. */
  readonly isRotated: boolean;
}

async function searchFiles({ files, lost }: AuditWriter, page: AuditPage): Promise<Extent> {
  if (lost !== undefined) page.add({ entries: [lost], hasMore: false });
  let extent = { oldestMs: lost?.timeMs ?? Infinity, isRotated: false };
  for (const number of (await files.list()).reverse()) {
    const text = await files.read(number);
    page.addLines(text);
    const oldestMs = timeOfLine(text);
    if (!Number.isNaN(oldestMs)) extent = { oldestMs, isRotated: number > 1 };
  }
  return extent;
}
