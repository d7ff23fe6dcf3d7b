// Why a machine must not be deleted. Every reason completes a sentence that starts with the machine's name, and
// has a remedy after a semicolon if it can apply to a running node.

import type { Node } from "@swarmkit/proto/types";
import { isGlobal, isJob, isUpdatePaused, isUpdateUnderWay, replicasOf } from "@swarmkit/spec";
import { listStranded, noFreeHost } from "@swarmkit/spec/clusters";
import { findLoss, findNodeOf, isSticky, listDataOn } from "@swarmkit/spec/data-model";
import { findHome, findHomeOf, isOnOwnDisk } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { nodeMarkers, readLabel } from "@swarmkit/spec/labels";
import { isMoveOver, isWritableBind, moveRecords } from "@swarmkit/spec/local-data";
import { copyLeaseRecords } from "@swarmkit/spec/local-data-operations";
import type { Reason } from "@swarmkit/spec/problems";
import { containerRecords, escapeKey, locationRecords } from "@swarmkit/spec/records";
import { listRecordsOn } from "@swarmkit/spec/swarm-state";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { findStickyUser, hasAwaitedTask } from "../control/down-nodes.ts";
import { hostOf } from "../model/engine-support.ts";
import { budgetOf, startsFirst } from "../orchestrator/budget.ts";
import { machineRecords } from "../records/node-groups.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { isManager, isReady, type Machine } from "./census.ts";
import { listLiveTasks } from "./drain-progress.ts";

export class Protection {
  readonly #view: ReadView;

  constructor(view: ReadView) {
    this.#view = view;
  }

  explain({ isInDoubt, name, node }: Machine): Reason | undefined {
    if (node === undefined) {
      const hasJoined = isInDoubt || this.#view.find("node", { by: "name", name }).length > 0;
      return hasJoined ? { why: "has joined without its own token", remedy: "" } : undefined;
    }
    if (isManager(node))
      return {
        why: "is a manager",
        remedy: `run 'swarmctl node demote ${node.id}' if the swarm has enough other managers`,
      };
    if (isInDoubt)
      return { why: "has not reported its volumes since the swarm was recovered", remedy: "" };
    if (node.description !== undefined && swarmdVersionOf(node) === "")
      return {
        why: "runs Docker's agent, which does not report its volumes",
        remedy: `drain its node, and run 'swarmctl node rm --force ${node.id}'`,
      };
    const found = this.#explainData(node.id) ?? explainKeepLabel(node);
    if (found !== undefined || isReady(node)) return found ?? this.#explainMember(node.id);
    const why = this.#explainLost(node);
    return why === undefined ? undefined : { why, remedy: "" };
  }

