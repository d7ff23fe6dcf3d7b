// Collects the newest audit entries that match a request, from any number of logs and in any order.
import type { AuditEntry, ListAuditRequest, ListAuditResponse } from "@swarmkit/proto/types";
import { toLostEntry } from "../../../core/audit/audit-entry.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { parseAuditLine, timeOfLine } from "./audit-line.ts";

/** A page exceeds this only to complete its oldest millisecond. */
const pageEntriesMax = 1000;

type Page = Pick<ListAuditResponse, "entries" | "hasMore">;

export class AuditPage {
  readonly #request: ListAuditRequest;
  readonly #entriesMax: number;
  #entries: AuditEntry[] = [];
  #hasMore = false;
  /** Rises when the page is full. */
  #sinceMs: Millis;

  constructor(request: ListAuditRequest, entriesMax: number = pageEntriesMax) {
    this.#request = request;
    this.#entriesMax = entriesMax;
    this.#sinceMs = request.sinceMs;
  }

  get result(): Page {
    return { entries: this.#entries, hasMore: this.#hasMore };
  }

  /** Adds entries that are older than, or independent of, those added before. */
  add({ entries, hasMore }: Page): void {
    const all = [...entries.filter((entry) => this.#matches(entry)), ...this.#entries];
    all.sort((left, right) => left.timeMs - right.timeMs);
    const oldestMs = all.at(-this.#entriesMax)?.timeMs ?? this.#sinceMs;
    this.#entries = all.filter(({ timeMs }) => timeMs >= oldestMs);
    this.#hasMore ||= hasMore || this.#entries.length < all.length;
    if (this.#hasMore) this.#sinceMs = oldestMs;
  }

  /** Adds the content of a log file. A damaged line counts as a lost entry, at the time of the line before it. */
  addLines(text: string): void {
    const entries: AuditEntry[] = [];
    let timeMs = NaN;
    for (const line of text.split("\n")) {
      if (line === "") continue;
      timeMs = timeOfLine(line) || timeMs;
      if (this.#isInRange(timeMs)) entries.push(parseAuditLine(line) ?? toLostEntry(1, timeMs));
    }
    this.add({ entries, hasMore: false });
  }

  #isInRange(timeMs: Millis): boolean {
    return timeMs >= this.#sinceMs && timeMs <= (this.#request.untilMs || Infinity);
  }

  #matches({ kind, stack, timeMs, type, user }: AuditEntry): boolean {
    const { kinds, stacks, types, users } = this.#request;
    const allows = (wanted: readonly string[], value: string): boolean =>
      wanted.length === 0 || wanted.includes(value);
    const isWanted =
      (users.length === 0 || users.some((name) => isNameOf(user, name))) &&
      allows(stacks, stack) &&
      allows(types, type) &&
      allows(kinds, kind);
    return this.#isInRange(timeMs) && (isWanted || type === "lost");
  }
}

/** Names ignore case, and the name of a login may be given without the digest after its "#". */
function isNameOf(user: string, name: string): boolean {
  return [user, user.replace(/#.*/, "")].includes(name.toLowerCase());
}
