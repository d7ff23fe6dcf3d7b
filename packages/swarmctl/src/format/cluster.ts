import type { Cluster } from "@swarmkit/proto/types";
import { expiryGraceOf, toDuration } from "@swarmkit/spec";
import { formatDuration } from "@swarmkit/spec/parse";
import {
  clusterPolicies,
  defaultsPolicy,
  expiryGracePolicy,
  readPolicy,
} from "@swarmkit/spec/policies";
import { type Detail, detail, formatDetails, heading, under } from "./details.ts";
import { logDriverDetails } from "./inspect-container.ts";
import { policyDetails } from "./policy-details.ts";
import type { Table } from "./table.ts";

export function toClusterTable(clusters: readonly Cluster[]): Table {
  const rows = clusters.map(({ id, spec }) => [id, spec.annotations.name]);
  return { columns: ["ID", "Name"], rows };
}

/** The progress of a root CA rotation. */
export interface RootProgress {
  readonly nodeCount: number;
  /** Nodes that do not have a certificate from the new root CA yet. */
  readonly waiting: readonly string[];
}

/** Maximum number of waiting nodes to name. */
const namesMax = 10;

/** The defaults and the expiry grace period are shown even if they are not set. */
const otherPolicies = clusterPolicies.filter(
  (it) => it !== defaultsPolicy && it !== expiryGracePolicy,
);

/** Formats `cluster inspect`. It includes the join tokens, which are what users usually look for. */
export function formatCluster(cluster: Cluster, progress?: RootProgress): string {
  const { id, spec, rootCa } = cluster;
  const { heartbeatPeriod } = spec.dispatcher;
  return formatDetails([
    ...detail(0, "ID", id),
    ...detail(0, "Name", spec.annotations.name),
    ...detail(0, defaultsPolicy.title, readPolicy(defaultsPolicy, spec)),
    heading(0, "Orchestration settings"),
    ...detail(1, "Task history entries", String(spec.orchestration.taskHistoryRetentionLimit)),
    ...(heartbeatPeriod === undefined
      ? []
      : [
          heading(0, "Dispatcher settings"),
          ...detail(1, "Dispatcher heartbeat period", formatDuration(heartbeatPeriod)),
        ]),
    heading(0, "Certificate Authority settings"),
    ...detail(1, "Root Certificate Hash", rootCa.caCertHash),
    ...authorityDetails(spec),
    ...admissionDetails(spec),
    ...(progress === undefined ? [] : rotationDetails(progress)),
    heading(1, "Join Tokens"),
    ...detail(2, "Worker", rootCa.joinTokens.worker),
    ...detail(2, "Manager", rootCa.joinTokens.manager),
    ...poolDetails(cluster),
    ...under(0, "Policies", policyDetails(1, otherPolicies, spec)),
    ...logDriverDetails("Default Log Driver", spec.taskDefaults.logDriver, 0),
  ]);
}

/** The policies take precedence, if they are set. */
function poolDetails({ defaultAddressPool: pools, subnetSize }: Cluster): readonly Detail[] {
  if (pools.length === 0) return [];
  return detail(0, "Initial Address Pool", `${pools.join(", ")}, in /${subnetSize} subnets`);
}

/** Shown only when auto-accept is enabled. */
function admissionDetails({ acceptancePolicy }: Cluster["spec"]): readonly Detail[] {
  const accepted = acceptancePolicy.policies.filter(({ autoaccept }) => autoaccept);
  if (!accepted.some(({ role }) => role === "WORKER")) return [];
  return detail(
    1,
    "Auto-accept",
    "WORKER: any host that can reach a manager joins without a token",
  );
}

function authorityDetails(spec: Cluster["spec"]): readonly Detail[] {
  const { nodeCertExpiry, externalCas } = spec.caConfig;
  return [
    ...(nodeCertExpiry === undefined
      ? []
      : detail(1, "Certificate Validity Duration", formatDuration(nodeCertExpiry))),
    ...detail(1, expiryGracePolicy.title, formatDuration(toDuration(expiryGraceOf(spec)))),
    ...(externalCas.length === 0 ? [] : [heading(1, "External CAs")]),
    ...externalCas.flatMap(({ protocol, url }) => detail(2, protocol, url)),
  ];
}

function rotationDetails({ nodeCount, waiting }: RootProgress): readonly Detail[] {
  const named = waiting.slice(0, namesMax).join(", ");
  const more = waiting.length > namesMax ? ` and ${waiting.length - namesMax} more` : "";
  return [
    heading(1, "Root Rotation"),
    ...detail(2, "Rotated Certificates", `${nodeCount - waiting.length}/${nodeCount} nodes`),
    ...detail(2, "Waiting For", named + more),
  ];
}
