// Every problem that `status`, `doctor`, the UIs, metrics and notifications report. A row has a function and the codes
// that it may return, with their descriptions for the manual. Codes are stable.

import type { Node, Service } from "@swarmkit/proto/types";
import { ownerIdOf } from "../releases/index.ts";
import { detectCrowdedClusters } from "./detect/detect-clusters.ts";
import { detectInterruptions } from "./detect/detect-deployments.ts";
import { detectFloatingIp } from "./detect/detect-floating-ip.ts";
import { detectExpiringKeys } from "./detect/detect-keys.ts";
import { detectDiscardedLimits } from "./detect/detect-limits.ts";
import { detectOffboardings } from "./detect/detect-offboardings.ts";
import { detectFailingReceivers } from "./detect/detect-receivers.ts";
import { detectRuns } from "./detect/detect-releases.ts";
import { detectClosedRoutes } from "./detect/detect-routes.ts";
import { detectService } from "./detect/detect-service.ts";
import {
  detectBackups,
  detectCertificates,
  detectCriticalZones,
  detectDivergedVolumes,
  detectMissedSnapshot,
  detectNodeGroups,
  detectOtherDirectories,
  detectOutdatedReaders,
  detectSecondWriters,
  detectUnawareManagers,
  detectUnprotectedData,
  detectUnrestorable,
} from "./detect/detect-swarm.ts";
import { detectUnfenced } from "./explain-fencing.ts";
import { detectLostManager, detectNode, detectOutage } from "./node-problem.ts";
import {
  type Problem,
  toProblem,
  type Undecided,
  type Unlisted,
  type Verdicts,
} from "./problem.ts";
import { detectEndangeredData } from "./refused-stop.ts";
import { detectLostData, readSlots } from "./service-problem.ts";
import type { SlotState } from "./slot-state.ts";
import type { SwarmFacts } from "./swarm-facts.ts";

/** The arguments of a detector, by what it examines. */
interface Scopes {
  readonly node: [node: Node, facts: SwarmFacts];
  readonly service: [service: Service, facts: SwarmFacts, slots: readonly SlotState[]];
  readonly swarm: [facts: SwarmFacts];
}

interface Row<Scope extends keyof Scopes> {
  readonly scope: Scope;
  readonly detect: (...given: Scopes[Scope]) => Verdicts<string>;
  readonly codes: Readonly<Record<string, string>>;
}

export const detectors: readonly (Row<"node"> | Row<"service"> | Row<"swarm">)[] = [
  row("node", detectNode, {
    "node-down": "A node is down or is not responding.",
    "node-fault": "A node has a fault of its engine, disk or network, or keeps reconnecting.",
    "node-pending": "A node is waiting for approval to join.",
    "node-degraded": "A node is low on a resource, or loses overlay traffic.",
    "drain-failed": "A drain could not move a local volume.",
    "manager-unreachable": "A manager is running, but the leader cannot connect to it.",
  }),
  row("node", detectLostManager, {
    "manager-down": "A manager has no contact with the leader, which endangers the quorum.",
  }),
  row("swarm", detectOutage, { outage: "Most nodes have lost contact with the leader at once." }),
  row("swarm", detectCriticalZones, {
    "quorum-in-one-zone": "One zone has half of the managers or more.",
  }),
  row("swarm", detectUnawareManagers, {
    "manager-lacks-feature": "A manager would ignore a feature in use if it became the leader.",
  }),
  row("swarm", detectFloatingIp, {
    "floating-ip-unheld": "No node holds the floating IP.",
    "floating-ip-conflict": "Several nodes hold the floating IP.",
    "floating-ip-degraded":
      "The floating IP has no standby, its holder cannot serve, or keepalived or the takeover executable has failed.",
  }),
  row("swarm", detectNodeGroups, {
    "node-group-error": "A node group cannot reach its size.",
    "node-group-warning": "A node group has machines that it will not delete.",
  }),
  row("service", detectService, {
    "service-down":
      "No task of a service is serving. Look for it in `codes`, because `code` names the cause if there is one.",
    "task-failing": "A task has failed, keeps crashing, or cannot be placed or started.",
    "service-not-running": "A service has no tasks, or a global service has no eligible node.",
    "service-unreachable":
      "All tasks of a service are on nodes that are cut off from the overlay networks.",
    "port-conflict": "A published port is not served on every node.",
    "autoscale-blocked": "An autoscaled service is at its limit or lacks metrics.",
    "update-failed": "A failure has paused or rolled back the latest update.",
    "update-paused": "An update is waiting to be promoted or resumed.",
    "update-waiting": "An update cannot stop another replica, because too many are down.",
  }),
  row("service", detectDiscardedLimits, {
    "limit-discarded": "A task runs without a resource limit that its host cannot enforce.",
  }),
  row("service", detectClosedRoutes, {
    "authenticator-unavailable":
      "A route admits nobody, because its `forward-auth` names no usable route, or a service without a healthy task.",
  }),
  row("swarm", detectCrowdedClusters, {
    "cluster-on-one-host":
      "One host has half of a cluster's members or more, although other hosts could take some.",
  }),
  row("swarm", detectInterruptions, {
    "deployment-interrupted":
      "The client of a stack's deployment, rollback or removal has gone before its last change.",
  }),
  row("service", detectRuns, {
    "cron-failed": "The latest run of a cron job has failed or cannot start.",
    "cron-skipped": "A long run makes a cron job skip later runs.",
  }),
  row("service", detectLostData, { "data-missing": "A task is running without its local data." }),
  row("swarm", detectEndangeredData, {
    "database-unmounted": "A server keeps its database outside its task's mounts.",
    "stop-refused": "A task keeps running, because a stop would lose data.",
  }),
  row("swarm", detectUnprotectedData, {
    "data-unprotected":
      "A task could start without its local data, and sticky volumes have not been explicitly enabled or disabled.",
  }),
  row("swarm", detectDivergedVolumes, {
    "volume-diverged": "Copies of a local volume or a host directory have different writes.",
  }),
  row("swarm", detectOtherDirectories, {
    "directory-replaced":
      "A bind mount's directory is not the one that has had the service's files.",
  }),
  row("swarm", detectOutdatedReaders, {
    "directory-outdated": "A replica uses a directory whose writer has moved to another host.",
  }),
  row("swarm", detectSecondWriters, {
    "second-writer": "Two services run the same program on one sticky volume.",
  }),
  row("service", detectUnfenced, {
    "task-unfenced":
      "A service has --stop-after, but a task that started without it may still be running.",
  }),
  row("swarm", detectBackups, {
    "backup-failed": "A scheduled backup has failed, or cannot run because backups are disabled.",
    "backup-damaged": "The backup repository is damaged.",
    "backup-check-failed": "Three checks of the backup repository in a row have failed.",
    "backup-overdue": "A scheduled backup is overdue.",
    "backup-unscheduled": "A change has removed a service's backup schedule.",
    "backup-superseded": "Another copy of the swarm has taken the backup repository over.",
    "backup-expiry-failed": "Old backups cannot be removed from the repository.",
    "restore-failed": "A service is stopped because its restore has failed.",
    "verification-failed": "The test restore of a backup has failed, or could not run.",
    "recovery-unfinished": "The recovery of the swarm is unfinished.",
    "recovery-lacks-images": "The recovery could not restore all pushed images.",
  }),
  row("service", detectUnrestorable, {
    "restore-command-missing": "A service has a backup command but no restore command.",
  }),
  row("swarm", detectExpiringKeys, {
    "key-expiring": "The last key of an added user expires soon, or has just expired.",
  }),
  row("swarm", detectOffboardings, {
    "offboarding-unfinished": "The removal of a person was interrupted, or has steps left for you.",
  }),
  row("swarm", detectFailingReceivers, {
    "receiver-failing": "A receiver of notifications rejects a message, or cannot be reached.",
  }),
  row("swarm", detectMissedSnapshot, {
    "snapshot-missed": "The leader has not saved the swarm's state on schedule.",
  }),
  row("swarm", detectCertificates, {
    "gateway-certificate":
      "A gateway certificate cannot be ordered, its order disturbs DNS, or an uploaded one is expiring.",
  }),
];

