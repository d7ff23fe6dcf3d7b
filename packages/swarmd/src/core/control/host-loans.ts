// Admits a new loan of a host's path or device. Clients write it like any other claim.
import type { Resource } from "@swarmkit/proto/types";
import { findObstacle, formatLoan, listLoans, loansMax, readLoan } from "@swarmkit/spec/loans";
import { claimRecords } from "@swarmkit/spec/records";
import { type Refusal, refuse } from "../lib/outcome.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import type { ReadView } from "../store/types.ts";

/** Returns undefined for any other record. */
export function checkNewLoan(view: ReadView, resource: Resource): Refusal | undefined {
  const loan = resource.kind === claimRecords.kind && readLoan(claimRecords.read(resource));
  if (!loan) return undefined;
  if (listLoans(view).length >= loansMax)
    return refuse(
      "failed-precondition",
      `the swarm already has ${loansMax} lent mounts and devices; release some that 'swarmctl stack resources' lists`,
    );
  const obstacle = findObstacle(view, loan);
  if (obstacle === undefined) return checkFirstUse(view, "loans");
  const { remedy, why } = obstacle;
  return refuse("failed-precondition", `cannot lend ${formatLoan(loan)}: ${why}; ${remedy}`);
}
