// Reads past swarm events from the local manager's event history.
import { type ClusterEvent, eventKinds, fromHistory } from "../../../core/docker-api/events.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { SwarmClient } from "./swarm-client.ts";

/** Past events are sorted in memory together with those of the engines, so only the newest are returned. */
const pastEventsMax = 10_000;

export interface PastEvents {
  readonly events: readonly ClusterEvent[];
  /** The version up to which the history was read. */
  readonly version: number;
}

/** `select` returns the event as the client may see it, or undefined to omit it. */
export async function readPastEvents(
  swarm: SwarmClient,
  { since, until }: { readonly since: Millis; readonly until: Millis },
  select: (event: ClusterEvent) => ClusterEvent | undefined,
): Promise<PastEvents> {
  // Zero would mean no limit.
  const filter = { kinds: eventKinds, sinceMs: since, untilMs: Math.max(until, 1) };
  let events: readonly ClusterEvent[] = [];
  for (let afterVersion = 0; ;) {
    const page = await swarm.call("ListEvents", { ...filter, afterVersion });
    const selected = page.events.flatMap((event) => select(fromHistory(event)) ?? []);
    events = [...events, ...selected].slice(-pastEventsMax);
    if (!page.hasMore) return { events, version: page.version };
    afterVersion = page.version;
  }
}
