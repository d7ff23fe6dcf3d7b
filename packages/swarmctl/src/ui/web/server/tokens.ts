import { randomBytes } from "node:crypto";

/** Returns an unguessable value for a cookie. */
export function newToken(): string {
  return randomBytes(32).toString("base64url");
}

/** Adds an entry to a map, and evicts the oldest entry if the map is full. */
export function setBounded<Value>(
  map: Map<string, Value>,
  token: string,
  value: Value,
  sizeMax: number,
): void {
  const [oldest] = map.keys();
  if (oldest !== undefined && map.size >= sizeMax) map.delete(oldest);
  map.set(token, value);
}
