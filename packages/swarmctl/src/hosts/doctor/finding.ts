import type { Action } from "@swarmkit/spec/text";

/** The subjects of findings, in the order in which to fix them: later ones often depend on earlier ones. */
export const subjects = [
  /** Relevant only when installing swarmd, not when it is already running. */
  "installation",
  "engine",
  "swarmd",
  "disk",
  "clock",
  "certificate",
  "ports",
  "kernel",
  "volumes",
  "node",
  "managers",
  "networks",
  "backups",
  "services",
] as const;

export type Subject = (typeof subjects)[number];

export interface Finding {
  readonly subject: Subject;
  /** `blocks`: the host cannot work as a node. `limits`: it works with reduced functionality, now or soon. */
  readonly weight: "blocks" | "limits" | "note";
  /** Set for a problem of the swarm. */
  readonly code?: string;
  readonly what: string;
  readonly why: string;
  /** A shell command for the host if one can fix the problem, otherwise instructions. */
  readonly remedy: string;
  readonly action?: Action;
}

/** Sorts by subject, keeping the order within each subject. */
export function sortFindings(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted(
    (left, right) => subjects.indexOf(left.subject) - subjects.indexOf(right.subject),
  );
}
