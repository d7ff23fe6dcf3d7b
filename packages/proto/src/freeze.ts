/** Deep-freezes a message. Byte arrays cannot be frozen, but must not be modified either. */
export function freezeMessage<T>(value: T): T {
  if (typeof value === "object" && value !== null && !(value instanceof Uint8Array)) {
    for (const part of Object.values(Object.freeze(value))) freezeMessage(part);
  }
  return value;
}

/** Returns a mutable deep copy of a message. */
export function toMutable<T>(value: T): T {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(toMutable) as T;
  const copy = Object.create(Object.getPrototypeOf(value));
  for (const key in value) copy[key] = toMutable(value[key]);
  return copy;
}
