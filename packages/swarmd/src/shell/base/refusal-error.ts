import type { ApiCode, Outcome } from "../../core/lib/outcome.ts";

/**
 * A refusal as an exception, for places that cannot return an outcome, such as streams. The client receives its code
 * and message.
 */
export class RefusalError extends Error {
  override readonly name: string = "RefusalError";
  readonly code: ApiCode;

  constructor(code: ApiCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Returns the value of an outcome, or throws its refusal as a `RefusalError`. */
export function unwrap<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new RefusalError(outcome.code, outcome.message);
  return outcome.value;
}
