// Decides whether a stack's loans cover a service's use of a host, and says which loan would.
import type { Mount, Node, ServiceSpec } from "@swarmkit/proto/types";
import { type Constraint, meetsConstraints, nodeMatches, parseConstraints } from "../constraint.ts";
import { readLabel, reportedLabels } from "../labels.ts";
import {
  findHome,
  findHomeOf,
  hostPathOf,
  isWithin,
  toHostName,
} from "../local-data/directories.ts";
import { findNodeOf } from "../local-data/read-model/directory-locator.ts";
import { nameSome } from "../parse/name-some.ts";
import { listMembers } from "../pods/members.ts";
import { cronTasksPolicy } from "../policies/cron-policies.ts";
import { listFeatures } from "../policies/mixed-managers.ts";
import { hasFeature } from "../policies/node-features.ts";
import { readPolicy } from "../policies/policy.ts";
import { omitDerivedConstraints } from "../policies/task-policies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { type HostUse, isCovered, toMountUse } from "./host-uses.ts";
import {
  canRedirect,
  everyNode,
  formatLendCommand,
  formatLoan,
  isLentOn,
  type Loan,
  type LoanTerms,
  listLoans,
  mayBeOn,
  parseLoan,
  readConstraints,
} from "./loans.ts";
import { givesRoot } from "./root-access.ts";

/** A service, or one of its tasks. */
export interface Borrower {
  readonly stack: string;
  readonly spec: Pick<ServiceSpec, "annotations" | "global" | "globalJob" | "task">;
  /** Set for a task that has a node. */
  readonly nodeId?: string;
}

/** Returns why a deployer may not have the use, or undefined if it is lent. */
export function findLoanFault(
  state: SwarmState,
  borrower: Borrower,
  use: HostUse,
): string | undefined {
  const what = use.kind === "mount" ? "a bind mount" : "a device";
  const node = findOnlyNode(state, borrower, use);
  const outer = listLoans(state).find(
    (it) => canRedirect(it, use.source) && mayBeOn(state, it, node),
  );
  if (outer !== undefined)
    return `${what} below ${outer.source} cannot be lent, because a container can replace it with a symbolic link, so mount ${outer.source} itself or use a path outside it`;
  if (findLoan(state, borrower, use) === undefined)
    return `${what} needs the admin role${adviseLoan(state, borrower, use)}`;
  const unguarded = (node ? [node] : state.find("node", { by: "all" }))
    .filter((it) => meetsConstraints(borrower.spec.task, it) && cannotCheckLinks(it))
    .map((it) => toHostName(it).hostname);
  if (unguarded.length === 0) return undefined;
  return `${what} needs the admin role while it can be on nodes that cannot check its symbolic links (${nameSome(unguarded)}), so run a current swarmd directly on those hosts, or exclude them with a constraint`;
}

export function findLoan(state: SwarmState, borrower: Borrower, use: HostUse): Loan | undefined {
  const node = findOnlyNode(state, borrower, use);
  const own = listConstraints(borrower).map(toComparable);
  return listCovering(state, borrower, use).find((loan) => {
    if (loan.nodes === everyNode) return true;
    if (node !== undefined) return isLentOn(state, loan, node);
    return readConstraints(loan.nodes)?.every((it) => own.includes(toComparable(it))) === true;
  });
}

function listCovering(state: SwarmState, { stack }: Borrower, use: HostUse): readonly Loan[] {
  return listLoans(state).filter((it) => it.stack === stack && !it.isEnded && isCovered(use, it));
}

/** Returns the narrowest loan that covers the use wherever the service can run. Undefined if no loan can name it. */
export function proposeLoan(
  state: SwarmState,
  borrower: Borrower,
  use: HostUse,
): LoanTerms | undefined {
  const node = findOnlyNode(state, borrower, use);
  const nodes = node ? toHostName(node).hostname : describeNodes(state, borrower, use);
  const terms = parseLoan(formatLoan({ ...use, nodes }));
  return terms.ok && isCovered(use, terms.value) ? terms.value : undefined;
}

