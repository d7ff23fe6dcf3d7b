/**
 * A shared abort reason for calls that are aborted by the thousands. Without one, each `abort()` creates an error with
 * a stack trace, which takes a sixth of an agent's time while its tasks stop.
 */
export const abortReason: Error = new DOMException("This operation was aborted", "AbortError");
