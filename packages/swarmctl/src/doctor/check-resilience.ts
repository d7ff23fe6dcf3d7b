// Checks whether the swarm as a whole would survive a failure: its backups, its managers' zones, and its policies.

import type { CertificateStatus, Node } from "@swarmkit/proto/types";
import { readLabel } from "@swarmkit/spec/labels";
import { type BackupRecord, pressuresOf } from "@swarmkit/spec/local-data";
import { findLeaderNeeds, podsNeed } from "@swarmkit/spec/pods";
import {
  backupIntervalPolicy,
  findNewPolicies,
  findUnawareManagers,
  readPolicy,
  servicePolicies,
  signatureKeysPolicy,
  storesImages,
} from "@swarmkit/spec/policies";
import {
  describeProblems,
  explainFault,
  explainMissedSnapshot,
  findOutageProblem,
} from "@swarmkit/spec/problems";
import { nameSome, nodeName, serviceName } from "../format/names.ts";
import { formatSpan } from "../format/time.ts";
import { type BackupFacts, checkRepository } from "./check-backups.ts";
import { checkLocalData, type LocalDataFacts } from "./check-local-data.ts";
import type { Finding } from "./finding.ts";

export interface ResilienceFacts extends BackupFacts, LocalDataFacts {
  readonly backup?: BackupRecord | undefined;
  readonly certificates?: readonly CertificateStatus[];
  /** Why a change of leader could lock out the users. */
  readonly lockout?: string | undefined;
}

/** Node labels that name a failure domain by convention. */
const zoneLabels = ["zone", "availability_zone", "topology.kubernetes.io/zone", "datacenter"];

export function checkResilience(facts: ResilienceFacts, nowMs: number): readonly Finding[] {
  return [
    ...checkBackups(facts, nowMs),
    ...checkRepository(facts, nowMs),
    ...checkCertificates(facts, nowMs),
    ...checkLocalData(facts),
    ...checkZones(facts),
    ...checkPolicies(facts),
    ...checkNewerPolicies(facts),
    ...checkRoles(facts),
    ...checkSignatures(facts),
    ...checkFitness(facts),
    ...checkOutage(facts),
    ...checkPressure(facts),
  ];
}

function checkCertificates(
  { certificates = [] }: ResilienceFacts,
  nowMs: number,
): readonly Finding[] {
  return describeProblems(certificates, nowMs).map((why) => ({
    subject: "managers",
    weight: "limits",
    what: "a gateway certificate needs attention",
    why,
    remedy: "see 'swarmctl gateway status'",
  }));
}

function checkBackups(
  { backup, backups, cluster, nodes }: ResilienceFacts,
  nowMs: number,
): readonly Finding[] {
  const intervalMs = cluster ? readPolicy(backupIntervalPolicy, cluster.spec) : Infinity;
  if (!Number.isFinite(intervalMs)) return [];
  const { savedAt = 0, nodeId = "", path = "", error = "" } = backup ?? {};
  const age = formatSpan(nowMs - savedAt) || "a moment";
  const what =
    savedAt === 0 ? "no scheduled backup has been saved" : `the latest backup was saved ${age} ago`;
  if (error !== "" || nowMs - savedAt > 2 * intervalMs) {
    return [{ subject: "managers", weight: "limits", what, ...explainMissedSnapshot(error) }];
  }
  if (backups?.isEnabled === true) return [];
  const node = nodes.find(({ id }) => id === nodeId);
  const why = `it is ${path} on ${node ? nodeName(node) : nodeId}`;
  const remedy = "run 'swarmctl backup enable LOCATION' to keep backups outside the swarm";
  return [{ subject: "managers", weight: "note", what, why, remedy }];
}

/** Considers a label only if the nodes have at least two values for it, since a swarm in one zone has no choice. */
function checkZones({ nodes, services }: ResilienceFacts): readonly Finding[] {
  const spreadLabels = services
    .flatMap(({ spec }) => spec.task.placement?.preferences.slice(0, 1) ?? [])
    .flatMap(
      ({ spread }) => /^node\.labels\.(.+)$/i.exec(spread?.spreadDescriptor ?? "")?.[1] ?? [],
    );
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined);
  return [...new Set([...zoneLabels, ...spreadLabels])].flatMap((label): readonly Finding[] => {
    const zoneOf = ({ spec }: Node): string => readLabel(spec.annotations.labels, label) ?? "";
    const zones = new Set(nodes.map(zoneOf).filter((zone) => zone !== ""));
    const countIn = (zone: string): number =>
      managers.filter((node) => zoneOf(node) === zone).length;
    const critical = [...zones].sort().find((zone) => 2 * countIn(zone) >= managers.length);
    if (zones.size < 2 || critical === undefined) return [];
    return [
      {
        subject: "managers",
        weight: "limits",
        what: `losing ${label}=${critical} would lose the quorum`,
        why: `it has ${countIn(critical)} of the ${managers.length} managers`,
        remedy: "spread the managers over at least three zones, so that no zone has half of them",
      },
    ];
  });
}

