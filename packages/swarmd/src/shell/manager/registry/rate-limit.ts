// Status 429 from a registry or its token server.
import type { HttpAnswer } from "../../base/net/http-request.ts";
import { RefusalError } from "../../base/refusal-error.ts";

export class RateLimitError extends RefusalError {
  readonly retryAfterMs: number;

  constructor(message: string, retryAfterMs: number) {
    super("unavailable", message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** Returns undefined for another status, and 0 unless Retry-After has a delay or a date (RFC 9110, 10.2.3). */
export function readRetryAfterMs({ headers, status }: HttpAnswer): number | undefined {
  if (status !== 429) return undefined;
  const text = headers["retry-after"]?.trim() ?? "";
  if (/^\d+$/.test(text)) return Number(text) * 1000;
  // The server's own date makes the delay independent of this host's clock.
  return Math.max(0, Date.parse(text) - (Date.parse(headers.date ?? "") || Date.now())) || 0;
}
