/**
 * Deep equality for plain values. A missing field equals an undefined one, because a decoded message has all its fields
 * while a hand-written one may omit some.
 */
export function isEqual(left: unknown, right: unknown): boolean {
  if (Object.is(left, right)) return true;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null) {
    return false;
  }
  if (left instanceof Uint8Array || right instanceof Uint8Array) {
    return left instanceof Uint8Array && right instanceof Uint8Array && isEqualBytes(left, right);
  }
  if (Array.isArray(left) || Array.isArray(right)) {
    return Array.isArray(left) && Array.isArray(right) && isEqualList(left, right);
  }
  return isEqualRecord(left as Record<string, unknown>, right as Record<string, unknown>);
}

/** A closure in `isEqual` itself would make V8 allocate its context in every call. */
function isEqualList(left: readonly unknown[], right: readonly unknown[]): boolean {
  return left.length === right.length && left.every((item, at) => isEqual(item, right[at]));
}

function isEqualBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, position) => byte === right[position]);
}

function isEqualRecord(left: Record<string, unknown>, right: Record<string, unknown>): boolean {
  // In a for-in loop, V8 reads the enumerated object's properties without a lookup.
  for (const key in left) {
    if (!isEqual(left[key], right[key])) return false;
  }
  for (const key in right) {
    if (right[key] !== undefined && left[key] === undefined) return false;
  }
  return true;
}
