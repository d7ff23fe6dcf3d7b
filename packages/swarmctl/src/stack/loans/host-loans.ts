// Finds and records the loans of a host's paths and devices. The leader and the nodes enforce them.

import { findRecord, putRecord } from "@swarmkit/proto/records";
import type { Node, Resource, ServiceSpec } from "@swarmkit/proto/types";
import { findHome, findHost, isWithin } from "@swarmkit/spec/directories";
import {
  everyNode,
  findLentNode,
  findLoan,
  findOnlyNode,
  formatLoan,
  givesRoot,
  type Loan,
  type LoanTerms,
  listHostPaths,
  listHostUses,
  namesOneHost,
  proposeLoan,
  toLoanClaim,
} from "@swarmkit/spec/loans";
import { claimKey, claimRecords } from "@swarmkit/spec/records";
import { type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import type { CommandContext } from "../../operations/command/context.ts";
import { replaceHome } from "../home/home-records.ts";
import type { Present } from "../present.ts";

export function toLoanState(
  { nodes, services }: Present,
  records: readonly Resource[],
): SwarmState {
  return toSwarmState({ node: nodes, service: services, resource: records });
}

/** Returns the loans that a deployer would need for the specs, and lacks. */
export function listLacking(
  state: SwarmState,
  stack: string,
  specs: readonly ServiceSpec[],
): readonly Loan[] {
  const lacking = specs.flatMap((spec) =>
    listHostUses(spec.task)
      .filter((use) => findLoan(state, { stack, spec }, use) === undefined)
      .flatMap((use) => {
        const terms = proposeLoan(state, { stack, spec }, use);
        const node = findOnlyNode(state, { stack, spec }, use);
        return terms ? [toLoan(state, stack, terms, node)] : [];
      }),
  );
  return [...new Map(lacking.map((loan) => [formatLoan(loan), loan])).values()];
}

export function toLoan(state: SwarmState, stack: string, terms: LoanTerms, node?: Node): Loan {
  const named = namesOneHost(terms) ? (node ?? findLentNode(state, terms)) : undefined;
  return { ...terms, stack, nodeId: named?.id ?? "", isEnded: false };
}

export function describeLoan({ kind, nodes, options, source }: LoanTerms): string {
  const where =
    nodes === everyNode ? "every node" : nodes.includes("=") ? `the nodes with ${nodes}` : nodes;
  const access = kind === "mount" && !options.includes("ro") ? ["writable", ...options] : options;
  const details = access.map((it) => (it === "ro" ? "read-only" : it)).join(", ");
  return `${source} on ${where}${details && ` (${details})`}`;
}

/** Returns undefined for a loan that is not known to give root. */
export function describeRootAccess(state: SwarmState, loan: Loan): string | undefined {
  if (!givesRoot(state, loan)) return undefined;
  return `${describeLoan(loan)} gives every deployer of ${loan.stack} root access to the host, and on a manager to the whole swarm`;
}

export async function recordLoan({ client }: CommandContext, loan: Loan): Promise<void> {
  const claim = toLoanClaim(loan);
  const old = await findRecord(client, claimRecords, claimKey(claim));
  await putRecord(client, claimRecords, claimKey(claim), claim, old?.resource);
}

/** Only an administrator can change a home, and only its paths keep a deployer's service on its node. */
export async function addToHome(
  context: CommandContext,
  state: SwarmState,
  stack: string,
  loans: readonly Loan[],
): Promise<void> {
  const home = findHome(state, stack);
  const node = home && findHost(state.find("node", { by: "all" }), home);
  if (!home?.directory || node === undefined) return;
  // A service that mounts the path already must stay where it is.
  const services = state.find("service", { by: "all" });
  const known = [...home.paths, ...services.flatMap(({ spec }) => listHostPaths(spec.task))];
  const added = loans
    .filter(({ kind, nodeId }) => kind === "mount" && nodeId === node.id)
    .map(({ source }) => source)
    .filter((path) => isWithin(path, home.directory) && !known.includes(path));
  if (added.length === 0) return;
  await replaceHome(context, stack, home, {
    ...home,
    paths: [...new Set([...home.paths, ...added])],
    relativePaths: [...new Set([...home.relativePaths, ...added])],
  });
}
