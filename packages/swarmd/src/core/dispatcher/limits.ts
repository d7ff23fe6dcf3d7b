// The dispatcher's limits and timing constants. Those visible to agents match SwarmKit's (manager/dispatcher).
import type { Millis } from "../lib/time.ts";

/** The heartbeat period used when the cluster object has no valid one. */
export const heartbeatPeriodMsDefault: Millis = 5000;

/**
 * Maximum heartbeat rate across all nodes. Above 2,000 nodes at 5 s, the period is lengthened. With 20,000 nodes,
 * detecting a silent node takes two and a half minutes, unless its connection closes first.
 */
export const heartbeatsPerSecondMax = 400;

/** An overloaded manager halves the heartbeat rate, at most once per this interval. */
export const overloadWindowMs: Millis = 10_000;

/**
 * After this long without overload, the manager doubles the rate again. The interval is long because probing has a
 * cost.
 */
export const recoveryWindowMs: Millis = 60_000;

/** Overload lengthens the heartbeat period by at most this factor, and to at most one minute. */
export const overloadFactorMax = 16;
export const heartbeatPeriodMsOverloaded: Millis = 60_000;

/** Maximum jitter applied to each heartbeat period, so that agents do not all send heartbeats at once. */
export const heartbeatJitterMsMax: Millis = 500;

/** Maximum jitter as a fraction of the period, so that it does not dominate short periods. */
export const heartbeatJitterShareMax = 0.1;

/**
 * Heartbeats are aligned to multiples of this step, because handling them in groups takes 25% less CPU time per
 * heartbeat. At 400 per second, each group has 40. The step is also capped at a fraction of the period.
 */
export const heartbeatStepMsMax: Millis = 100;
export const heartbeatStepShareMax = 0.02;

/**
 * Number of silent periods after which a node is marked DOWN. The check runs at the next multiple of `silenceStepMs`.
 */
export const gracePeriods = 3;
export const silenceStepMs: Millis = 250;

/** When one node times out, those that were cut off with it have been silent for about two periods or more. */
export const overduePeriods = 1.4;

/** The number of grace periods after a leader change, when agents still have to find the new leader. */
export const gracePeriodsUnknown = 6;

/** The number of silent periods for a node that has announced a restart: one minute by default. */
export const restartPeriods = 12;

/**
 * Minimum time allowed per node for reconnecting after a leader change. All nodes reconnect at once, and each session
 * costs the manager a handshake and several requests: a few milliseconds on a CPU that may be shared.
 */
export const reconnectMsPerNode: Millis = 10;

/**
 * Minimum total time allowed for reconnecting. An agent may back off for 8 s (as in SwarmKit) before it even connects.
 */
export const reconnectMsMin: Millis = 10_000;

/**
 * The deadline is extended while other nodes keep reconnecting within `reconnectMsMin`, up to this much time per node.
 */
export const reconnectMsPerNodeMax: Millis = 50;

/**
 * The number of nodes that a new leader marks UNKNOWN per batch, and the interval between batches. In a large swarm,
 * most nodes reconnect before their batch, which saves the write.
 */
export const unknownNodesMax = 100;
export const unknownNodesMs: Millis = 500;

/** How many heartbeat periods the leader waits for nodes that have timed out together: 3 minutes by default. */
export const outagePeriods = 36;

/** How long after one node's return from an outage the next may follow: a connection timeout and a full backoff. */
export const stragglerMs: Millis = 20_000;

/** A timer that fires later than this means that the manager was stalled and has unread heartbeats. */
export const timerLatenessMsMax: Millis = 1000;

/**
 * A stall that makes a heartbeat time out also delays the check at which that heartbeat is overdue, by 3 s or more. The
 * stall may end before any node's deadline, and too late for the agent to register again.
 */
export const overdueLatenessMsMax: Millis = 2500;

/** How long a node must be DOWN before its tasks are marked ORPHANED. */
export const orphanAfterMs: Millis = 24 * 60 * 60 * 1000;

/** Maximum number of consecutive registrations by one node, each within `registrationWindowMs` of the last. */
export const registrationsMax = 3;
export const registrationWindowMs: Millis = 8000;

/**
 * A machine is treated as a clone after this many returns with a replaced session within the window. At most
 * `replacedSessionsMax` replaced sessions are remembered per node.
 */
export const cloneReturns = 2;
export const cloneWindowMs: Millis = 60_000;
export const replacedSessionsMax = 8;

/** Maximum number of spare sessions per node. */
export const sparesMax = 100;

/** Maximum number of live sessions. Each has at most one session stream and one assignments stream. */
export const sessionsMax = 20_000;

/** The number of queued status updates that triggers an immediate write. */
export const statusUpdatesMax = 10_000;

/** Maximum number of status updates written per batch, so that heartbeats and Raft messages are handled in between. */
export const statusWritesMax = 1000;

/** The number of pending assignment changes for one node that triggers an immediate send. */
export const assignmentChangesMax = 100;

/**
 * Minimum and maximum delay between two batches of status updates, and between two assignment messages to one node.
 * SwarmKit always waits 100 ms.
 */
export const batchWaitMsMin: Millis = 5;
export const batchWaitMsMax: Millis = 100;

/** The delay that each item in a batch adds before the next batch. */
export const batchWaitMsPerItem: Millis = 1;

/**
 * The estimated cost to the manager of one assignment message and the status report that follows it, and how far
 * sending may run ahead of that estimate. Beyond that, nodes are queued, and their changes accumulate into a single
 * message.
 */
export const assignmentMessageMs: Millis = 0.5;
export const assignmentLeadMsMax: Millis = 100;

/**
 * The number of unscheduled or stopped tasks in one commit that starts a burst, and the longest that a burst delays
 * assignments.
 */
export const burstTasksMin = 100;
export const burstMsMax: Millis = 2000;

/**
 * Time for Docker Engine to process its node's new network attachment. A standalone container that joins the network
 * sooner fails permanently. SwarmKit batches all assignments for the same duration.
 */
export const engineSettleMs: Millis = 100;

/** The weight that SwarmKit gives every manager in session messages. */
export const managerWeight = 10;

/**
 * The weight of a manager that has no agents. Such a manager may be down, and trying it costs an agent several seconds,
 * so weights are used only when there are enough sessions for load to matter.
 */
export const emptyManagerWeight = 100;
export const weighedSessionsMin = 100;

/**
 * A manager that has been unreachable for this long gets the lowest weight, even in a small swarm. A reboot takes less
 * time.
 */
export const managerGoneMs: Millis = 300_000;
export const goneManagerWeight = 1;
