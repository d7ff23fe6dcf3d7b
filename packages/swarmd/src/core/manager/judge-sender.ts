// Detects cloned managers: machines that share a state directory's contents, for example because they were created from
// a VM template. Clones are the same Raft member. If both took part, that member could vote for two leaders in one
// term, and entries acknowledged by one clone would be missing from the other's log.
//
// The Raft log, which all managers share, records each member's address. The process that responds at that address is
// the member, and any other process that uses its ID is a clone. If nothing responds there, the member may have moved,
// so the sender is accepted. Two cases cannot be detected: clones of a swarm's only manager, since no other manager
// sees both, and clones that never run at the same time.

/** The process that responds at a member's address. */
export interface Answerer {
  readonly processId: string;
  /** Whether the process has responded since the sender connected. A host that loses power leaves a stale connection. */
  readonly isAnswering: boolean;
}

export type SenderVerdict =
  | "member"
  /** Decide again after probing the process at the member's address. */
  | "unclear"
  | "copy";

/** Decides whether the sender of Raft messages is the member that it claims to be. */
export function judgeSender(processId: string, answerer: Answerer | undefined): SenderVerdict {
  if (answerer === undefined || answerer.processId === processId) return "member";
  return answerer.isAnswering ? "copy" : "unclear";
}
