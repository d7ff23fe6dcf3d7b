// A candidate counts votes until it has a majority or hears from a new leader (§5.2). A pre-candidate does the same
// with pre-votes.
import { countVote } from "./election.ts";
import type { Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { stepFollower } from "./step-follower.ts";

/** Handles a message from the current term or, on a pre-candidate, a pre-vote response for the next term. */
export function stepCandidate(raft: Raft, message: Message): void {
  switch (message.type) {
    case "vote-response":
      if (raft.role === "candidate") countVote(raft, message.from, message.granted);
      return;
    case "pre-vote-response":
      if (raft.role === "pre-candidate") countVote(raft, message.from, message.granted);
      return;
    case "append":
    case "heartbeat":
    case "snapshot":
      raft.becomeFollower(message.term, message.from);
      stepFollower(raft, message);
      return;
    case "vote":
    case "pre-vote":
    case "append-response":
    case "heartbeat-response":
    case "timeout-now":
    case "transfer-leader":
    case "read-index":
    case "read-index-response":
      return;
  }
}
