// The rule about services that control or watch their node's engine.

import { findHomeOf } from "../local-data/directories.ts";
import { selectCaused } from "./data/volume-rules.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";

const engineSocket = /\/(docker|podman)\.sock$/;

/** Only a manager's engine answers for the swarm, so a service that is constrained to the managers may use any of them. */
export function findWanderingSocket(change: ProposedService, proposal: Proposal): Objections {
  return selectCaused(change, proposal, (spec) => {
    const { container, placement } = spec.task;
    const socket = container?.mounts.find(
      (it) => it.type === "BIND" && engineSocket.test(it.source),
    );
    if (socket === undefined || spec.replicated === undefined || findHomeOf(proposal.state, spec))
      return [];
    const isOnManagers = placement?.constraints.some((it) =>
      /^\s*node\.role\s*(==\s*manager|!=\s*worker)\s*$/i.test(it),
    );
    if (isOnManagers || proposal.eligibleNodes(spec).size < 2) return [];
    return [
      {
        reason: `service ${change.name} mounts ${socket.source} and can run on several nodes, so it sees the containers of an arbitrary one`,
        remedy:
          "name its node with the constraint node.hostname==NODE, use node.role==manager if it needs the swarm's API, or run it on every node in global mode",
      },
    ];
  });
}
