import { callEngine } from "../../lib/engine/engine-api.ts";

/**
 * Returns the time of each container's start event since `sinceMs`, by container ID. `StartedAt` would be too early, because
 * Docker 28 records it before it creates the container's process and connects its networks.
 */
export async function readStartTimes(
  socketPath: string,
  sinceMs: number,
): Promise<ReadonlyMap<string, number>> {
  const query = new URLSearchParams({
    since: (sinceMs / 1000).toFixed(3),
    until: (Date.now() / 1000).toFixed(3),
    filters: JSON.stringify({ type: ["container"], event: ["start"] }),
  });
  const text = await callEngine(socketPath, { method: "GET", path: `/events?${query}` });
  const events = text.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  return new Map(events.map(({ Actor, timeNano }) => [Actor.ID, Math.round(timeNano / 1e6)]));
}
