import type { ApiCode } from "../lib/outcome.ts";

/** The failure categories that callers handle differently. */
export type ManagerFailureCode =
  | ApiCode
  /** The manager is reachable, but the leader to which it forwarded requests is gone. */
  | "leader-lost"
  /** This node has been removed from the swarm. */
  | "node-removed"
  /** The peer's certificate does not chain to this node's trust root. */
  | "untrusted-manager";

/** Why an agent's request to a manager failed. */
export interface ManagerFailure {
  readonly code: ManagerFailureCode;
  readonly message: string;
}
