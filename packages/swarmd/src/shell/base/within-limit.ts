import type { Millis } from "../../core/lib/time.ts";

/** Waits for `answer`, and rejects if it times out. A late result is ignored. */
export async function withinLimit<T>(answer: Promise<T>, limitMs: Millis): Promise<T> {
  const limit = Promise.withResolvers<never>();
  const message = `no response within ${limitMs / 1000} s`;
  const timer = setTimeout(() => limit.reject(new Error(message)), limitMs);
  try {
    return await Promise.race([answer, limit.promise]);
  } finally {
    clearTimeout(timer);
  }
}
