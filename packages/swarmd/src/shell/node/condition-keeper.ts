// Summarizes the state of this node in one line for the host's administrator.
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
  #lacksEngine = false;

  /** Records that the node is waiting for an operator to accept it. */
  applied(nodeId: string): void {
    this.#applicantId = nodeId;
  }

  /** Records that the node has joined its swarm and is running tasks. */
  started(): void {
    this.#isStarted = true;
  }

  /** Passes the executor's description through. An executor that cannot describe itself cannot run tasks either. */
  async hear<Description>(description: Promise<Description>): Promise<Description> {
    try {
      const heard = await description;
      this.#lacksEngine = false;
      return heard;
    } catch (error) {
      this.#lacksEngine = true;
      throw error;
    }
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
    const lack = this.#lacksEngine ? "; cannot run tasks until Docker Engine is reachable" : "";
    return { isReady, text: `${place}${lack}`, raftProgress };
  }
}

function describeManager({ members, nodeId }: SwarmFacts): string {
  if (members === undefined) return "manager; not serving yet";
  const leader = members.find(({ isLeader }) => isLeader);
  if (leader?.nodeId === nodeId) return "manager; this node is the leader";
  if (leader !== undefined) return `manager; the leader is at ${leader.addr}`;
  if (members.length < 2) return "manager; no leader elected yet";
  return `manager; no leader: more than half of the ${members.length} managers must be running`;
}

function describeWorker({ managerAddress }: SwarmFacts): string {
  if (managerAddress === undefined) return "worker; no manager is reachable, tasks keep running";
  return `worker; connected to the manager at ${managerAddress}`;
}
