// One group's machines and their nodes, as they are in one state of the store.
import type { Node } from "@swarmkit/proto/types";
import { mayBeRunning } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import {
  type GroupRecord,
  type MachinePhase,
  type MachineRecord,
  machineRecords,
} from "../records/node-groups.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

export interface Machine extends MachineRecord {
  readonly node: Node | undefined;
}

export interface Member extends MachineRecord {
  readonly node: Node;
}

export class Census {
  readonly view: ReadView;
  readonly group: GroupRecord;
  readonly machines: readonly Machine[];

  constructor(view: ReadView, group: GroupRecord) {
    this.view = view;
    this.group = group;
    this.machines = [...listRecords(view, machineRecords, `${group.name}-`).values()]
      .filter(({ groupId }) => groupId === group.id)
      .map((machine) => ({ ...machine, node: view.get("node", machine.nodeId) }));
  }

  /** The number of machines that count toward the group's limits. */
  get size(): number {
    return this.inPhase("joining", "member").length;
  }

  /** A group that may be empty first creates one node, to learn what fits on it. */
  get min(): number {
    const { max, min, template } = this.group;
    return template === "" && max > 0 ? Math.max(min, 1) : min;
  }

  inPhase(...phases: readonly MachinePhase[]): readonly Machine[] {
    return this.machines.filter(({ phase }) => phases.includes(phase));
  }

  withNodes(...phases: readonly MachinePhase[]): readonly Member[] {
    return this.inPhase(...phases).filter((machine): machine is Member => !!machine.node);
  }

  /**
   * Returns the affected workers if they are several, include one of the group's, and are over a third of the group
   * or of the swarm. A partition is then more likely than so many dead machines. That makes no difference to a removal,
   * which deletes the machines whether or not they are dead.
   */
  findOutage(isAffected: (node: Node) => boolean): readonly Node[] | undefined {
    const own = this.withNodes("member", "draining", "kept").map(({ node }) => node);
    if (this.group.state === "removing" || !own.some(isAffected)) return undefined;
    for (const nodes of [own, this.view.find("node", { by: "role", role: "WORKER" })]) {
      const workers = nodes.filter((node) => node.description && !isManager(node));
      // A node that was drained first is down on purpose.
      const affected = workers.filter((it) => isAffected(it) && it.spec.availability !== "DRAIN");
      if (affected.length > Math.max(1, workers.length / 3)) return affected;
    }
    return undefined;
  }
}

/** Includes nodes that are being promoted or demoted. */
export function isManager({ role, spec }: Node): boolean {
  return role === "MANAGER" || spec.desiredRole === "MANAGER";
}

export function isReady(node: Node | undefined): boolean {
  return judgeFitness(node).placement !== "closed";
}

export function isDown(node: Node | undefined): boolean {
  return node?.status.state === "DOWN";
}

/** Whether the node is down, or would be if most others had not fallen silent too. */
export function isSilent(node: Node | undefined): boolean {
  return isDown(node) || judgeFitness(node).contact === "outage";
}

/** Whether the node can start no task, and runs no replica that deleting its machine would stop. */
export function isUseless(view: ReadView, node: Node | undefined): boolean {
  if (node === undefined || !judgeFitness(node).isDisabled) return false;
  return view
    .find("task", { by: "node", nodeId: node.id })
    .every((task) => !mayBeRunning(task) || view.get("service", task.serviceId)?.spec.global);
}

/** Whether a user has drained or paused the node. */
export function isInMaintenance({ node, phase }: Machine): boolean {
  return phase === "member" && node !== undefined && node.spec.availability !== "ACTIVE";
}
