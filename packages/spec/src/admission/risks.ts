// A risk is a finding about data that the user must accept by its name.

import { formatShellLine } from "../parse/index.ts";

/** `drop` takes data away from a replica, `share` adds a writer, and `replace` overwrites data. */
export type RiskKind = "drop" | "share" | "replace";

/** `place` is a path in the container or, where that is not known, the data's name. */
export function nameRisk(kind: RiskKind, service: string, place: string): string {
  return `${kind}:${service}:${place}`;
}

export function adviseAcceptance(names: readonly string[]): string {
  return `to go ahead anyway, add ${formatShellLine(names.flatMap((it) => ["--accept-risk", it]))}`;
}
