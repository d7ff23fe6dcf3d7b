// Decides which failed requests are violations, and whether the database has kept every confirmed order.

/** `health` needs only a web task, `order` also needs PostgreSQL, and `status` needs Redis as well. */
export const requestKinds = ["health", "order", "status"] as const;
export type RequestKind = (typeof requestKinds)[number];

export interface RequestResult {
  readonly kind: RequestKind;
  readonly url: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly error?: string;
  /** The ID of the row that an `order` request committed. */
  readonly order?: number;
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

/** An ID that was confirmed twice counts as lost: the database has returned to an earlier state and reused it. */
export function findLostOrders(
  confirmed: readonly number[],
  stored: readonly number[],
): readonly number[] {
  const unclaimed = new Set(stored);
  return confirmed.filter((id) => !unclaimed.delete(id));
}
