// Classifies the errors that can interrupt a stream.

import { CliError } from "../base/errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { toPrintable } from "../format/printable.ts";

/**
 * Whether the error is transient: the leader changed, the reader fell behind, or the manager is temporarily
 * unreachable. A rejected request would fail again.
 */
export function isTransient(error: unknown): boolean {
  if (error instanceof CliError) return error.kind === "unavailable" || error.kind === "timeout";
  const transient = ["ABORTED", "UNAVAILABLE", "RESOURCE_EXHAUSTED"];
  return error instanceof RpcError && transient.includes(error.status);
}

/** Describes the error without its remedy. */
export function describeTrouble(error: unknown): string {
  if (error instanceof CliError) return `${error.parts.what}: ${error.parts.why}`;
  return toPrintable(error instanceof Error ? error.message : String(error)).replace(/\.$/, "");
}
