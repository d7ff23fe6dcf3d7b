// Why a machine must not be deleted. Every reason completes a sentence that starts with the machine's name.
import type { Node, Task } from "@swarmkit/proto/types";
import {
  isGlobal,
  isJob,
  isTerminal,
  isUpdatePaused,
  isUpdateUnderWay,
  replicasOf,
} from "@swarmkit/spec";
import { isGateway } from "@swarmkit/spec/gateway";
import {
  isHeldBy,
  isMoveOver,
  isWritableBind,
  moveRecords,
  splitList,
  withRivals,
} from "@swarmkit/spec/local-data";
import { containerRecords, copyRecords, escapeKey, locationRecords } from "@swarmkit/spec/records";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { findStickyUser, hasAwaitedTask } from "../control/down-nodes.ts";
import { hostOf } from "../model/engine-support.ts";
import { budgetOf, startsFirst } from "../orchestrator/mover/budget.ts";
import { machineRecords } from "../records/node-groups.ts";
import { listRecords } from "../records/records.ts";
import { findCurrent, listCopies, listRecordsOn } from "../records/volume-copies.ts";
import type { ReadView } from "../store/types.ts";
import { isManager, isReady, type Machine } from "./census.ts";

export class Protection {
  readonly #view: ReadView;

  constructor(view: ReadView) {
    this.#view = view;
  }

  explain({ isInDoubt, name, node }: Machine): string | undefined {
    if (node === undefined) {
      const hasJoined = this.#view.find("node", { by: "name", name }).length > 0;
      return hasJoined ? "has joined without its own token" : undefined;
    }
    if (isManager(node)) return "is a manager";
    if (isInDoubt) return "has not reported its volumes since the swarm was recovered";
    if (node.description !== undefined && swarmdVersionOf(node) === "")
      return "runs Docker's agent, which does not report its volumes";
    return this.#explainData(node.id) ?? (isReady(node) ? undefined : this.#explainLost(node));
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
      if (!startsFirst(this.#view, service, task) && budgetOf(service) >= replicasOf(service))
        return `runs ${name}, which a drain would interrupt`;
    }
    return undefined;
  }

  #explainData(nodeId: string): string | undefined {
    const view = this.#view;
    const copy = listRecordsOn(view, copyRecords, nodeId).find(
      ({ name, presence }) =>
        presence !== "missing" &&
        findCurrent(view, listCopies(view, name))
          .flatMap(withRivals)
          // An outdated copy is the best one left if its successor is gone.
          .some((it) => isHeldBy(it, nodeId) || it.holders.length === 0),
    );
    if (copy !== undefined) return `has the data of volume ${copy.name}`;
    const service = findStickyUser(view, nodeId);
    if (service !== undefined) return `has the data of service ${service.spec.annotations.name}`;
    for (const move of listRecords(view, moveRecords).values())
      if (!isMoveOver(move) && [move.sourceId, move.targetId].includes(nodeId))
        return "is part of a volume move";
    for (const { name, node } of listRecords(view, containerRecords).values())
      if (node === nodeId) return `has the standalone container ${name}`;
    return undefined;
  }

  #explainLost(node: Node): string | undefined {
    const view = this.#view;
    if (hasAwaitedTask(view, node.id)) return "has a task that waits for it to return";
    // The node may have failed before it could report what a standalone container wrote.
    const reported = listRecordsOn(view, copyRecords, node.id).map(({ name }) => escapeKey(name));
    for (const [key, { nodes }] of listRecords(view, locationRecords))
      if (splitList(nodes).includes(node.id) && !reported.includes(key))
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

function mayBeSameHost(old: Node, other: Node): boolean {
  if ((other.meta.createdAt?.seconds ?? 0) < (old.meta.createdAt?.seconds ?? 0)) return false;
  const { addr } = old.status;
  return hostOf(other) === hostOf(old) || (addr !== "" && addr === other.status.addr);
}

/** Omits the gateway's proxy, which a drain does not stop. */
export function listLiveTasks(view: ReadView, nodeId: string): readonly Task[] {
  return view
    .find("task", { by: "node", nodeId })
    .filter((task) => !isTerminal(task.status.state) && !isGateway(task.serviceAnnotations));
}

/** Whether the node has neither tasks nor attached cluster volumes. */
export function isVacant(view: ReadView, nodeId: string): boolean {
  return (
    listLiveTasks(view, nodeId).length === 0 &&
    !view
      .find("volume", { by: "all" })
      .some(({ publishStatus }) => publishStatus.some((status) => status.nodeId === nodeId))
  );
}
