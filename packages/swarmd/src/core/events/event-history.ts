// The swarm's event history. Like the store, it is derived from the Raft log and saved in Raft snapshots, which make it
// durable, replicated and encrypted. See docs/inside/store.md.
import type { ListEventsRequest, StoredEventHistory } from "@swarmkit/proto/types";
import type { EventCategory } from "@swarmkit/spec/events";
import type { Millis } from "../lib/time.ts";
import type { Commit, ReadView } from "../store/types.ts";
import { deriveEvents } from "./derive-events.ts";
import { type Compression, EventLog } from "./event-log.ts";
import { type EventSearch, searchEvents } from "./search-events.ts";

export const eventAgeMsMax: Millis = 7 * 24 * 60 * 60_000;

type SizeLimits = Readonly<Record<EventCategory, number>>;

/** Compressed sizes. The limits are separate so that busy tasks cannot displace the rarer events. */
const categoryBytesMax: SizeLimits = {
  objects: 2 * 1024 * 1024,
  "task-failures": 2 * 1024 * 1024,
  tasks: 4 * 1024 * 1024,
};

export class EventHistory {
  readonly #logs = new Map<string, EventLog>();
  #version = 0;
  #latestMs: Millis = 0;
  /** When events were found to be missing. They are no newer than this, or than the next event. */
  #skippedAt: Millis | undefined;

  constructor(compression: Compression, limits: SizeLimits = categoryBytesMax) {
    for (const [category, bytesMax] of Object.entries(limits)) {
      this.#logs.set(category, new EventLog(category, bytesMax, compression));
    }
  }

  /** `now` is undefined for a commit that is replayed at startup. */
  record(commit: Commit, view: ReadView, now: Millis | undefined): void {
    for (const { category, event } of deriveEvents(commit, view, now ?? this.#latestMs)) {
      if (event.timeMs > 0) this.#closeGap(event.timeMs);
      this.#logs.get(category)?.append(event);
      this.#latestMs = event.timeMs;
    }
    this.#version = commit.index;
  }

  /** Continues at a version without the events that led to it. Earlier events are kept. */
  skipTo(version: number, now: Millis): void {
    this.#version = version;
    this.#skippedAt = now;
  }

  search(request: ListEventsRequest, now: Millis): EventSearch {
    const logs = this.#currentLogs(now);
    return searchEvents(request, {
      version: this.#version,
      segments: logs.flatMap((log) => log.segmentsAfter(request.afterVersion)),
      gaps: logs.flatMap(({ gap }) => gap ?? []),
    });
  }

  save(now: Millis): StoredEventHistory {
    return { logs: this.#currentLogs(now).map((log) => log.save()) };
  }

  restore({ logs }: StoredEventHistory, version: number): void {
    for (const log of logs) this.#logs.get(log.category)?.restore(log);
    this.#version = version;
    this.#skippedAt = undefined;
    this.#latestMs = Math.max(0, ...logs.map(({ segments }) => segments.at(-1)?.latestMs ?? 0));
  }

  #currentLogs(now: Millis): readonly EventLog[] {
    this.#closeGap(now);
    const logs = [...this.#logs.values()];
    for (const log of logs) log.dropBefore(now - eventAgeMsMax);
    return logs;
  }

  #closeGap(timeMs: Millis): void {
    if (this.#skippedAt === undefined) return;
    for (const log of this.#logs.values())
      log.markGap(this.#version, Math.min(timeMs, this.#skippedAt));
    this.#skippedAt = undefined;
  }
}
