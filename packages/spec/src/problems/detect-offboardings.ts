// Removals that were interrupted, or that wait for an administrator.

import { formatOffboardCommand, offboardingRecords } from "../access/offboarding.ts";
import { currentKey, repositoryRecords } from "../backups/records.ts";
import { findRecord, listRecords } from "../swarm-state.ts";
import { type Verdicts, warning } from "./problem.ts";
import type { SwarmFacts } from "./swarm-facts.ts";

export function detectOffboardings({ state }: SwarmFacts): Verdicts<"offboarding-unfinished"> {
  const unfinished = [...listRecords(state, offboardingRecords).values()].filter(
    ({ isFinished }) => !isFinished,
  );
  const isDisabled = findRecord(state, repositoryRecords, currentKey) === undefined;
  return unfinished.map(({ hadBackups, name }) =>
    warning("offboarding-unfinished", "user", name, `The removal of ${name} is unfinished`, {
      why: `${hadBackups && isDisabled ? "backups are disabled, and " : ""}the swarm may still use keys that this person could have copied`,
      remedy: `run '${formatOffboardCommand(name)}', which shows the remaining steps`,
    }),
  );
}
