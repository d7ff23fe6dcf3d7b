// Summarizes the state of this node in one line for the host's administrator.

import { type HostFault, isEngineFault } from "@swarmkit/spec/fitness";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import type { NodeCondition } from "../../core/node/service-report.ts";

export interface SwarmFacts {
  readonly nodeId: string;
  readonly isManager: boolean;
  /** The Raft members; undefined unless a manager is serving on this node. */
  readonly members: readonly ClusterMember[] | undefined;
  /** The manager that assigns this node's tasks; undefined while there is no session. */
  readonly managerAddress: string | undefined;
  readonly raftProgress: number | undefined;
}

export class ConditionKeeper {
  #applicantId = "";
  #isStarted = false;
  #faults: () => readonly HostFault[] = () => [];

  /** Records that the node is waiting for an operator to accept it. */
  applied(nodeId: string): void {
    this.#applicantId = nodeId;
  }

  /** Records that the node has joined its swarm and is running tasks. */
  started(): void {
    this.#isStarted = true;
  }

  get faults(): readonly HostFault[] {
    return this.#faults();
  }

  follow(faults: () => readonly HostFault[]): void {
    this.#faults = faults;
  }

  /** `swarm` is undefined until the node has joined a swarm. */
  look(swarm: SwarmFacts | undefined): NodeCondition {
    const raftProgress = swarm?.raftProgress;
    if (swarm === undefined && this.#applicantId !== "") {
      const text = `waiting to be accepted: run swarmctl node accept ${this.#applicantId} on a manager`;
      return { isReady: true, text, raftProgress };
    }
    const isReady = this.#isStarted;
    if (swarm === undefined || !isReady) return { isReady, text: "starting", raftProgress };
    const place = swarm.isManager ? describeManager(swarm) : describeWorker(swarm);
    return { isReady, text: `${place}${describeFaults(this.#faults())}`, raftProgress };
  }
}

function describeFaults(faults: readonly HostFault[]): string {
  if (faults.some(isEngineFault)) return "; cannot run tasks until Docker Engine is reachable";
  return faults.map(({ kind }) => `; host fault: ${kind}`).join("");
}

function describeManager({ members, nodeId }: SwarmFacts): string {
  if (members === undefined) return "manager; not serving yet";
  const leader = members.find(({ isLeader }) => isLeader);
  if (leader?.nodeId === nodeId) return "manager; this node is the leader";
  if (leader !== undefined) return `manager; the leader is at ${leader.addr}`;
  if (members.length < 2) return "manager; no leader elected yet";
  return `manager; no leader known: more than half of the ${members.length} managers, including the leader, must be reachable, and this node's disk must respond`;
}

function describeWorker({ managerAddress }: SwarmFacts): string {
  if (managerAddress === undefined) return "worker; no manager is reachable, tasks keep running";
  return `worker; connected to the manager at ${managerAddress}`;
}