function describeNodes(state: SwarmState, borrower: Borrower, { source }: HostUse): string {
  const home = findHome(state, borrower.stack);
  // Lending a new directory of the project adds it to the home.
  const isBound = canLiveAtHome(borrower) && !home?.exempt.includes(borrower.spec.annotations.name);
  if (home?.directory && isBound && isWithin(source, home.directory)) return home.hostname;
  const constraints = listConstraints(borrower)
    .filter(({ value }) => !value.includes(":"))
    .map(({ key, operator, value }) => key + operator + value);
  return constraints.join() || everyNode;
}

function adviseLoan(state: SwarmState, borrower: Borrower, use: HostUse): string {
  const terms = proposeLoan(state, borrower, use);
  if (terms === undefined) return ", and only a plain absolute path without templates can be lent";
  const elsewhere = listCovering(state, borrower, use).map(({ nodes }) => nodes);
  const where = elsewhere.length > 0 ? ` on nodes other than ${nameSome(elsewhere)}` : " or a loan";
  if (elsewhere.includes(terms.nodes))
    return `${where}, so add the constraint node.hostname==${terms.nodes}`;
  const command = formatLendCommand(borrower.stack, [terms]);
  const warning = givesRoot(state, use) ? ", which gives the stack's deployers root" : "";
  return `${where}, and an administrator can lend it with '${command}'${warning}`;
}

/** Returns the node to which the spec itself, or its stack's home, ties every task with the use. */
export function findOnlyNode(
  state: SwarmState,
  borrower: Borrower,
  use: HostUse,
): Node | undefined {
  if (borrower.nodeId) return state.get("node", borrower.nodeId);
  const pins = listConstraints(borrower).filter(
    ({ key, operator }) => operator === "==" && /^node\.(id|hostname)$/i.test(key),
  );
  const [pinned, namesake] =
    pins.length > 0 ? state.find("node", { by: "all" }).filter((it) => nodeMatches(pins, it)) : [];
  return pinned && !namesake ? pinned : findHomeNode(state, borrower, use);
}

/**
 * Hooks and one-off tasks have no sidecars, so only the main container's paths keep the other uses at the home. A volume
 * does not count, because the leader can still rename it.
 */
function findHomeNode(state: SwarmState, borrower: Borrower, use: HostUse): Node | undefined {
  const { annotations, task } = borrower.spec;
  const home = canLiveAtHome(borrower) ? findHomeOf(state, { annotations, task }) : undefined;
  if (home === undefined) return undefined;
  const isOfHome = (mount: Mount): boolean => home.paths.includes(hostPathOf(mount));
  const own = task.container?.mounts.filter((it) => toMountUse(it).source === use.source) ?? [];
  const isBound =
    home.services.includes(annotations.name) ||
    listMembers(task)[0].spec.container?.mounts.some(isOfHome) ||
    (use.kind === "mount" && own.every(isOfHome));
  return isBound ? findNodeOf(state, home) : undefined;
}

/** A global task has its node before the scheduler looks at the home. */
function canLiveAtHome({ spec }: Borrower): boolean {
  return !spec.global && !spec.globalJob && readPolicy(cronTasksPolicy, spec) !== "global";
}

/** The scheduler ignores all constraints if one is invalid. */
function listConstraints({ spec: { task } }: Borrower): readonly Constraint[] {
  const isValid = parseConstraints(task.placement?.constraints ?? []).ok;
  const written = parseConstraints(omitDerivedConstraints(task));
  return isValid && written.ok ? written.constraints : [];
}

/** The names of labels are case-sensitive, and values are not. */
function toComparable({ key, operator, value }: Constraint): string {
  return key + operator + value.toLowerCase();
}

/** No deployer's task runs on a node with the process executor. */
function cannotCheckLinks(node: Node): boolean {
  const { description } = node;
  if (!description || readLabel(description.engine?.labels, reportedLabels.executor)) return false;
  return !listFeatures(node).includes("loans") || !hasFeature(node, "host-paths");
}
