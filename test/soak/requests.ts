// Decides which failed requests are violations.

export const floatingIp = "192.0.2.100";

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
  readonly reason: string;
  readonly kinds: readonly RequestKind[];
  /** Limits the outage to the requests that the client sends to this address. */
  readonly address?: string | undefined;
  readonly startMs: number;
  readonly endMs: number;
}

export function findExcuse(request: RequestResult, outages: readonly Outage[]): Outage | undefined {
  const { hostname } = new URL(request.url);
  return outages.find(
    ({ kinds, address = hostname, startMs, endMs }) =>
      address === hostname &&
      kinds.includes(request.kind) &&
      request.endMs >= startMs &&
      request.startMs <= endMs,
  );
}
