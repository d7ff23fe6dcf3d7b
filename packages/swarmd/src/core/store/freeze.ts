/**
 * Recursively freezes a value and returns it. A frozen object is assumed to be deeply frozen, so freezing an object
 * that shares most of its parts with a stored one is cheap. Byte arrays cannot be frozen in JavaScript, but must not be
 * modified either.
 */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array || Object.isFrozen(value)) return value;
  Object.freeze(value);
  if (Array.isArray(value)) value.forEach(deepFreeze);
  // Avoid Object.values(), which would allocate an array for every object of every write.
  else for (const key in value) deepFreeze(value[key]);
  return value;
}

/** Freezes the new state of a frozen object. Asking V8 whether a part is frozen costs far more than comparing it. */
export function freezeUpdate<T extends object>(object: T, old: T): T {
  for (const key in object) if (object[key] !== old[key]) deepFreeze(object[key]);
  return Object.freeze(object);
}
