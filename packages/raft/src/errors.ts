// Invariant violations. Expected rejections are returned as values (see proposal.ts). These errors indicate a bug in
// the package or its host, where continuing could lose data, so the host must let them crash the process.

/** Thrown when a safety invariant is violated. Never caught inside this package. */
export class InvariantError extends Error {
  override readonly name: string = "InvariantError";
}

/** Thrown when the log is missing entries that this member previously acknowledged. */
export class LostEntriesError extends InvariantError {
  override readonly name: string = "LostEntriesError";
}

/** Throws an InvariantError if `condition` is false. `message` describes the violation. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/** Asserts that a term or index is a non-negative safe integer. Above 2^53, distinct values can compare equal. */
export function assertCounter(value: number, name: string): void {
  assert(
    Number.isSafeInteger(value) && value >= 0,
    `${name} is not a non-negative safe integer: ${value}`,
  );
}
