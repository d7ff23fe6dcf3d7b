import type { Millis } from "../lib/time.ts";

/** Maximum number of concurrent subscriptions. Each one that follows logs is checked against every task change. */
export const subscriptionsMax = 1000;

/**
 * How long to wait for a node that is up to start listening. All agents reconnect after a leader change, and a node
 * should not be reported missing just because it has not reconnected yet.
 */
export const connectMsMax: Millis = 5000;

/**
 * Inactivity timeout for a node's output when logs are not followed. Time spent waiting for a slow reader is not
 * counted.
 */
export const silenceMsMax: Millis = 30_000;

/** Maximum number of attempts for a node that disconnects before sending anything. Unlimited when logs are followed. */
export const attemptsMax = 3;

/** Delay before resubscribing to a node whose followed log stream was interrupted. */
export const askAgainDelayMs: Millis = 1000;

/** Maximum number of tasks that a subscription caches per node. Older ones are looked up in the store. */
export const tasksPerNodeMax = 1000;

/**
 * Maximum total length of the reasons listed in the final warning, in characters. Further reasons are only counted. The
 * warning is sent in HTTP/2 headers, which many clients limit to 64 KiB, and one character can take nine bytes there.
 */
export const reasonCharactersMax = 5000;

/** Maximum number of tasks listed in one reason. Further tasks are only counted. */
export const namedTasksMax = 10;

/** Maximum length of a node's error message about a task's log, in characters. */
export const noteCharactersMax = 300;
