// Decides which failed requests are violations.

/** `health` needs only a web task, `order` also needs PostgreSQL, and `status` needs Redis as well. `file` needs the shared volume. */
export const requestKinds = ["health", "order", "status", "file"] as const;
export type RequestKind = (typeof requestKinds)[number];
export type WriteKind = "order" | "file";

export interface RequestResult {
  readonly kind: RequestKind;
  readonly url: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly error?: string;
  /** The ID of the row that an `order` request committed. */
  readonly order?: number;
  /** The name of the file that a `file` request wrote. */
  readonly file?: number;
}

/** A period in which some kinds of requests may fail. */
export interface Outage {
  readonly kinds: readonly RequestKind[];
  readonly startMs: number;
  readonly endMs: number;
}

export function isExcused(request: RequestResult, outages: readonly Outage[]): boolean {
  return outages.some(
    ({ kinds, startMs, endMs }) =>
      kinds.includes(request.kind) && request.endMs >= startMs && request.startMs <= endMs,
  );
}
