// Keeps swarmctl out of the local directories that deployers can write to, where a link could redirect it to the user's
// own files. The absence of a link would prove nothing, because a running container can plant one after the check.

import { type ResourceFilter, selectResources } from "@swarmkit/proto/records";
import type { Resource } from "@swarmkit/proto/types";
import { isWithin } from "@swarmkit/spec/directories";
import {
  admitsLinks,
  followPath,
  givesRoot,
  hostUseKinds,
  type Loan,
  listLoans,
  mayBeOn,
  type Route,
} from "@swarmkit/spec/loans";
import { claimRecords } from "@swarmkit/spec/records";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { ignoring } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findSelf } from "../home/find-self.ts";
import { homePrefix } from "../home/home-records.ts";
import type { StackSnapshot } from "../snapshot.ts";

export interface LentPath extends Loan {
  readonly real: string;
}

/** Selects the loans and the homes of all stacks. */
export const loanFilter: ResourceFilter = {
  namePrefixes: [...hostUseKinds.map((kind) => `${claimRecords.namePrefix}${kind}/`), homePrefix],
};

export function loadLoanRecords({ client }: CommandContext): Promise<readonly Resource[]> {
  return selectResources(client, loanFilter);
}

/**
 * A machine that is not recognized as a node may still be any of them. A loan that gives root leaves nothing to protect.
 * `snapshot` must have the records of `loanFilter`.
 */
export async function listLentPaths(
  context: CommandContext,
  snapshot?: StackSnapshot,
): Promise<readonly LentPath[]> {
  const records =
    snapshot?.records ??
    toSwarmState({
      resource: (await loadLoanRecords(context).catch(ignoring("UNIMPLEMENTED"))) ?? [],
    });
  const loans = listLoans(records).filter((it) => admitsLinks(it) && !givesRoot(records, it));
  if (loans.length === 0) return [];
  const { nodes } = snapshot?.present ?? (await context.client.call("ListNodes", {}));
  const [state, self] = [toSwarmState({ node: nodes }), await findSelf(context, nodes)];
  return await Promise.all(
    loans
      .filter((it) => mayBeOn(state, it, self))
      .map(async (it) => ({ ...it, real: (await findRoute(context, it.source)).real })),
  );
}

/** Throws CliError if the local path is, or leads through, a lent one. */
export async function refuseLentPath(
  context: CommandContext,
  path: string | undefined,
  known?: readonly LentPath[],
): Promise<void> {
  if (path === undefined || path === "-") return;
  const lent = known ?? (await listLentPaths(context));
  if (lent.length === 0) return;
  const { directories, real } = await findRoute(context, path);
  const loan = lent.find((it) => [...directories, real].some((at) => isWithin(at, it.real)));
  if (loan === undefined) return;
  throw new CliError("failed", {
    what: `cannot use ${path}`,
    why: `${loan.source} has been lent to stack ${loan.stack}, whose containers can redirect that path to your own files with a symbolic link`,
    remedy: `use a path outside ${loan.source}, and check any file that you take from there`,
  });
}

export async function findRoute(context: CommandContext, path: string): Promise<Route> {
  const host = await context.findHost();
  const lookup = followPath(path.startsWith("/") ? path : `${context.dir}/${path}`);
  let step = lookup.next();
  while (!step.done) step = lookup.next(await host.readLink(step.value));
  return step.value;
}
