import type { Millis } from "../lib/time.ts";

/** Maximum number of concurrent proxied engine requests in the swarm. Each may buffer about 2 MiB for a slow reader. */
export const exchangesMax = 500;

/** Maximum number of forwarded connections in the swarm, in addition to those requests. */
export const forwardsMax = 500;

/** How long to wait for a node that is up to start listening. All agents have to reconnect after a leader change. */
export const connectMsMax: Millis = 5000;

/** How long to wait for a notified node to open its stream for an exchange. */
export const openMsMax: Millis = 10_000;
