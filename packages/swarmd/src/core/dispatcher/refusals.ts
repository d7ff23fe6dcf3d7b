// The dispatcher's errors. Where SwarmKit has the same error, its wording is used, because tools and log readers
// recognize it.
import { type Refusal, refuse } from "../lib/outcome.ts";
import { sessionsMax, sparesMax } from "./limits.ts";

export const nodeNotFound: Refusal = refuse("unknown", "node not found");
export const nodeNotRegistered: Refusal = refuse("not-found", "node not registered");
export const sessionInvalid: Refusal = refuse("invalid-argument", "session invalid");
export const dispatcherStopped: Refusal = refuse("aborted", "dispatcher is stopped");
export const mustDisconnect: Refusal = refuse("aborted", "node must disconnect");
export const streamReplaced: Refusal = refuse(
  "aborted",
  "replaced by a newer stream for the same session",
);
export const foreignTask: Refusal = refuse(
  "permission-denied",
  "cannot update a task not assigned this node",
);
export const tooManySessions: Refusal = refuse(
  "resource-exhausted",
  `this manager has reached its limit of ${sessionsMax} sessions: remove unused nodes`,
);

export const tooManySpares: Refusal = refuse(
  "resource-exhausted",
  `this node already has ${sparesMax} clones: empty their state directories and rejoin them to the swarm`,
);

export function tooManyRegistrations(nodeId: string): Refusal {
  return refuse("unavailable", `node ${nodeId} exceeded rate limit count of registrations`);
}
