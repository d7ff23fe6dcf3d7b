// A risk is a finding about data that the user must accept by its name.

import type { ChangeIntent, Finding } from "@swarmkit/proto/types";
import { formatShellLine } from "../parse/index.ts";
import type { Remedy } from "../text/action.ts";

/** `drop` takes data away from a replica, `share` adds a writer, `split` adds replicas without the data, `replace` overwrites it, and `downgrade` gives it to an earlier image. `revert` and `clear` are about secrets, variables and database passwords. */
export type RiskKind = "drop" | "share" | "split" | "replace" | "downgrade" | "revert" | "clear";

/** A difference between a replica's data before and after a change. */
export interface DataChange extends Remedy {
  /** Undefined for what was already so, which needs no consent again. */
  readonly kind: RiskKind | undefined;
  readonly code:
    | "dropped-directory"
    | "dropped-volume"
    | "empty-start"
    | "second-writer"
    | "shared-directory";
  readonly place: string;
  /** An earlier release has named the risk of a removed service by its data, so that name accepts it too. */
  readonly formerPlace?: string;
  readonly reason: string;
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

/** Returns a risk's remedy. A client that knows nothing of risks cannot tell its user how to accept one. */
export function adviseConsent(
  { remedy, risk }: Pick<Finding, "remedy" | "risk">,
  intent: ChangeIntent | undefined,
): string {
  if (risk === undefined || intent?.explainsRisks) return remedy;
  const command = formatShellLine(["swarmctl", "--accept-risk", risk]);
  const consent = `to go ahead anyway, make this change with a current ${command}`;
  return [remedy, consent].filter(Boolean).join("; ");
}
