// Broadcasts swarm events to subscribers, after replaying past ones for requests with `since`.

import type { WatchMessage } from "@swarmkit/proto/types";
import { stackOf } from "@swarmkit/spec/stack";
import { findServiceStack } from "../../../core/access/ownership.ts";
import type { Redaction } from "../../../core/access/redaction.ts";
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
import { localPrincipal } from "../../../core/model/principal.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { pause } from "../../base/pause.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";
import { readPastEvents } from "./past-events.ts";
import { SwarmClient } from "./swarm-client.ts";

/** Maximum queued events per subscriber. A slower subscriber is disconnected. */
const waitingEventsMax = 1024;
const retryDelayMs: Millis = 1000;
/** Bit mask of the create, update and remove actions. */
const anyAction = 7;

/** An inclusive time range. */
export interface EventSpan {
  readonly since: Millis;
  readonly until: Millis;
}

/** The range of past events to replay before live events. `until` may be infinite. */
export interface WantedPast extends EventSpan {
  /** Fetches the events that the nodes' engines have retained for a range. */
  readonly askEngines: (span: EventSpan) => Promise<readonly ClusterEvent[]>;
}

/** Which events a client gets. */
export interface EventSelection {
  readonly filters: Filters;
  readonly redaction: Redaction;
  /** Set for a deployer, who gets only the swarm events of nodes and of these stacks. */
  readonly confined?:
    | { readonly stacks: readonly string[]; readonly swarm: SwarmClient }
    | undefined;
}

interface QueuedEvent {
  readonly line: string;
  /** Infinity for an engine's event. */
  readonly version: number;
}

interface Reader extends EventSelection {
  readonly waiting: QueuedEvent[];
  /** Swarm events up to this version are delivered by the replay. */
  pastVersion: number;
  /** Engine events up to this time are delivered by the replay. */
  readonly pastUntil: Millis;
  wake: () => void;
}

export interface EventFeedOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Returns the local manager, or undefined on a worker. */
  readonly manager: () => ManagerApi | undefined;
  /** Starts publishing the engines' events, and returns a function that stops it. */
  readonly listenToEngines: () => () => void;
}

export class EventFeed {
  readonly #options: EventFeedOptions;
  readonly #readers = new Set<Reader>();

  constructor(options: EventFeedOptions) {
    this.#options = options;
  }

