// The log broker's errors. Where SwarmKit has the same error, its wording is used, because clients display it.
import type {
  LogSelector,
  LogSubscriptionOptions,
  SubscribeLogsRequest,
} from "@swarmkit/proto/types";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { subscriptionsMax } from "./limits.ts";

export const subscriptionIdMissing: Refusal = refuse("invalid-argument", "missing subscription ID");
export const subscriptionUnknown: Refusal = refuse("not-found", "unknown subscription ID");
export const subscriptionChanged: Refusal = refuse(
  "invalid-argument",
  "different subscription IDs in the same session",
);
/** The forwarding manager or the client may retry the request on the next leader. */
export const brokerStopped: Refusal = refuse("not-leader", "broker is not running");
export const listenerReplaced: Refusal = refuse(
  "aborted",
  "replaced by a newer stream from the same node",
);
export const nodeLost: Refusal = refuse("aborted", "this node is marked as down: register again");

export function foreignNode(expected: string, received: string): Refusal {
  return refuse("permission-denied", `invalid NodeID: expected=${expected};received=${received}`);
}

export function foreignTask(taskId: string): Refusal {
  const message = `invalid TaskID: task ${taskId} does not belong to this subscription and node`;
  return refuse("permission-denied", message);
}

/** Validates a subscription request and fills in default options. */
export function checkRequest({ selector, options }: SubscribeLogsRequest): Outcome<{
  readonly selector: LogSelector;
  readonly options: LogSubscriptionOptions;
}> {
  if (selector === undefined) {
    return refuse("invalid-argument", "log selector must be provided");
  }
  const { serviceIds, nodeIds, taskIds } = selector;
  if (serviceIds.length + nodeIds.length + taskIds.length === 0) {
    return refuse("invalid-argument", "log selector must not be empty");
  }
  if ((options?.tail ?? 0) > 0) {
    const message = "tail relative to start of logs not supported: use -1-n for the last n lines";
    return refuse("invalid-argument", message);
  }
  // SwarmKit's agents crash if the options are missing.
  return succeed({ selector, options: options ?? { streams: [], follow: false, tail: 0 } });
}

export const tooManySubscriptions: Refusal = refuse(
  "resource-exhausted",
  `the limit of ${subscriptionsMax} concurrent log subscriptions has been reached: try again when some have finished`,
);
