// Classifies failed calls whose gRPC code is ambiguous. SwarmKit managers distinguish these errors only by their
// message, so the messages are matched here and the rest of the code uses the resulting value.
import type { ApiCode } from "../../../core/lib/outcome.ts";
import { UntrustedServerError } from "../../tls/peer-chain.ts";
import type { RpcError } from "../rpc-error.ts";

export type FailureMeaning =
  /** The leader was lost, but the manager that received the call is still running. */
  | "leader-lost"
  /** The calling node has been removed from the swarm. */
  | "node-removed"
  /** The client has no valid certificate and therefore needs a join token. */
  | "token-needed"
  /** The manager's certificate does not chain to the client's CA. Nothing was sent. */
  | "untrusted-manager";

interface Saying {
  readonly code: ApiCode;
  readonly text: string;
  readonly meaning: FailureMeaning;
}

/**
 * Prefix of the error that a manager returns when the leader is lost during a forwarded call. Released agents match it.
 */
export const leaderLost = "the leader's answer was lost";

const sayings: readonly Saying[] = [
  { code: "unavailable", text: leaderLost, meaning: "leader-lost" },
  // The same code is used when the certificate's role does not allow the call.
  { code: "permission-denied", text: "was removed from swarm", meaning: "node-removed" },
  // The same code is used for a malformed request.
  { code: "invalid-argument", text: "join token", meaning: "token-needed" },
];

/**
 * Returns undefined if the code needs no interpretation. A forwarding manager that was itself removed gets the same
 * error as a removed client, so if the client's `nodeId` is given, the message must name that node.
 */
export function meaningOf(
  { cause, code, message }: RpcError,
  nodeId?: string,
): FailureMeaning | undefined {
  if (cause instanceof UntrustedServerError) return "untrusted-manager";
  const saying = sayings.find((known) => known.code === code && message.includes(known.text));
  const isOther = nodeId !== undefined && !message.includes(`node ${nodeId} `);
  return saying?.meaning === "node-removed" && isOther ? undefined : saying?.meaning;
}
