// The stored form of an event: a JSON array on one line. A search can skip lines by substring, without parsing them.
// Later releases may append elements, but must not reorder them.
import type { SwarmEvent } from "@swarmkit/proto/types";

const numberFields = ["version", "position", "timeMs"] as const;
const textFields = [
  "kind",
  "action",
  "objectId",
  "name",
  "message",
  "serviceId",
  "serviceName",
  "nodeId",
  "nodeName",
] as const;
const fields = [...numberFields, ...textFields, "changes", "ownerId", "author"] as const;

/** Repeats the order of `fields`, because reading properties by a computed name is slow, and every task change comes here. */
export function toEventLine(event: SwarmEvent): string {
  return JSON.stringify([
    event.version,
    event.position,
    event.timeMs,
    event.kind,
    event.action,
    event.objectId,
    event.name,
    event.message,
    event.serviceId,
    event.serviceName,
    event.nodeId,
    event.nodeName,
    event.changes,
    event.ownerId,
    event.author,
  ]);
}

/** Throws if the line is malformed. */
export function parseEventLine(line: string): SwarmEvent {
  const values: readonly unknown[] = JSON.parse(line);
  const event: Record<string, unknown> = {};
  for (const [position, field] of fields.entries()) event[field] = values[position];
  // Earlier releases did not store the owner or the author.
  const { author = "", changes, ownerId = "" } = event;
  const isValid =
    numberFields.every((field) => Number.isFinite(event[field])) &&
    textFields.every((field) => typeof event[field] === "string") &&
    typeof ownerId === "string" &&
    typeof author === "string" &&
    changes instanceof Object &&
    Object.values(changes).every((value) => typeof value === "string");
  if (!isValid) throw new Error("a stored event is malformed");
  return { ...event, ownerId, author } as unknown as SwarmEvent;
}
