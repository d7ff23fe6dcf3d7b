// Decides whether a node starts its agent or its manager first, and when it must refuse to start.

/** The facts about a node after it has joined its swarm. */
export interface StartFacts {
  /** Whether the node's certificate has the manager role. */
  readonly isManager: boolean;
  /** The user requires this node to be a manager (`--manager`). */
  readonly mustBeManager: boolean;
  /** The node has run its agent before, so some of its tasks may still be running. */
  readonly hasServed: boolean;
  readonly hasLog: boolean;
  /** The node was given the manager role and has not created a Raft log yet. */
  readonly isJoining: boolean;
  /** The user specified a manager to join (`--join-addr`). */
  readonly hasJoinAddress: boolean;
  /** The manager starts a new Raft group without the other managers (`--force-new-cluster`). */
  readonly forcesNewCluster: boolean;
}

export type StartPlan =
  | { readonly kind: "refuse"; readonly why: "not-a-manager" | "lost-log" }
  /** Start the agent first, so that tasks do not wait while the manager replays a long log. */
  | {
      readonly kind: "agent-first";
      /** False if the manager's first start may fail and be retried while tasks keep running. */
      readonly awaitsManager: boolean;
    }
  /** Start the manager first, so that the agent connects only to the manager in this process. */
  | { readonly kind: "manager-first" };

export function planStart(facts: StartFacts): StartPlan {
  const { forcesNewCluster, hasJoinAddress, hasLog, hasServed, isJoining, isManager } = facts;
  if (!isManager) {
    if (facts.mustBeManager) return { kind: "refuse", why: "not-a-manager" };
    return { kind: "agent-first", awaitsManager: false };
  }
  // Initializing a new swarm here would hide the loss of the log.
  const isLogLost = hasServed && !hasLog && !hasJoinAddress && !isJoining;
  if (isLogLost) return { kind: "refuse", why: "lost-log" };
  // When a manager starts a new Raft group, its agent must not register with the former managers.
  if (!hasServed || forcesNewCluster) return { kind: "manager-first" };
  return { kind: "agent-first", awaitsManager: hasJoinAddress || !isJoining };
}
