/** Thrown when an invariant is violated. The process exits, because its state can no longer be trusted. */
class AssertionError extends Error {
  override readonly name = "AssertionError";
}

/** Throws a fatal error if `condition` is false. Use it for invariants, never to validate external input. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}