function checkPolicies({ nodes, services }: ResilienceFacts): readonly Finding[] {
  const unaware = findUnawareManagers(nodes);
  const exposed = services.filter(({ spec }) =>
    findNewPolicies(servicePolicies, spec, undefined).some(
      ({ leaderFeature }) => leaderFeature === "stateful",
    ),
  );
  if (unaware.length === 0 || exposed.length === 0) return [];
  return [
    {
      subject: "managers",
      weight: "limits",
      what: `the data of ${nameSome(exposed.map(serviceName))} is not protected under every leader`,
      why: `${nameSome(unaware)} would ignore --sticky-volumes and --replace-after`,
      remedy: "upgrade or demote these managers",
    },
  ];
}

function checkNewerPolicies({ nodes, services }: ResilienceFacts): readonly Finding[] {
  const flags = servicePolicies.map((policy) => [policy, `would ignore --${policy.name}`] as const);
  const pods = [podsNeed, "would not support sidecars and lifecycle hooks"] as const;
  return [...flags, pods].flatMap(([policy, effect]): readonly Finding[] => {
    const feature = policy.leaderFeature === "stateful" ? undefined : policy.leaderFeature;
    const unaware = feature === undefined ? [] : findUnawareManagers(nodes, feature);
    if (unaware.length === 0) return [];
    const exposed = services.filter(({ spec }) =>
      findLeaderNeeds(spec, undefined).includes(policy),
    );
    if (exposed.length === 0) return [];
    return [
      {
        subject: "managers",
        weight: "limits",
        what: `${nameSome(exposed.map(serviceName))} would not work as configured under every leader`,
        why: `${nameSome(unaware)} ${effect}`,
        remedy: "upgrade or demote these managers",
      },
    ];
  });
}

function checkRoles({ lockout: why }: ResilienceFacts): readonly Finding[] {
  const [what, remedy] = [
    "users cannot work under every leader",
    "upgrade or demote these managers",
  ];
  return why === undefined ? [] : [{ subject: "managers", weight: "limits", what, why, remedy }];
}

function checkSignatures({ cluster, nodes }: ResilienceFacts): readonly Finding[] {
  const unaware = nodes.filter((node) => node.description !== undefined && !storesImages(node));
  if (
    cluster === undefined ||
    readPolicy(signatureKeysPolicy, cluster.spec).length === 0 ||
    unaware.length === 0
  )
    return [];
  return [
    {
      subject: "managers",
      weight: unaware.some(({ role }) => role === "MANAGER") ? "limits" : "note",
      what: `image signatures are not checked on ${nameSome(unaware.map(nodeName))}`,
      why: "Docker and older versions of swarmd ignore --signature-keys, as a worker and as the leader",
      remedy: "run a current swarmd on these nodes",
    },
  ];
}

function checkFitness({ nodes }: ResilienceFacts): readonly Finding[] {
  return nodes.flatMap((node) => {
    const fault = explainFault(node);
    if (fault === undefined) return [];
    const { remedy, summary, why } = fault;
    return [
      { subject: "node", weight: "limits", what: `${nodeName(node)} ${summary}`, why, remedy },
    ];
  });
}

function checkOutage({ nodes }: ResilienceFacts): readonly Finding[] {
  const { name, reasons = [] } = findOutageProblem(nodes) ?? {};
  const what = `most nodes have lost contact with ${name}`;
  return reasons.map((reason) => ({ subject: "managers", weight: "limits", what, ...reason }));
}

function checkPressure({ nodes }: ResilienceFacts): readonly Finding[] {
  return nodes
    .filter((node) => pressuresOf(node).length > 0)
    .map((node) => ({
      subject: "node",
      weight: "limits",
      what: `${nodeName(node)} is under pressure: ${pressuresOf(node).join(", ")}`,
      why: "new tasks avoid it, and its running tasks may fail",
      remedy: pressuresOf(node).every((pressure) => pressure === "memory")
        ? "run 'swarmctl task stats' to see which tasks use the memory"
        : `run 'swarmctl node df ${nodeName(node)}' to see what uses the disk, and 'swarmctl node prune' to remove unused images`,
    }));
}
