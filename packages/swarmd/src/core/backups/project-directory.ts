// A directory that holds a project is more than the service's data: a restore would set back its code and settings too.

import { adviseAcceptance, nameRisk } from "@swarmkit/spec/admission";
import { toContainerPath } from "@swarmkit/spec/backups";
import { protectsData } from "@swarmkit/spec/data-model";
import { nameSome } from "@swarmkit/spec/parse";
import type { Fill, RestoreRequest } from "./restores/restore-types.ts";

/** Any of these entries shows that a directory holds a project. */
export const projectEntries: readonly string[] = [
  ".git",
  ".env",
  "compose.yaml",
  "compose.yml",
  "docker-compose.yaml",
  "docker-compose.yml",
];

export interface Project extends Pick<Fill, "name" | "source"> {
  /** Those of the `projectEntries` that it has now. */
  readonly entries: readonly string[];
}

export interface Review {
  readonly notes: readonly string[];
  /** The risks that need the user's consent, and the error if there are any. */
  readonly openRisks: readonly string[];
  readonly error: string;
}

export function reviewProjects(
  { view, service, restore }: RestoreRequest,
  projects: readonly Project[],
): Review {
  const { annotations, task } = service.spec;
  const risks = projects.map(({ entries, name, source }) => {
    const { target = "" } = task.container?.mounts.find((it) => it.source === source) ?? {};
    return {
      risk: nameRisk("replace", annotations.name, toContainerPath(target)),
      reason: `the restore sets back all of the project's directory ${name}, including ${nameSome(entries)}`,
    };
  });
  // Before a recovery begins, the user has consented to the replacement of every directory that has files.
  const needsConsent = protectsData(view, service.spec) && !restore.isRecovery;
  return reviewSetbacks(risks, (risk) => !needsConsent || restore.acceptedRisks.includes(risk));
}

/** Reviews a restore that sets back more than the service's own files. */
export function reviewSetbacks(
  risks: readonly { readonly risk: string; readonly reason: string }[],
  isAccepted: (risk: string) => boolean,
): Review {
  const open = risks.filter(({ risk }) => !isAccepted(risk));
  const openRisks = [...new Set(open.map(({ risk }) => risk))];
  const reasons = [...new Set(open.map(({ reason }) => reason))];
  const remedy = "to get only some files back, restore into a copy with --as NAME";
  return {
    notes: risks.map(({ reason }) => reason),
    openRisks,
    error: [...reasons, remedy, adviseAcceptance(openRisks)].join("; "),
  };
}
