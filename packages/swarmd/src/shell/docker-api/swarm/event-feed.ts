// What happens to the swarm, told to all who listen, and remembered for a while for those who ask later.
import { getCodec } from "@swarmkit/proto";
import type { WatchMessage } from "@swarmkit/proto/types";
import { hideDigests } from "../../../core/docker-api/content-digests.ts";
import {
  type ClusterEvent,
  eventKinds,
  isWanted,
  toClusterEvent,
  writeEvent,
} from "../../../core/docker-api/events.ts";
import { type Filters, matches } from "../../../core/docker-api/filters.ts";
import {
  compareTimestamps,
  fromTimestamp,
  type Millis,
  toTimestamp,
} from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";

/** Events that are remembered, as by Docker's engines. */
const pastEventsMax = 256;
/** Events that wait for one reader; one who is slower is sent away. */
const waitingEventsMax = 1024;
const retryDelayMs: Millis = 1000;
/** All that can happen to an object, as bits. */
const anyAction = 7;

/** Both ends are in it. */
export interface EventSpan {
  readonly since: Millis;
  readonly until: Millis;
}

/** What a reader wants to be told before anything that happens now; it may have no end. */
export interface WantedPast extends EventSpan {
  /** What the nodes' engines remember of a span. */
  readonly askEngines: (span: EventSpan) => Promise<readonly ClusterEvent[]>;
}

/** Which events a client gets. */
export interface EventSelection {
  readonly filters: Filters;
  readonly isReadOnly: boolean;
}

interface Reader extends EventSelection {
  readonly waiting: string[];
  /** Events of engines until then are told with the past. */
  readonly pastUntil: Millis;
  wake: () => void;
}

export interface EventFeedOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Has events of the nodes' engines published, until the function that it gives back is called. */
  readonly listenToEngines: () => () => void;
}

export class EventFeed {
  readonly #options: EventFeedOptions;
  /** Engines remember theirs. */
  readonly #past: ClusterEvent[] = [];
  readonly #readers = new Set<Reader>();

  constructor(options: EventFeedOptions) {
    this.#options = options;
  }

  /** Hears of changes from this node's manager, whenever it has one, until the signal is aborted. */
  async follow(manager: () => ManagerApi | undefined, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#followOne(manager(), signal);
      await pause(this.#options.clock, retryDelayMs, signal);
    }
  }

  /** Ends with the manager, or when that has caught up by a snapshot: what is missing then nobody knows. */
  async #followOne(manager: ManagerApi | undefined, signal: AbortSignal): Promise<void> {
    const request = getCodec("WatchRequest").create({
      entries: eventKinds.map((kind) => ({ kind, action: anyAction as never })),
      includeOldObject: true,
    });
    const peer = { kind: "local", address: "docker-api" } as const;
    try {
      const changes = manager?.watch(request, { peer, signal, deadlineMs: Infinity }) ?? [];
      for await (const message of changes) this.#publishAll(message);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#options.log.debug("events of the swarm may be missing", { reason });
    }
  }

  /** Lines for one reader: the past, then what happens. Ends when the reader is too slow. */
  async *read(
    selection: EventSelection,
    past: WantedPast | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<string, void, undefined> {
    const pastUntil = past === undefined ? -Infinity : Math.min(past.until, Date.now());
    const { filters } = selection;
    const reader: Reader = { ...selection, waiting: [], pastUntil, wake: () => undefined };
    const isEngineWanted = mayWantEngines(filters);
    const told = past === undefined ? [] : this.#findPast(selection, past);
    this.#readers.add(reader);
    const leave = isEngineWanted ? this.#options.listenToEngines() : undefined;
    try {
      if (past !== undefined) {
        const others = isEngineWanted
          ? await past.askEngines({ since: past.since, until: pastUntil })
          : [];
        const events = [...told, ...others.filter((event) => isWanted(event, filters))];
        const lines = events
          .sort((left, right) => compareTimestamps(left.time, right.time))
          .map(writeEvent);
        if (lines.length > 0) yield lines.join("");
      }
      while (true) {
        const isOver = signal.aborted || !this.#readers.has(reader);
        const lines = reader.waiting.splice(0);
        if (lines.length > 0) yield lines.join("");
        if (isOver) return;
        if (lines.length === 0) await nextEvent(reader, signal);
      }
    } finally {
      leave?.();
      this.#readers.delete(reader);
    }
  }

  publish(event: ClusterEvent): void {
    if (event.scope === "swarm") this.#past.push(event);
    if (this.#past.length > pastEventsMax) this.#past.shift();
    const line = writeEvent(event);
    const hidden = hideInEvent(event);
    const hiddenLine = hidden === event ? line : writeEvent(hidden);
    for (const reader of this.#readers) {
      if (reader.isReadOnly) this.#tell(reader, hidden, hiddenLine);
      else this.#tell(reader, event, line);
    }
  }

  #findPast({ filters, isReadOnly }: EventSelection, { since, until }: EventSpan): ClusterEvent[] {
    return (isReadOnly ? this.#past.map(hideInEvent) : this.#past).filter((event) => {
      const moment = fromTimestamp(event.time);
      return moment >= since && moment <= until && isWanted(event, filters);
    });
  }

  #publishAll({ events }: WatchMessage): void {
    const now = toTimestamp(Date.now());
    for (const change of events) {
      const event = toClusterEvent(change, now);
      if (event !== undefined) this.publish(event);
    }
  }

  #tell(reader: Reader, event: ClusterEvent, line: string): void {
    if (event.scope === "local" && fromTimestamp(event.time) <= reader.pastUntil) return;
    if (!isWanted(event, reader.filters)) return;
    if (reader.waiting.push(line) > waitingEventsMax) this.#readers.delete(reader);
    reader.wake();
  }
}

/** Applied before the filters, which would otherwise confirm a guessed digest. */
function hideInEvent(event: ClusterEvent): ClusterEvent {
  const { attributes, type } = event;
  if (type !== "secret" && type !== "config") return event;
  return { ...event, attributes: { ...attributes, name: hideDigests(attributes["name"] ?? "") } };
}

/** Kinds of objects that engines have to themselves. */
const engineTypes = ["container", "image", "volume", "network", "plugin", "daemon", "builder"];

function mayWantEngines(filters: Filters): boolean {
  const types = filters.get("type");
  return (
    matches(filters, "scope", "local") &&
    (types === undefined || types.some((type) => engineTypes.includes(type)))
  );
}

function nextEvent(reader: Reader, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      signal.removeEventListener("abort", wake);
      resolve();
    };
    reader.wake = wake;
    signal.addEventListener("abort", wake);
  });
}
