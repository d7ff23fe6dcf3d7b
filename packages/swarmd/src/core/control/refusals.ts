import type { Service } from "@swarmkit/proto/types";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { WriteResult } from "../store/types.ts";

/** SwarmKit's error for a request that lacks its ID, version or spec. */
export const invalidArgument: Refusal = refuse("invalid-argument", "invalid argument");

export function notFound(kind: string, id: string): Refusal {
  return refuse("not-found", `${kind} ${id} not found`);
}

/**
 * Converts a write result to an outcome. A stale version gets the code UNKNOWN, as in SwarmKit, whose clients match on
 * the message text.
 */
export function toOutcome<T>(result: WriteResult, value: () => T): Outcome<T> {
  return result.ok ? succeed(value()) : refuse("unknown", result.message);
}

export function refuseMissing(kind: string, names: readonly string[]): Refusal | undefined {
  if (names.length === 0) return undefined;
  const plural = names.length === 1 ? "" : "s";
  return refuse("invalid-argument", `${kind}${plural} not found: ${names.join(", ")}`);
}

export function refuseFor({ spec }: Service, problem: string): Refusal {
  return refuse("failed-precondition", `service ${spec.annotations.name} ${problem}`);
}
