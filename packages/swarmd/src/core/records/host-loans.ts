// Admits a new loan of a host's path or device. Clients write it like any other claim.
import type { Resource } from "@swarmkit/proto/types";
import { isHostUseKind, listLoans, loansMax } from "@swarmkit/spec/loans";
import { claimRecords } from "@swarmkit/spec/records";
import { type Refusal, refuse } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import { checkFirstUse } from "./manager-support.ts";

/** Returns undefined for any other record. */
export function checkNewLoan(view: ReadView, resource: Resource): Refusal | undefined {
  if (resource.kind !== claimRecords.kind || !isHostUseKind(claimRecords.read(resource).kind))
    return undefined;
  if (listLoans(view).length < loansMax) return checkFirstUse(view, "loans");
  return refuse(
    "failed-precondition",
    `the swarm already has ${loansMax} lent mounts and devices; release some that 'swarmctl stack resources' lists`,
  );
}
