// Removals that were interrupted, or that wait for an administrator.

import {
  exposesBackups,
  formatOffboardCommand,
  offboardingRecords,
} from "../../access/offboarding.ts";
import { currentKey, repositoryRecords } from "../../backups/records.ts";
import { findRecord, listRecords } from "../../swarm-state.ts";
import { type Verdicts, warning } from "../problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

export function detectOffboardings({ state }: SwarmFacts): Verdicts<"offboarding-unfinished"> {
  const unfinished = [...listRecords(state, offboardingRecords).values()].filter(
    ({ isFinished }) => !isFinished,
  );
  const isDisabled = findRecord(state, repositoryRecords, currentKey) === undefined;
  return unfinished.map((record) => {
    const { hadBackups, name } = record;
    const readable = exposesBackups(record)
      ? "this person may be able to read the backups, and "
      : "";
    const disabled = hadBackups ? "backups are disabled, and " : "";
    return warning("offboarding-unfinished", "user", name, `The removal of ${name} is unfinished`, {
      why: `${isDisabled ? disabled : readable}the swarm may still use keys that this person could have copied`,
      remedy: `run '${formatOffboardCommand(name)}', which shows the remaining steps`,
    });
  });
}
