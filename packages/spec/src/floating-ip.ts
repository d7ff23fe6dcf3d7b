// What nodes report about the floating IP. SwarmKit has no field for it, so the report is an engine label.
import type { Node } from "@swarmkit/proto/types";
import { currentKey, lineageRecords } from "./backups/records.ts";
import { readLabel, reportedLabels } from "./labels.ts";
import { floatingIpPolicy, isHostAddress } from "./policies/cluster-policies.ts";
import { readPolicy } from "./policies/policy.ts";
import { parseStringMap } from "./records/json-fields.ts";
import { cacheByIdentity, findCluster, findRecord, type SwarmState } from "./swarm-state.ts";

export { floatingIpPolicy, isHostAddress };

/** Node.js lists an address under its label, and swarmd takes no `sk-` interface for one of the host's own. */
export const floatingIpLabel = "sk-float";

export const unheardHolder = "none";

export interface FloatingIpReport {
  /** Empty on a candidate that the leader has not chosen. */
  readonly address: string;
  /** The address from which the node can run VRRP, if any. */
  readonly source: string;
  /** The comma-separated peers of its running keepalived. */
  readonly peers: string;
  /** `elected` becomes `holder` when the takeover executable succeeds. */
  readonly role: "holder" | "elected" | "standby" | "none";
  /** Why the node cannot hold the address. */
  readonly problem: string;
  /** Why the node cannot serve clients. */
  readonly unfit: string;
  /** The holder's source according to the heartbeats, or `unheardHolder`. Empty at first, and in earlier releases. */
  readonly holder: string;
}

export type NodeReport = FloatingIpReport & { readonly node: Node };

/** Empty in a drill, because the address belongs to the swarm in production. */
export function findFloatingIp(state: SwarmState): string {
  const cluster = findCluster(state);
  const address = cluster === undefined ? "" : readPolicy(floatingIpPolicy, cluster.spec);
  return address === "" || findRecord(state, lineageRecords, currentKey)?.isDrill ? "" : address;
}

export function hasAddress({ role }: FloatingIpReport): boolean {
  return role === "holder" || role === "elected";
}

export function reportTextOf({ description }: Node): string | undefined {
  return readLabel(description?.engine?.labels, reportedLabels.floatingIp);
}

/** Node objects are immutable, and the leader reads all reports whenever one changes. */
const reportOf = cacheByIdentity(parseReport);

export function listReports(nodes: readonly Node[]): readonly NodeReport[] {
  return nodes.filter((node) => reportTextOf(node) !== undefined).map(reportOf);
}

function parseReport(node: Node): NodeReport {
  const fields = parseStringMap(reportTextOf(node) ?? "");
  const { address = "", peers = "", problem = "", role, source = "", unfit = "" } = fields;
  const isKnown = role === "holder" || role === "elected" || role === "standby";
  return {
    node,
    address,
    peers,
    problem,
    unfit,
    holder: fields["holder"] ?? "",
    role: isKnown && node.status.state !== "DOWN" ? role : "none",
    source: isHostAddress(source) ? source : "",
  };
}