function row<Scope extends keyof Scopes, Code extends string>(
  scope: Scope,
  detect: (...given: Scopes[Scope]) => Verdicts<NoInfer<Code>>,
  codes: Readonly<Record<Code, string>>,
): Row<Scope> {
  return { scope, detect, codes };
}

/** Returns the units of a scan: `node/ID`, `service/ID` and `swarm/ROW`. */
export function listSubjects({ nodes, state }: SwarmFacts): readonly string[] {
  return [
    ...detectors.flatMap(({ scope }, index) => (scope === "swarm" ? `swarm/${index}` : [])),
    ...nodes.map(({ id }) => `node/${id}`),
    ...state.find("service", { by: "all" }).map(({ id }) => `service/${id}`),
  ];
}

export type Examined = readonly (
  | Undecided
  | Unlisted<Problem>
  | { readonly problem: Problem; readonly isQuiet: boolean }
)[];

/** Yields after each slot, so that the leader can pause within a large service. */
export function* examine(subject: string, facts: SwarmFacts): Generator<void, Examined> {
  const [scope, id = ""] = subject.split("/");
  const node = scope === "node" ? facts.nodesById.get(id) : undefined;
  const service = scope === "service" ? facts.state.get("service", id) : undefined;
  // A run is reported as part of its owner.
  if (service !== undefined && ownerIdOf(service.spec) !== undefined) return [];
  const slots: SlotState[] = [];
  for (const slot of service ? readSlots(service, facts) : []) {
    slots.push(slot);
    yield;
  }
  const verdicts = detectors.flatMap((detector, index) => {
    if (detector.scope === "node") return node ? detector.detect(node, facts) : [];
    if (detector.scope === "service") return service ? detector.detect(service, facts, slots) : [];
    return subject === `swarm/${index}` ? detector.detect(facts) : [];
  });
  const objectId = (node ?? service)?.id;
  return verdicts.map((found) => {
    if ("undecided" in found) return found;
    if ("unlisted" in found) return { unlisted: toProblem(found.unlisted, objectId) };
    return { problem: toProblem(found, objectId), isQuiet: found.isQuiet === true };
  });
}

/** Runs every detector without pausing. */
export function findProblems(facts: SwarmFacts): readonly Problem[] {
  return listSubjects(facts).flatMap((subject) => {
    const steps = examine(subject, facts);
    let step = steps.next();
    while (!step.done) step = steps.next();
    return step.value.flatMap((found) => ("problem" in found ? found.problem : []));
  });
}
