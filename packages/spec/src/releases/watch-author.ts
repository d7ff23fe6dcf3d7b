// The author of a watched change. SwarmKit's message cannot change, so it travels as a field that other clients skip.
import { getCodec } from "@swarmkit/proto";
import type { WatchMessageEvent } from "@swarmkit/proto/types";

export function withAuthor(event: WatchMessageEvent, author: string): WatchMessageEvent {
  if (author === "") return event;
  return { ...event, $unknown: [getCodec("WatchAuthor").encode({ author })] };
}

/** Empty for the swarm's own changes, and for events from Docker or an earlier release. */
export function readAuthor({ $unknown = [] }: WatchMessageEvent): string {
  return $unknown.map((field) => getCodec("WatchAuthor").decode(field).author).join("");
}
