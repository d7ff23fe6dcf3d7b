// One event stream for all containers. Events only trigger an inspection and are never the source of truth. All
// watchers are notified after each reconnect, since events may have been missed. They are also notified periodically,
// because a busy engine silently drops events.

import { createInterface } from "node:readline";
import { backOffDelayMs } from "@swarmkit/spec";
import { otherMarkers } from "@swarmkit/spec/labels";
import { composeLabels } from "@swarmkit/spec/local-data-operations";
import { stackLabel } from "@swarmkit/spec/stack";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause, settlesWithin } from "../../base/pause.ts";
import type { Revision } from "../../base/revision-cache.ts";
import { taskLabels } from "./container-config.ts";
import type { Engine, EventFilters } from "./engine.ts";
import { configOnlyDriver } from "./networks/config-networks.ts";

/** Delay before retrying a failed inspection, in milliseconds. */
const lookAgainDelayMs = 2000;

/** Interval between inspections of containers without events, in milliseconds. */
export const unaskedLookMs = 300_000;

/** The engine sends the headers of an event stream at once. */
const connectMsMax = 10_000;

const reconnectDelays = { firstMs: 100, maxMs: 5000 };

/** Selects the events to follow, and maps each to the key by which its container is watched. */
export interface EventSubject {
  readonly filters: EventFilters;
  readonly keyOf: (event: EngineEvent) => string | undefined;
}

/** Task containers, by task ID. */
const taskContainers: EventSubject = {
  filters: { type: ["container"], label: [taskLabels.mark] },
  keyOf: ({ Actor }) => Actor?.Attributes?.[taskLabels.taskId],
};

/** The events that change a container's DNS names, by container ID. */
export const containerNameEvents: EventSubject = {
  filters: {
    type: ["container", "network"],
    event: ["start", "die", "rename", "destroy", "connect", "disconnect"],
  },
  keyOf: ({ Actor, Type }) => (Type === "network" ? Actor?.Attributes?.["container"] : Actor?.ID),
};

/** The containers that Compose creates or starts, by ID. */
export const composeEvents: EventSubject = {
  filters: {
    type: ["container"],
    event: ["create", "start"],
    label: [`${composeLabels.oneOff}=False`],
  },
  keyOf: ({ Actor }) => Actor?.ID,
};

/** The starts and exits of stacks' tasks and of the containers that reserve names, by stack. */
export const stackEvents: EventSubject = {
  filters: {
    type: ["container"],
    event: ["start", "die", "destroy", "rename"],
    label: [taskLabels.mark],
  },
  keyOf: ({ Actor }) =>
    Actor?.Attributes?.[stackLabel] ?? Actor?.Attributes?.[otherMarkers.reservedBy],
};

/** No volume has an empty name. */
export const configNetworksKey = "";

/**
 * Volumes by name, and config-only networks, which change too rarely to deserve their own connection. Reloads of the
 * engine and changes of its plugins only advance the revision.
 */
export const resourceEvents: EventSubject = {
  filters: { type: ["volume", "network", "daemon", "plugin"] },
  keyOf: ({ Actor, Type }) => {
    if (Type !== "network") return Type === "volume" ? Actor?.ID : undefined;
    const { name, type } = Actor?.Attributes ?? {};
    return type === configOnlyDriver && name !== "none" ? configNetworksKey : undefined;
  },
};

export interface EngineEventsOptions {
  /** Task containers by default. */
  readonly subject?: EventSubject;
  readonly engine: Pick<Engine, "events" | "connectionLost">;
  /** Called for each sign that the engine may be shutting down. */
  readonly suspect?: (sign: "container-died" | "disconnected") => void;
  readonly clock: Clock;
  readonly log: Logger;
}

export class EngineEvents {
  readonly #options: EngineEventsOptions;
  readonly #watches: Map<string, Set<ContainerWatch>> = new Map();
  readonly #abort: AbortController = new AbortController();
  #following: Promise<void> | undefined;
  #startListener: (() => void) | undefined;
  readonly #anyListeners: ((key: string | undefined) => void)[] = [];
  #cancelLook: CancelTimer | undefined;
  #revision = 0;
  #isConnected = false;
  #failures = 0;
  /** True once the outage has been logged. */
  #isAway = false;

  constructor(options: EngineEventsOptions) {
    this.#options = options;
  }

