import type { Finding } from "@swarmkit/proto/types";
import { formatFinding } from "@swarmkit/spec/text";

/** Stable API error codes. The shell maps each one to a gRPC status. */
export type ApiCode =
  | "invalid-argument"
  | "not-found"
  | "already-exists"
  | "failed-precondition"
  | "permission-denied"
  | "unimplemented"
  | "unknown"
  | "resource-exhausted"
  | "internal"
  | "unavailable"
  /** The request was not processed because this manager is not the leader. It can be retried on the leader. */
  | "not-leader"
  | "aborted"
  | "data-loss";

/** An API error. Clients match on some messages, so SwarmKit's wording is used where it has an equivalent. */
export interface Refusal {
  readonly ok: false;
  readonly code: ApiCode;
  readonly message: string;
  /** The code, reason and remedy behind the message, for clients that would otherwise have to parse it. */
  readonly finding?: Finding;
}

/** The result of a request. Expected errors are returned as values rather than thrown. */
export type Outcome<T> = { readonly ok: true; readonly value: T } | Refusal;

export function succeed<T>(value: T): Outcome<T> {
  return { ok: true, value };
}

export function refuse(code: ApiCode, message: string): Refusal {
  return { ok: false, code, message };
}

export function refuseWith(code: ApiCode, finding: Finding): Refusal {
  return { ...refuse(code, formatFinding(finding)), finding };
}
