// A risk is a finding about data that the user must accept by its name.

import { formatShellLine } from "../parse/index.ts";

/** `drop` takes data away from a replica, `share` adds a writer, `split` adds replicas without the data, and `replace` overwrites it. */
export type RiskKind = "drop" | "share" | "split" | "replace";

/** A difference between a replica's data before and after a change. */
export interface DataChange {
  /** Undefined for what was already so, which needs no consent again. */
  readonly kind: RiskKind | undefined;
  readonly code:
    | "dropped-directory"
    | "dropped-volume"
    | "empty-start"
    | "second-writer"
    | "shared-directory";
  readonly place: string;
  readonly reason: string;
  readonly remedy: string;
  /** Nothing could bring the data back, so even a service without protection needs consent. */
  readonly destroys?: boolean | undefined;
  /** Too often intended to be worth a warning for a service without protection. */
  readonly isOnlyRisk?: boolean | undefined;
}

/** `place` is a path in the container or, where that is not known, the data's name. */
export function nameRisk(kind: RiskKind, service: string, place: string): string {
  return `${kind}:${service}:${place}`;
}

export function adviseAcceptance(names: readonly string[]): string {
  return `to go ahead anyway, add ${formatShellLine(names.flatMap((it) => ["--accept-risk", it]))}`;
}

export function adviseOtherClient(name: string): string {
  return `to go ahead anyway, make this change with ${formatShellLine(["swarmctl", "--accept-risk", name])}`;
}
