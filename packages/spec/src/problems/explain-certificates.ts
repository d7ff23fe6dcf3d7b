import type { CertificateStatus, Timestamp } from "@swarmkit/proto/types";
import { isWildcardHost } from "../policies/routes-type.ts";
import { formatRelative } from "../text/time.ts";

/** Explains each certificate that needs the user's attention. */
export function describeProblems(
  certificates: readonly CertificateStatus[],
  nowMs: number,
): readonly string[] {
  return certificates.flatMap(
    ({ inUse, name, nextAttempt, notAfter, problem, state, uploaded }) => {
      // A wildcard without a DNS provider has no next attempt.
      const isWanted = nextAttempt !== undefined || isWildcardHost(name);
      if (problem !== "" && isWanted) return `${name}: ${problem}`;
      if (!inUse || !uploaded || state === "VALID") return [];
      const verb = state === "EXPIRED" ? "expired" : "expires";
      const remedy = `replace it with swarmctl certificate add ${name}`;
      return `${name}: the uploaded certificate ${verb} ${formatMoment(notAfter, nowMs)}: ${remedy}`;
    },
  );
}

export function formatMoment(moment: Timestamp | undefined, nowMs: number): string {
  return formatRelative((moment?.seconds ?? 0) * 1000, nowMs);
}
