// The members of a cluster have each other's data, so a restore is rarely the way to repair one of them.

import type { Service } from "@swarmkit/proto/types";
import { adviseAcceptance, nameRisk } from "@swarmkit/spec/admission";
import {
  isRestoreActive,
  isRestoreWatched,
  restoreRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { adviseOnLostMember, listMembers, type Member } from "@swarmkit/spec/clusters";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { isAvailable } from "@swarmkit/spec/health";
import { formatShellLine, nameSome } from "@swarmkit/spec/parse";
import { stackOf } from "@swarmkit/spec/stack";
import { findRecord } from "@swarmkit/spec/swarm-state";
import { serviceName } from "@swarmkit/spec/text";
import type { ReadView } from "../../store/types.ts";
import type { Review } from "../project-directory.ts";
import type { RestoreRequest } from "./restore-types.ts";

export function reviewCluster({ view, service, restore }: RestoreRequest): Review {
  const risk = nameRisk("replace", serviceName(service), "cluster");
  const isDecided = restore.isRecovery || restore.acceptedRisks.includes(risk);
  const objection = isDecided ? undefined : findObjection(view, service);
  if (objection === undefined) return { notes: [], openRisks: [], error: "" };
  return { notes: [], openRisks: [risk], error: `${objection}; ${adviseAcceptance([risk])}` };
}

function findObjection(view: ReadView, service: Service): string | undefined {
  const members = listMembers(view, service);
  const isLost = ({ nodeId }: Member): boolean =>
    nodeId !== "" && isNodeLost(view.get("node", nodeId));
  const serving = members.filter(
    (it) => !isLost(it) && it.tasks.some(({ status }) => isAvailable(status)),
  );
  const lost = members.find(isLost);
  if (lost !== undefined && 2 * serving.length > members.length)
    return `the cluster still has its majority, whose later writes the backup would replace; to replace only ${lost.key}, ${adviseOnLostMember(lost.key)}`;
  const others = serving.filter((it) => !isRestoring(view, it.service));
  if (others.length === 0) return undefined;
  const stack = stackOf(service);
  const unsaved = others.filter(
    (it) => !findRecord(view, statusRecords, serviceName(it.service))?.savedAt,
  );
  const remedy =
    unsaved.length > 0
      ? `scale the services of ${nameSome(unsaved.map(({ key }) => key))} to 0, because they have no backups, and after the restore let them join again without their data`
      : stack
        ? `run '${formatShellLine(["swarmctl", "backup", "restore", "--stack", stack, "--at", "TIME"])}'`
        : "scale all members to 0, restore each, and scale them up";
  return `the other members of its cluster (${nameSome(others.map(({ key }) => key))}) keep their data, so this one may copy that again, or refuse to start; to restore the whole cluster, ${remedy}`;
}

function isRestoring(view: ReadView, service: Service): boolean {
  const restore = findRecord(view, restoreRecords, serviceName(service));
  return restore !== undefined && (isRestoreActive(restore) || isRestoreWatched(restore));
}
