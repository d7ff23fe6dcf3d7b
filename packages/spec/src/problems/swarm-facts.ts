import type { CertificateStatus, Node } from "@swarmkit/proto/types";
import { compareText } from "../index.ts";
import type { SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { hasPortProblem } from "./taken-ports.ts";

export interface SwarmSources {
  /** The leader runs a detector again when something that it has read here changes. */
  readonly state: SwarmState;
  readonly nowMs: number;
  /** With the managers' Raft status, which the nodes in `state` may lack. */
  readonly nodes: readonly Node[];
  /** Set for a deployer, to whom the records of the whole swarm seem not to exist. */
  readonly isPartial?: boolean;
  /** Includes what `state` hides from a user, so a problem must name none of its objects. */
  readonly wholeState?: SwarmState;
  /** Empty without a gateway. */
  readonly listCertificates?: () => readonly CertificateStatus[];
  readonly listNodeGroups?: () => readonly Record<"id" | "name" | "error" | "warning", string>[];
}

/** What detectors know: one state of the swarm, at one time. The nodes are sorted by name. */
export interface SwarmFacts extends SwarmSources {
  readonly nodesById: ReadonlyMap<string, Node>;
  readonly nodesWithPortProblems: readonly Node[];
}

export function toSwarmFacts(sources: SwarmSources): SwarmFacts {
  const nodes = sources.nodes.toSorted((left, right) =>
    compareText(nodeName(left), nodeName(right)),
  );
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  return { ...sources, nodes, nodesById, nodesWithPortProblems: nodes.filter(hasPortProblem) };
}