  /** Watches the local manager's store whenever the node is a manager, until the signal is aborted. */
  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#followOne(this.#options.manager(), signal);
      await pause(this.#options.clock, retryDelayMs, signal);
    }
  }

  /** Returns when the manager stops or restores a snapshot. Events covered by the snapshot are not broadcast. */
  async #followOne(manager: ManagerApi | undefined, signal: AbortSignal): Promise<void> {
    if (manager === undefined) return;
    // All subscribers share this watch, so each event is redacted as it is delivered.
    const swarm = new SwarmClient(manager, { principal: localPrincipal, signal });
    const entries = eventKinds.map((kind) => ({ kind, action: anyAction }));
    try {
      const changes = swarm.stream("Watch", { entries, includeOldObject: true });
      for await (const message of changes) this.#publishAll(message, swarm);
    } catch (error) {
      this.#options.log.debug("swarm events may have been missed", { reason: messageOf(error) });
    }
  }

  /** Yields past and then live events for one subscriber. Ends if the subscriber falls too far behind. */
  async *read(
    selection: EventSelection,
    past: WantedPast | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<string, void, undefined> {
    const pastUntil = past === undefined ? -Infinity : Math.min(past.until, Date.now());
    const { confined, filters } = selection;
    const reader: Reader = {
      ...selection,
      waiting: [],
      pastUntil,
      pastVersion: 0,
      wake: () => undefined,
    };
    const isEngineWanted = confined === undefined && mayWantEngines(filters);
    this.#readers.add(reader);
    const leave = isEngineWanted ? this.#options.listenToEngines() : undefined;
    try {
      if (past !== undefined) {
        const told = await this.#findPast(reader, past, signal);
        const others = isEngineWanted ? await this.#askEngines(past, pastUntil) : [];
        const shown = others.map((event) => selection.redaction.event(event));
        const events = [...told, ...shown.filter((event) => isWanted(event, filters))];
        const lines = events
          .sort((left, right) => compareTimestamps(left.time, right.time))
          .map(writeEvent);
        if (lines.length > 0) yield lines.join("");
      }
      while (true) {
        const isOver = signal.aborted || !this.#readers.has(reader);
        const lines = reader.waiting
          .splice(0)
          .filter(({ version }) => version > reader.pastVersion)
          .map(({ line }) => line);
        if (lines.length > 0) yield lines.join("");
        if (isOver) return;
        if (lines.length === 0) await nextEvent(reader, signal);
      }
    } finally {
      leave?.();
      this.#readers.delete(reader);
    }
  }

  /** `stack` is that of the changed swarm object. */
  publish(event: ClusterEvent, version: number = Infinity, stack?: string): void {
    const line = writeEvent(event);
    for (const reader of this.#readers) {
      const isOwn = reader.confined?.stacks.some((it) => it === stack) ?? true;
      if (!isOwn && event.type !== "node") continue;
      const shown = reader.redaction.event(event);
      this.#tell(reader, shown, { line: shown === event ? line : writeEvent(shown), version });
    }
  }

  async #findPast(
    reader: Reader,
    span: EventSpan,
    signal: AbortSignal,
  ): Promise<readonly ClusterEvent[]> {
    const manager = this.#options.manager();
    if (manager === undefined) return [];
    // The manager filters the history for a deployer.
    const swarm =
      reader.confined?.swarm ?? new SwarmClient(manager, { principal: localPrincipal, signal });
    const { events, version } = await readPastEvents(swarm, span, (event) => {
      const shown = reader.redaction.event(event);
      return isWanted(shown, reader.filters) ? shown : undefined;
    });
    reader.pastVersion = version;
    return events;
  }

  /** Without a quorum the engines are unreachable, but the swarm's history is still available. */
  async #askEngines(
    { askEngines, since }: WantedPast,
    until: Millis,
  ): Promise<readonly ClusterEvent[]> {
    try {
      return await askEngines({ since, until });
    } catch (error) {
      this.#options.log.warn("replaying events without those of the engines", {
        error: String(error),
      });
      return [];
    }
  }

  #publishAll({ events, version }: WatchMessage, swarm: SwarmClient): void {
    if (this.#readers.size === 0) return;
    const now = toTimestamp(Date.now());
    for (const change of events) {
      const event = toClusterEvent(change, now);
      const { config, network, secret, service } = change.object ?? {};
      const object = config ?? network ?? secret;
      const stack = service
        ? swarm.measure((view) => findServiceStack(view, service.spec))
        : object && stackOf(object);
      if (event !== undefined) this.publish(event, version?.index, stack);
    }
  }

  #tell(reader: Reader, event: ClusterEvent, queued: QueuedEvent): void {
    if (event.scope === "local" && fromTimestamp(event.time) <= reader.pastUntil) return;
    if (!isWanted(event, reader.filters)) return;
    if (reader.waiting.push(queued) > waitingEventsMax) this.#readers.delete(reader);
    reader.wake();
  }
}

/** Event types that come from engines. */
const engineTypes = ["container", "image", "volume", "network", "plugin", "daemon", "builder"];

function mayWantEngines(filters: Filters): boolean {
  const types = filters.get("type");
  return (
    matches(filters, "scope", "local") &&
    (types === undefined || types.some((type) => engineTypes.includes(type)))
  );
}

async function nextEvent(reader: Reader, signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  reader.wake = resolve;
  await orAborted(promise, signal).catch(() => undefined);
}
