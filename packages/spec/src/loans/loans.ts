// Loans of a host's paths and devices. Each is a claim whose name has all of its terms, so a loan cannot change: other
// terms are another loan.
import type { Node, Resource } from "@swarmkit/proto/types";
import { cleanPath } from "../clean-path.ts";
import { type Constraint, nodeMatches, parseConstraints } from "../constraint.ts";
import { findHost, isWithin } from "../local-data/directories.ts";
import { isTemplated } from "../local-data/local-volumes.ts";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { isCdiName } from "../policies/devices-type.ts";
import { type Claim, claimRecords, newClaim } from "../records/ownership.ts";
import { cacheByIdentity, findResources, type SwarmState } from "../swarm-state.ts";
import {
  type HostUse,
  hostUseKinds,
  isWritableMount,
  propagations,
  restrictions,
  toDeviceUse,
  trimSlashes,
} from "./host-uses.ts";
import { containsSystem } from "./root-access.ts";

export const everyNode = "@all";
/** In a swarm. A node gets the writable ones with each task that has a bind mount. */
export const loansMax = 1000;

export interface LoanTerms extends HostUse {
  /** A hostname, `everyNode`, or constraints that are separated by commas. */
  readonly nodes: string;
}

export interface Loan extends LoanTerms {
  readonly stack: string;
  /** Empty unless `nodes` is a hostname. */
  readonly nodeId: string;
  /** An ended loan allows nothing. It is kept because the directory may still have the stack's links and writers. */
  readonly isEnded: boolean;
}

export function isHostUseKind(kind: string): kind is HostUse["kind"] {
  return hostUseKinds.some((it) => it === kind);
}

/** Returns the name that `stack lend`, `stack resources` and `stack release` use. */
export function formatLoan(terms: LoanTerms): string {
  return `${terms.kind}/${toClaimName(terms)}`;
}

function toClaimName({ nodes, options, source }: LoanTerms): string {
  return [nodes, source, ...(options.length > 0 ? [options.join()] : [])].join(":");
}

export function formatLendCommand(stack: string, loans: readonly LoanTerms[]): string {
  return formatShellLine(["swarmctl", "stack", "lend", stack, ...loans.map(formatLoan)]);
}

export function parseLoan(text: string): Parsed<LoanTerms> {
  const [, kind = "", nodes = "", rest = ""] = /^(\w+)\/([^:/][^:]*):(.+)$/.exec(text) ?? [];
  if (!isHostUseKind(kind))
    return refuse(
      "it does not name both the nodes and a path",
      `write mount/NODE:PATH[:ro] or device/NODE:PATH, with ${everyNode} for every node`,
    );
  if (nodes.includes("=") && readConstraints(nodes) === undefined)
    return refuse(`${nodes} is not a list of constraints`, "write KEY==VALUE or KEY!=VALUE");
  if (kind === "device" && isCdiName(rest))
    return accept({ kind, nodes, source: rest, options: [] });
  const [path = "", list, ...more] = rest.split(":");
  const source = trimSlashes(path);
  if (more.length > 0 || !isPlainPath(source))
    return refuse(
      "its path is not a plain absolute path",
      "write it without templates, colons, repeated slashes, . and ..",
    );
  const options = kind === "mount" ? parseMountOptions(list) : parsePermissions(source, list);
  return options.ok ? accept({ kind, nodes, source, options: options.value }) : options;
}

function isPlainPath(path: string): boolean {
  return /^\/\P{Cc}*$/u.test(path) && cleanPath(path) === path && !isTemplated(path);
}

function parseMountOptions(list: string | undefined): Parsed<readonly string[]> {
  const words = list?.split(",") ?? [];
  const known = [...restrictions, ...propagations];
  const unknown = words.find((it) => !known.includes(it));
  if (unknown === undefined) return accept(known.filter((it) => words.includes(it)));
  return refuse(`"${unknown}" is not an option of a mount`, `use ${known.join(", ")}`);
}

function parsePermissions(source: string, access = "rwm"): Parsed<readonly string[]> {
  if (!/^[rwm]+$/.test(access))
    return refuse(`"${access}" is not a device's permissions`, "combine r, w and m");
  return accept(toDeviceUse({ kind: "path", source, target: source, access }).options);
}

/** Returns undefined unless `nodes` is a list of constraints. */
export function readConstraints(nodes: string): readonly Constraint[] | undefined {
  const parsed = parseConstraints(nodes.split(","));
  return parsed.ok ? parsed.constraints : undefined;
}

export function namesOneHost({ nodes }: LoanTerms): boolean {
  return nodes !== everyNode && !nodes.includes("=");
}

export function toLoanClaim(loan: Loan): Claim {
  const { isEnded, kind, nodeId: objectId, stack } = loan;
  const name = toClaimName(loan);
  return { ...newClaim, kind, name, stack, objectId, isManual: true, isLent: !isEnded };
}

/** Returns undefined for any other claim. One with terms that this release does not know lends nothing. */
export function readLoan({ isLent, kind, name, objectId, stack }: Claim): Loan | undefined {
  const terms = parseLoan(`${kind}/${name}`);
  return terms.ok ? { ...terms.value, stack, nodeId: objectId, isEnded: !isLent } : undefined;
}

const readLoans = cacheByIdentity((resources: readonly Resource[]): readonly Loan[] =>
  resources.flatMap((it) => readLoan(claimRecords.read(it)) ?? []),
);

/** Returns the loans of all stacks, including the ended ones. */
export function listLoans(state: SwarmState): readonly Loan[] {
  return hostUseKinds.flatMap((kind) => readLoans(findResources(state, claimRecords, `${kind}/`)));
}

/** Returns undefined unless the loan names one host, which is in the swarm. */
export function findLentNode(
  state: SwarmState,
  loan: LoanTerms & Partial<Pick<Loan, "nodeId">>,
): Node | undefined {
  if (!namesOneHost(loan)) return undefined;
  const host = { nodeId: loan.nodeId ?? "", hostname: loan.nodes };
  return state.get("node", host.nodeId) ?? findHost(state.find("node", { by: "all" }), host);
}

export function isLentOn(state: SwarmState, loan: Loan, node: Node): boolean {
  if (namesOneHost(loan)) return findLentNode(state, loan)?.id === node.id;
  return loan.nodes === everyNode || nodeMatches(readConstraints(loan.nodes) ?? [], node);
}

/** A node may have had other labels earlier, so only a loan for another host is ruled out. */
export function mayBeOn(state: SwarmState, loan: Loan, node: Node | undefined): boolean {
  return node === undefined || !namesOneHost(loan) || isLentOn(state, loan, node);
}

/** Whether a stack's containers can have planted links below the path. Root would not need them. */
export function admitsLinks(loan: HostUse): boolean {
  return isWritableMount(loan) && !containsSystem(loan.source);
}

/** Whether the stack that has `outer` could replace a part of the path with a link. */
export function canRedirect(outer: HostUse, path: string): boolean {
  return admitsLinks(outer) && trimSlashes(path) !== outer.source && isWithin(path, outer.source);
}