  /** Why autoscaling leaves a node alone that a user could still have drained. */
  explainDisruption({ id }: Node): string | undefined {
    for (const task of listLiveTasks(this.#view, id)) {
      const service = this.#view.get("service", task.serviceId);
      if (service === undefined) continue;
      const { name } = service.spec.annotations;
      if (isJob(service.spec)) return `runs the job ${name}`;
      if (isGlobal(service.spec)) continue;
      if (isUpdateUnderWay(service) || isUpdatePaused(service))
        return `runs ${name}, whose update has not finished`;
      if (task.spec.container?.mounts.some(isWritableBind))
        return `runs ${name}, which can write to a host directory`;
      if (
        !startsFirst(this.#view, service, task) &&
        budgetOf(this.#view, service) >= replicasOf(service)
      )
        return `runs ${name}, which a drain would interrupt`;
    }
    return undefined;
  }

  #explainData(nodeId: string): Reason | undefined {
    const view = this.#view;
    const moveAway = `run 'swarmctl node drain --move-volumes ${nodeId}' to move the data of running services`;
    // `VolumeReports` asks the node whether its outdated copies have been written to.
    const isUp = (id: string): boolean => id !== nodeId && !isNodeLost(view.get("node", id));
    const copy = listDataOn(view, nodeId).volumes.find((it) => findLoss(view, it, { isUp }));
    if (copy !== undefined)
      return {
        why: `has the data of volume ${copy.name}`,
        remedy: `${moveAway}, and export and remove any volume that stays (see 'swarmctl volume ls --local')`,
      };
    const service = findStickyUser(view, nodeId);
    if (service !== undefined)
      return { why: `has the data of service ${service.spec.annotations.name}`, remedy: moveAway };
    for (const move of listRecords(view, moveRecords).values())
      if (!isMoveOver(move) && [move.sourceId, move.targetId].includes(nodeId))
        return { why: "is part of a volume move", remedy: "wait until the move has finished" };
    const [lease] = listRecordsOn(view, copyLeaseRecords, nodeId);
    if (lease !== undefined)
      return {
        why: `is part of the ${lease.operation} of volume ${lease.name}`,
        remedy: "wait until it has finished",
      };
    for (const { name, node } of listRecords(view, containerRecords).values())
      if (node === nodeId)
        return {
          why: `has the standalone container ${name}`,
          remedy: "create it again on another node if you need it, and remove this one",
        };
    return undefined;
  }

  /** Deleting the machine would end the member's wait, and put it on the host of another. */
  #explainMember(nodeId: string): Reason | undefined {
    const [member] = listStranded(this.#view, nodeId);
    return (
      member && {
        why: `has ${member.key}, and ${noFreeHost}`,
        remedy: `add a node, or run 'swarmctl service move ${member.key} NODE'`,
      }
    );
  }

  #explainLost(node: Node): string | undefined {
    const view = this.#view;
    if (hasAwaitedTask(view, node.id)) return "has a task that waits for it to return";
    // The node may have failed before it could report what a standalone container wrote.
    const reported = listDataOn(view, node.id).volumes.map(({ name }) => escapeKey(name));
    for (const [key, { nodes }] of listRecords(view, locationRecords))
      if (nodes.includes(node.id) && !reported.includes(key))
        return `may have the data of volume ${key.replaceAll("^", "")}`;
    const successor = view
      .find("node", { by: "all" })
      .find(
        (other) =>
          mayBeSameHost(node, other) && listRecordsOn(view, machineRecords, other.id).length === 0,
      );
    return successor && `may have rejoined as node ${successor.id}`;
  }
}

function explainKeepLabel({ id, spec }: Node): Reason | undefined {
  const why = readLabel(spec.annotations.labels, nodeMarkers.keep)?.replaceAll(";", ",");
  if (why === undefined) return undefined;
  return {
    why: `is marked to be kept (${why})`,
    remedy: `once it has no containers or files that you need, run 'swarmctl node update --label-rm ${nodeMarkers.keep} ${id}'`,
  };
}

/** Describes a host directory in which a project or a service with sticky volumes keeps data on the node. */
export function findHostData(view: ReadView, nodeId: string): string | undefined {
  const { directories, slots } = listDataOn(view, nodeId);
  for (const record of directories) {
    const { isWritable, path, service: name, stack } = record;
    const [service] = view.find("service", { by: "name", name });
    const home = service && findHomeOf(view, service.spec);
    if (home && findNodeOf(view, home)?.id === nodeId) return `${name} needs ${path}`;
    // Records outlive their services, so without this exception the label could never be removed.
    if (!service?.spec.replicated && view.get("node", nodeId)?.spec.availability === "DRAIN")
      continue;
    const isRelative = findHome(view, stack)?.relativePaths.includes(path);
    if (isRelative && isWritable && isOnOwnDisk(record))
      return `${name} has files in ${path}, so first move or remove that service and drain the node`;
  }
  for (const { serviceId } of slots) {
    const service = view.get("service", serviceId);
    const bind = service?.spec.task.container?.mounts.find(isWritableBind);
    if (service && bind && isSticky(view, service))
      return `${service.spec.annotations.name} has written to ${bind.source}`;
  }
  return undefined;
}

function mayBeSameHost(old: Node, other: Node): boolean {
  if ((other.meta.createdAt?.seconds ?? 0) < (old.meta.createdAt?.seconds ?? 0)) return false;
  const { addr } = old.status;
  return hostOf(other) === hostOf(old) || (addr !== "" && addr === other.status.addr);
}
