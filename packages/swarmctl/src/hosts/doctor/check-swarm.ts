// What `doctor` says about the whole swarm: its problems, and advice on settings that may be intended.
import type { Cluster, Node, Service } from "@swarmkit/proto/types";
import type { BackupRecord } from "@swarmkit/spec/local-data";
import {
  backupIntervalPolicy,
  readPolicy,
  signatureKeysPolicy,
  storesImages,
} from "@swarmkit/spec/policies";
import type { Problem } from "@swarmkit/spec/problems";
import { nameSome, nodeName } from "../../format/names.ts";
import { formatSpan } from "../../format/time.ts";
import type { Finding, Subject } from "./finding.ts";

export interface SwarmReport {
  readonly problems: readonly Problem[];
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly cluster: Cluster | undefined;
  readonly backup: BackupRecord | undefined;
  readonly hasRepository: boolean;
}

/** By a problem's code, or else by its kind. */
const subjects: Readonly<Record<string, Subject>> = {
  "manager-down": "managers",
  "manager-unreachable": "managers",
  outage: "managers",
  "snapshot-missed": "managers",
  node: "node",
  backup: "backups",
  service: "services",
  release: "services",
  cron: "services",
  "data-unprotected": "services",
};

export function checkSwarm(swarm: SwarmReport, nowMs: number): readonly Finding[] {
  const advice = [adviseOnManagers, adviseOnBackup, adviseOnSignatures];
  return [
    ...swarm.problems.map(toFinding),
    ...advice.flatMap((advise) => advise(swarm, nowMs) ?? []),
  ];
}

/** No problem of the swarm blocks this host. */
function toFinding({ code, kind, name, reasons, title }: Problem): Finding {
  return {
    subject: subjects[code] ?? subjects[kind] ?? "managers",
    weight: "limits",
    code,
    what: title.startsWith(`${name} `) ? title : title.charAt(0).toLowerCase() + title.slice(1),
    why: reasons.map(({ why }) => why).join("; "),
    remedy: [...new Set(reasons.map(({ remedy }) => remedy))].join("; "),
    ...(reasons[0]?.action && { action: reasons[0].action }),
  };
}

function adviseOnManagers({ nodes }: SwarmReport): Finding | undefined {
  const managers = nodes.flatMap(({ managerStatus }) => managerStatus ?? []);
  const isAnyLost = managers.some(({ reachability }) => reachability !== "REACHABLE");
  if (isAnyLost || managers.length % 2 === 1 || managers.length === 0) return undefined;
  return note(
    `there are ${managers.length} managers`,
    "an even number of managers is no more fault tolerant than the odd number below it",
    "swarmctl node promote NAME   # or demote one",
  );
}

function adviseOnBackup(swarm: SwarmReport, nowMs: number): Finding | undefined {
  const { backup, cluster, hasRepository, nodes, problems } = swarm;
  const isScheduled = cluster && Number.isFinite(readPolicy(backupIntervalPolicy, cluster.spec));
  const isMissed = problems.some(({ code }) => code === "snapshot-missed");
  if (!isScheduled || isMissed || hasRepository || backup === undefined) return undefined;
  const node = nodes.find(({ id }) => id === backup.nodeId);
  return note(
    `the latest backup was saved ${formatSpan(nowMs - backup.savedAt) || "a moment"} ago`,
    `it is ${backup.path} on ${node ? nodeName(node) : backup.nodeId}`,
    "run 'swarmctl backup enable LOCATION' to keep backups outside the swarm",
  );
}

/** On a manager, this is a problem. */
function adviseOnSignatures({ cluster, nodes }: SwarmReport): Finding | undefined {
  const unaware = nodes.filter((it) => it.role === "WORKER" && it.description && !storesImages(it));
  const hasKeys = cluster !== undefined && readPolicy(signatureKeysPolicy, cluster.spec).length > 0;
  if (!hasKeys || unaware.length === 0) return undefined;
  return note(
    `image signatures are not checked on ${nameSome(unaware.map(nodeName))}`,
    "Docker and older versions of swarmd ignore --signature-keys",
    "run a current swarmd on these nodes",
  );
}

function note(what: string, why: string, remedy: string): Finding {
  return { subject: "managers", weight: "note", what, why, remedy };
}
