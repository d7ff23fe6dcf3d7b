// The errors returned to clients when a request cannot be proxied to a node's engine.
import type { EngineRefusal, Node } from "@swarmkit/proto/types";
import { swarmdVersionOf, usesGossip } from "@swarmkit/spec/swarmd-version";
import { type ApiCode, type Refusal, refuse } from "../lib/outcome.ts";
import { knowsStandalone } from "../model/engine-support.ts";
import { exchangesPerNodeMax } from "./engine-limits.ts";
import { exchangesMax, openMsMax } from "./limits.ts";

export const exchangeUnknown: Refusal = refuse(
  "not-found",
  "the proxied request is no longer active",
);
/** The forwarding manager or the client may retry the request on the next leader. */
export const notLeading: Refusal = refuse("not-leader", "this manager is not the leader");
export const leaderLost: Refusal = refuse(
  "unavailable",
  "the connection to the engine was closed because the swarm leader changed: try again",
);
export const listenerReplaced: Refusal = refuse(
  "aborted",
  "replaced by a newer stream from the same node",
);
export const nodeLost: Refusal = refuse("aborted", "this node is marked as down: register again");

export const tooManyExchanges: Refusal = refuse(
  "resource-exhausted",
  `the swarm has reached its limit of ${exchangesMax} concurrent engine requests: try again when some have finished`,
);

export function tooManyOfNode(node: string): Refusal {
  const message = `${node} has reached its limit of ${exchangesPerNodeMax} concurrent engine requests`;
  return refuse("resource-exhausted", `${message}: try again when some have finished`);
}

export function tooManyForwards(holder: string, max: number): Refusal {
  const message = `${holder} has reached its limit of ${max} forwarded connections`;
  return refuse("resource-exhausted", message);
}

export function nodeUnknown(nodeId: string): Refusal {
  return refuse("not-found", `node ${nodeId} not found`);
}

export function wentAway(node: string): Refusal {
  return refuse("unavailable", `${node} disconnected during the request`);
}

export function didNotOpen(node: string): Refusal {
  return refuse("unavailable", `${node} did not respond within ${openMsMax / 1000} s`);
}

/**
 * Returns the reason why the node's engine is unavailable, based on its description and state, or undefined if it is
 * available.
 */
export function checkEngineAvailable(node: Node): Refusal | undefined {
  const name = nameOf(node);
  const { engineVersion = "" } = node.description?.engine ?? {};
  if (["process", "fake"].includes(engineVersion)) {
    const message = `${name} has no Docker Engine: it runs tasks as plain processes`;
    return refuse("failed-precondition", message);
  }
  if (node.status.state === "DOWN") return refuse("unavailable", `${name} is down`);
  if (usesGossip(node)) {
    const message = `${name} runs Docker's own agent, which does not allow remote access to its engine`;
    return refuse("failed-precondition", message);
  }
  return undefined;
}

/** Returns the error for a node that is up but not listening for exchanges. */
export function doesNotListen(node: Node): Refusal {
  const name = nameOf(node);
  if (swarmdVersionOf(node) === "") {
    const message = `${name} runs an agent that does not allow remote access to its engine`;
    return refuse("failed-precondition", `${message}: upgrade swarmd on that node`);
  }
  // A node that has just failed is still ready until its heartbeat expires.
  const check = "check that swarmd is running on that node and can reach the managers";
  const remedy = knowsStandalone(node)
    ? check
    : `${check}; if it is, upgrade swarmd on that node and on all managers`;
  return refuse(
    "unavailable",
    `${name} has no connection to the leader for proxying engine requests: ${remedy}`,
  );
}

/** Formats a node for error messages, with both its hostname and its ID. */
export function nameOf({ id, description }: Node): string {
  const hostname = description?.hostname ?? "";
  return hostname === "" ? `node ${id}` : `node ${hostname} (${id})`;
}

const codeOfReason: Readonly<Record<string, ApiCode>> = {
  NOT_LET_THROUGH: "permission-denied",
  NODE_BUSY: "resource-exhausted",
};

/** Converts the error that a node sent instead of a response. */
export function saidByNode({ reason, message }: EngineRefusal): Refusal {
  return refuse(codeOfReason[reason] ?? "unavailable", message);
}
