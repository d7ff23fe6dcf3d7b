// Follows the event streams of all nodes' engines while at least one client is subscribed.

import type { Node } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import type { ClusterEvent } from "../../../core/docker-api/events.ts";
import { fromTimestamp, type Millis } from "../../../core/lib/time.ts";
import { hasEngine, hostOf } from "../../../core/model/engine-support.ts";
import { localPrincipal } from "../../../core/model/principal.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";
import type { EventSpan } from "../swarm/event-feed.ts";
import { SwarmClient } from "../swarm/swarm-client.ts";
import { type Engines, parseLines } from "./engines.ts";

/** Polling interval for new nodes. */
const lookAgainMs: Millis = 5000;
/** The smallest timestamp increment that keeps an event from being delivered again. */
const afterEventMs: Millis = 0.001;
/** Maximum length of an event line, which includes the container's labels. */
const lineCharactersMax = 1024 * 1024;

export interface EngineEventsOptions {
  readonly manager: () => ManagerApi | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  readonly publish: (event: ClusterEvent) => void;
}

/** The subscription to one node's engine. */
interface FollowedEngine {
  readonly node: Node;
  isHeard: boolean;
  /** Events up to this time have been published or are not needed. */
  heardUntil: Millis;
}

export class EngineEvents {
  readonly #options: EngineEventsOptions;
  #listenerCount = 0;
  #left = new AbortController();

  constructor(options: EngineEventsOptions) {
    this.#options = options;
  }

  /** Adds a subscriber, and returns the function that removes it. */
  listen(): () => void {
    if (this.#listenerCount === 0) {
      this.#left = new AbortController();
      void this.#follow(this.#left.signal);
    }
    this.#listenerCount += 1;
    return () => {
      this.#listenerCount -= 1;
      if (this.#listenerCount === 0) this.#left.abort();
    };
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const engines = new Map<string, FollowedEngine>();
    // Include the events that occur before the connection to an engine is established.
    let wantedFrom = Date.now();
    while (!signal.aborted) {
      const askedAt = Date.now();
      const manager = this.#options.manager();
      if (manager !== undefined) {
        const swarm = new SwarmClient(manager, { principal: localPrincipal, signal });
        const nodes = await swarm.call("ListNodes").then(
          (list) => list.nodes,
          () => [],
        );
        for (const node of nodes.filter(hasEngine)) {
          const known = engines.get(node.id);
          if (known?.isHeard) continue;
          const heardUntil = known?.heardUntil ?? wantedFrom;
          const engine = { node, isHeard: true, heardUntil };
          engines.set(node.id, engine);
          void this.#hear(swarm, engine, signal);
        }
        if (nodes.length > 0) wantedFrom = askedAt;
      }
      await pause(this.#options.clock, lookAgainMs, signal);
    }
  }

  /** Returns when the node or its engine disconnects; `#follow` then reconnects. */
  async #hear(swarm: SwarmClient, engine: FollowedEngine, signal: AbortSignal): Promise<void> {
    const { node } = engine;
    try {
      const path = `/events?since=${toSeconds(engine.heardUntil)}`;
      const { body } = await swarm.exchange(node.id, { method: "GET", path, headers: {} }, signal);
      for await (const line of splitLines(body)) {
        const event = toClusterEvent(JSON.parse(line) as EngineEvent, node);
        engine.heardUntil = fromTimestamp(event.time) + afterEventMs;
        if (isVisible(event)) this.#options.publish(event);
      }
    } catch (error) {
      this.#options.log.debug("engine event stream closed", {
        nodeId: node.id,
        reason: messageOf(error),
      });
    } finally {
      engine.isHeard = false;
    }
  }
}

/** Returns the events that the engines have retained for a past time range. */
export async function findPastEvents(
  engines: Engines,
  { since, until }: EventSpan,
): Promise<readonly ClusterEvent[]> {
  const path = `/events?since=${toSeconds(since)}&until=${toSeconds(until)}`;
  const { answers } = await engines.tryAll(path, parseLines<EngineEvent>);
  return answers
    .flatMap(({ node, value }) => value.map((event) => toClusterEvent(event, node)))
    .filter(isVisible);
}

function isVisible({ attributes }: ClusterEvent): boolean {
  return !(otherMarkers.volumeKeeper in attributes) || "com.docker.swarm.service.id" in attributes;
}

/** Formats a timestamp for the Engine API, which treats zero as unset. */
function toSeconds(moment: Millis): string {
  return Math.max(0.000001, moment / 1000).toFixed(6);
}

interface EngineEvent {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: {
    readonly ID: string;
    readonly Attributes?: Readonly<Record<string, string>> | null;
  };
  readonly time: number;
  /** Approximate: the value exceeds the precision of a JavaScript number. */
  readonly timeNano: number;
}

function toClusterEvent(
  { Type, Action, Actor, time, timeNano }: EngineEvent,
  node: Node,
): ClusterEvent {
  const place = { "node.name": hostOf(node), "node.id": node.id, "node.addr": node.status.addr };
  const nanos = Math.min(999_999_999, Math.max(0, Math.round(timeNano - time * 1e9)));
  return {
    type: Type,
    action: Action,
    id: Actor.ID,
    attributes: { ...Actor.Attributes, ...place },
    scope: "local",
    time: { seconds: time, nanos },
  };
}

async function* splitLines(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<string, void, undefined> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of chunks) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > lineCharactersMax) throw new Error("an event line exceeds the size limit");
    yield* lines.filter((line) => line.trim() !== "");
  }
}
