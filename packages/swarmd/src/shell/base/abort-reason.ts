/**
 * Why a call is aborted, for calls of which thousands end at once. Without a reason each `abort()` makes this error anew,
 * with a stack: a sixth of an agent's work while its tasks stop.
 */
export const abortReason: Error = new DOMException("This operation was aborted", "AbortError");
