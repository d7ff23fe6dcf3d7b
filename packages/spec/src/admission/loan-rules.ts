// The rule about paths below a directory that has been lent to a stack.

import { listHostPaths } from "../loans/host-uses.ts";
import { listLoans } from "../loans/loans.ts";
import { adviseOuter, listInnerPaths } from "../loans/nesting.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";

/** A service that has such a path already can still be changed, for example to stop it. */
export function findPathsBelowLoans(
  { after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  if (listHostPaths(after.task).length === 0) return undefined;
  return listLoans(state).flatMap((loan) =>
    listInnerPaths(state, after, loan)
      .filter((path) => !(before && listInnerPaths(state, before.spec, loan).includes(path)))
      .map((path) => ({
        reason: `service ${name} uses ${path}, which is below a directory that has been lent to stack ${loan.stack}, so its node would reject the tasks`,
        remedy: adviseOuter(loan),
      })),
  );
}
