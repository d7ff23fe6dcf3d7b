// The part of `stack lend` that is about a host's paths and devices.

import { toHostName } from "@swarmkit/spec/directories";
import { judgeFirstUse } from "@swarmkit/spec/features";
import {
  findObstacle,
  formatLendCommand,
  formatLoan,
  type Loan,
  listHostUses,
  namesOneHost,
  parseLoan,
  proposeLoan,
} from "@swarmkit/spec/loans";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError, usageError } from "../../base/errors.ts";
import { toPrintable } from "../../format/printable.ts";
import { throwFirstError } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findNode } from "../../operations/find-object.ts";
import { printFindings } from "../../operations/print-findings.ts";
import {
  addToHome,
  describeRootAccess,
  listLacking,
  recordLoan,
  toLoan,
  toLoanState,
} from "../../stack/loans/host-loans.ts";
import { loadLoanRecords } from "../../stack/loans/lent-paths.ts";
import { nameOf, ofStack, type Present } from "../../stack/present.ts";

interface Wanted {
  readonly stack: string;
  readonly ids: readonly string[];
  /** Whether to add what the stack's services use. */
  readonly includesUsed: boolean;
}

/** Lends nothing unless it can lend everything. */
export async function lendHost(
  context: CommandContext,
  present: Present,
  { ids, includesUsed, stack }: Wanted,
): Promise<void> {
  throwFirstError(judgeFirstUse(present.nodes, "loans"));
  const state = toLoanState(present, await loadLoanRecords(context));
  const named = await Promise.all(ids.map((id) => resolveLoan(context, state, stack, id)));
  const used = includesUsed ? listUsed(context, state, present, stack, named) : [];
  const loans = [...named, ...used];
  for (const loan of loans) {
    const obstacle = findObstacle(state, loan, loans);
    if (obstacle)
      throw new CliError("failed", { what: `cannot lend ${formatLoan(loan)}`, ...obstacle });
  }
  for (const loan of loans) {
    await recordLoan(context, loan);
    context.write(`${toPrintable(formatLoan(loan))}\n`);
    const reason = describeRootAccess(state, loan);
    const remedy = "if you do not trust them with that, take it back with 'swarmctl stack release'";
    if (reason !== undefined) printFindings(context, [{ reason, remedy }]);
  }
  await addToHome(context, state, stack, loans);
}

async function resolveLoan(
  context: CommandContext,
  state: SwarmState,
  stack: string,
  id: string,
): Promise<Loan> {
  const terms = parseLoan(id);
  if (!terms.ok) throw usageError(`cannot lend ${id}`, terms.why, terms.remedy);
  if (!namesOneHost(terms.value)) return toLoan(state, stack, terms.value);
  const node = await findNode(context, terms.value.nodes);
  return toLoan(state, stack, { ...terms.value, nodes: toHostName(node).hostname }, node);
}

/** A loan that gives root must be named. */
function listUsed(
  context: CommandContext,
  state: SwarmState,
  present: Present,
  stack: string,
  named: readonly Loan[],
): readonly Loan[] {
  const services = ofStack(present.services, stack);
  if (services.length === 0) {
    const why = `stack ${stack} has no services`;
    throw new CliError("not-found", { what: "nothing was lent", why, remedy: "deploy it first" });
  }
  for (const service of services) {
    const { spec } = service;
    const odd = listHostUses(spec.task).find((use) => !proposeLoan(state, { stack, spec }, use));
    if (odd === undefined) continue;
    const reason = `${odd.source} of service ${nameOf(service)} was not lent`;
    printFindings(context, [{ reason, remedy: "use a plain absolute path without templates" }]);
  }
  const specs = services.map(({ spec }) => spec);
  const lacking = listLacking(state, stack, specs).filter(
    (loan) => !named.map(formatLoan).includes(formatLoan(loan)),
  );
  for (const loan of lacking) {
    const root = describeRootAccess(state, loan);
    if (root === undefined) continue;
    const remedy = `to lend it anyway, run '${formatLendCommand(stack, [loan])}'`;
    printFindings(context, [{ reason: `${root}, so it was not lent`, remedy }]);
  }
  if (lacking.length + named.length === 0) context.tell(`Stack ${stack} needs no further loans\n`);
  return lacking.filter((loan) => describeRootAccess(state, loan) === undefined);
}