  /** Follows a container until the watch is closed. */
  watch(key: string): ContainerWatch {
    const watches = this.#watches.get(key) ?? new Set();
    const watch = new ContainerWatch(this.#options.clock, ({ wasStarted }) => {
      watches.delete(watch);
      if (watches.size === 0) this.#watches.delete(key);
      if (wasStarted) this.#startListener?.();
    });
    watches.add(watch);
    this.#watches.set(key, watches);
    this.#begin();
    return watch;
  }

  /** Calls the listener when a container that is not being watched may have started. */
  watchStarts(listener: () => void): void {
    this.#startListener = listener;
    this.#begin();
  }

  /** Calls the listener for every event, and without a key when events may have been missed. */
  watchAll(listener: (key: string | undefined) => void): void {
    this.#anyListeners.push(listener);
    this.#begin();
  }

  /** Changes with every event, and when events may have been missed. */
  get revision(): Revision {
    return this.#isConnected ? this.#revision : undefined;
  }

  async close(): Promise<void> {
    this.#abort.abort();
    this.#cancelLook?.();
    await this.#following;
  }

  get #subject(): EventSubject {
    return this.#options.subject ?? taskContainers;
  }

  #begin(): void {
    if (this.#following !== undefined) return;
    this.#following = this.#follow();
    this.#lookLater();
  }

  #lookLater(): void {
    const { clock } = this.#options;
    this.#cancelLook = clock.setTimer(clock.now() + unaskedLookMs, () => {
      this.#hintAll();
      this.#lookLater();
    });
  }

  #hintAll(): void {
    this.#revision += 1;
    for (const watches of this.#watches.values()) for (const watch of watches) watch.hint();
    this.#startListener?.();
    for (const listener of this.#anyListeners) listener(undefined);
  }

  async #follow(): Promise<void> {
    const { clock, engine } = this.#options;
    const { signal } = this.#abort;
    while (!signal.aborted) {
      try {
        await this.#read(await this.#connect(signal));
        this.#tellOnce("the Docker Engine closed its event stream; reconnecting");
      } catch (error) {
        if (signal.aborted) return;
        this.#tellOnce("cannot read the Docker Engine's event stream", { error: String(error) });
      }
      this.#isConnected = false;
      engine.connectionLost();
      this.#options.suspect?.("disconnected");
      await pause(clock, backOffDelayMs(reconnectDelays, this.#failures), signal);
      this.#failures += 1;
    }
  }

  /** A connection to a stopping engine can stay unanswered forever, while the next engine serves new ones. */
  async #connect(signal: AbortSignal): Promise<NodeJS.ReadableStream> {
    const { clock, engine } = this.#options;
    for (;;) {
      const attempt = new AbortController();
      const stream = engine.events(
        this.#subject.filters,
        AbortSignal.any([signal, attempt.signal]),
      );
      if (await settlesWithin(clock, connectMsMax, stream, signal)) return await stream;
      attempt.abort();
      signal.throwIfAborted();
    }
  }

  /** Warns only once per outage, because an engine can be down for hours. */
  #tellOnce(message: string, fields: Readonly<Record<string, string>> = {}): void {
    const { log } = this.#options;
    if (this.#isAway) log.debug(message, fields);
    else log.warn(message, fields);
    this.#isAway = true;
  }

  async #read(stream: NodeJS.ReadableStream): Promise<void> {
    this.#isConnected = true;
    this.#isAway = false;
    this.#failures = 0;
    this.#hintAll();
    // A chunk can hold part of a line or several lines.
    for await (const line of createInterface({ input: stream })) {
      this.#revision += 1;
      const event = parseEvent(line, this.#subject);
      if (event === undefined) continue;
      if (event.isExit) this.#options.suspect?.("container-died");
      for (const listener of this.#anyListeners) listener(event.key);
      const watches = this.#watches.get(event.key);
      for (const watch of watches ?? []) watch.hint(event);
      if (watches === undefined && event.isStart) this.#startListener?.();
    }
  }
}

/** Buffers change notifications (hints) for one container until they are consumed. */
export class ContainerWatch {
  readonly #clock: Clock;
  readonly #closed: (last: { readonly wasStarted: boolean }) => void;
  #hasHint = false;
  /** Whether a start event has arrived since hints were last consumed. */
  #wasStarted = false;
  #wake: (() => void) | undefined;
  #cancelTimer: CancelTimer | undefined;

  constructor(clock: Clock, closed: (last: { readonly wasStarted: boolean }) => void) {
    this.#clock = clock;
    this.#closed = closed;
  }

  /** Signals that the container may have changed. */
  hint({ isStart = false }: { readonly isStart?: boolean } = {}): void {
    this.#hasHint = true;
    this.#wasStarted ||= isStart;
    this.#wake?.();
  }

  /** Discards pending hints. An inspection that starts now covers all of them. */
  forget(): void {
    this.#hasHint = false;
    this.#wasStarted = false;
  }

  /** Schedules a hint after a failed inspection, unless another hint arrives first. */
  hintLater(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.#clock.setTimer(this.#clock.now() + lookAgainDelayMs, () =>
      this.hint(),
    );
  }

  /** Resolves once there has been a hint since the last call. Rejects when the signal aborts. */
  next(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        if (!signal.aborted && !this.#hasHint) return;
        signal.removeEventListener("abort", settle);
        this.#cancelTimer?.();
        this.#wake = undefined;
        this.forget();
        if (signal.aborted) reject(signal.reason);
        else resolve();
      };
      this.#wake = settle;
      signal.addEventListener("abort", settle);
      settle();
    });
  }

  close(): void {
    this.#cancelTimer?.();
    this.#closed({ wasStarted: this.#wasStarted });
  }
}

/** The event fields that are used here. */
interface EngineEvent {
  readonly Type?: string;
  readonly Action?: string;
  readonly Actor?: { readonly ID?: string; readonly Attributes?: Readonly<Record<string, string>> };
}

interface ContainerEvent {
  readonly key: string;
  readonly isStart: boolean;
  readonly isExit: boolean;
}

/** Parses a line of the event stream. Returns undefined if it is not about a container of the subject. */
function parseEvent(line: string, { keyOf }: EventSubject): ContainerEvent | undefined {
  try {
    const event: EngineEvent = JSON.parse(line);
    const key = keyOf(event);
    return key === undefined
      ? undefined
      : { key, isStart: event.Action === "start", isExit: event.Action === "die" };
  } catch {
    // The stream ended mid-line. The inspection after reconnecting covers the lost event.
    return undefined;
  }
}
