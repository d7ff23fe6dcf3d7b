// Asks an administrator whether to lend the bind mounts and devices that a deployment adds to a stack with deployers.
// Nothing but an answer lends them: the files may be a deployer's.

import { judgeFirstUse } from "@swarmkit/spec/features";
import {
  findObstacle,
  formatLendCommand,
  formatLoan,
  type Loan,
  listHostUses,
} from "@swarmkit/spec/loans";
import { ignoring } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Prepared } from "../check/plan-and-check.ts";
import { withHome } from "../home/home-records.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import { ofStack } from "../present.ts";
import {
  describeLoan,
  describeRootAccess,
  listLacking,
  recordLoan,
  toLoanState,
} from "./host-loans.ts";
import { loadLoanRecords } from "./lent-paths.ts";

/** Without a terminal, and with --yes, only names the command that lends them. */
export async function offerLoans(
  context: CommandContext,
  { input, plan }: Prepared,
  canAsk: boolean,
): Promise<void> {
  const { stack } = plan;
  const planned = plan.services.map(toPlannedSpec);
  if (planned.every(({ task }) => listHostUses(task).length === 0)) return;
  if (judgeFirstUse(input.present.nodes, "loans").length > 0) return;
  if (!(await hasDeployers(context, stack))) return;
  const records = await loadLoanRecords(context);
  const deployed = ofStack(input.present.services, stack).map(({ spec }) => spec);
  // What the stack already lacks has been declined, or taken back.
  const old = listLacking(toLoanState(input.present, records), stack, deployed);
  const state = toLoanState(input.present, withHome(records, stack, input.home));
  const added = listLacking(state, stack, planned).filter(
    (loan) => !old.map(formatLoan).includes(formatLoan(loan)),
  );
  const note = (text: string): void => context.report({ kind: "note", text: text });
  const offered: Loan[] = [];
  for (const loan of added) {
    const obstacle = findObstacle(state, loan, added, planned);
    const root = describeRootAccess(state, loan);
    const lack = `deployers cannot change the services that use ${loan.source}`;
    if (obstacle) note(`${lack}, and it cannot be lent: ${obstacle.why}; ${obstacle.remedy}`);
    else if (root === undefined) offered.push(loan);
    else
      note(`${lack}. Lending ${root}; to accept that, run '${formatLendCommand(stack, [loan])}'`);
  }
  if (offered.length === 0) return;
  const list = offered.map(describeLoan).join(", ");
  const question = `Lend ${list} to the deployers of ${stack}, so that they can release it?`;
  if (!canAsk || !(await context.confirm?.(question)))
    return note(
      `deployers cannot change the services that use ${list}; to let them, run '${formatLendCommand(stack, offered)}'`,
    );
  for (const loan of offered) await recordLoan(context, loan);
}

/** False for a caller that is no administrator. */
async function hasDeployers({ client }: CommandContext, stack: string): Promise<boolean> {
  const lists = await Promise.all([
    client.call("ListUsers", {}),
    client.call("ListLoginRules", {}),
  ]).catch(ignoring("PERMISSION_DENIED", "UNIMPLEMENTED"));
  const holders = lists ? [...lists[0].users, ...lists[1].rules] : [];
  return holders.some(({ grant }) => grant?.role === "deployer" && grant.stacks.includes(stack));
}
