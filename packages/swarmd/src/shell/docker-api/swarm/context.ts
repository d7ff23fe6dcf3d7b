import type { LeaveSwarmRequest, LeaveSwarmResponse } from "@swarmkit/proto/types";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { EngineCall, EngineReply } from "../../manager/api/engine-api.ts";
import type { ManagerApi } from "../../manager/api/manager-api.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";
import { SwarmClient } from "./swarm-client.ts";

/** What the Docker API needs from the local node. */
export interface DockerApiNode {
  /** Returns the manager in this process while it accepts requests. */
  readonly manager: () => ManagerApi | undefined;
  readonly status: () => NodeFacts;
  /** Sends a request to this host's Docker Engine. Undefined if the node has none. */
  readonly engine?: ((call: EngineCall, signal: AbortSignal) => Promise<EngineReply>) | undefined;
  /** Removes the node from its swarm, after which the process exits. */
  readonly leave: (request: LeaveSwarmRequest) => Promise<Outcome<LeaveSwarmResponse>>;
}

export interface NodeFacts {
  readonly nodeId: string;
  /** `host:port` of each manager that the node knows. */
  readonly managers: readonly string[];
  readonly isManager: boolean;
}

/** Returns a client for one request. Docker clients match the error message exactly. */
export function openSwarm(node: DockerApiNode, call: ApiCall): SwarmClient {
  const manager = node.manager();
  if (manager === undefined) {
    const remedy =
      "Please run this command on a manager node or promote the current node to a manager.";
    const rule = "Worker nodes can't be used to view or modify cluster state.";
    throw new ApiProblem(503, `This node is not a swarm manager. ${rule} ${remedy}`);
  }
  return new SwarmClient(manager, call);
}
