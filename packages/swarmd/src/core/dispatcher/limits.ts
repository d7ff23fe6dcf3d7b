// Numbers of the dispatcher. Those that agents notice are SwarmKit's (manager/dispatcher).
import type { Millis } from "../lib/time.ts";

/** Time between heartbeats when the cluster object says nothing, or nothing usable. */
export const heartbeatPeriodMsDefault: Millis = 5000;

/**
 * Heartbeats that a manager asks for in a second: with more than 2,000 nodes at 5 s, each beats less often. The
 * last of 20,000 is then noticed to be silent after two and a half minutes, if it has not lost its connection before.
 */
export const heartbeatsPerSecondMax = 400;

/** A manager that is behind asks for half as many heartbeats, and for half as many again after this time. */
export const strainWindowMs: Millis = 10_000;

/** When it has kept up for this time, it asks for twice as many: a look whether it can, which costs it something. */
export const reliefWindowMs: Millis = 60_000;

/** Of this many heartbeats one is left then, at the least; and the period does not grow beyond a minute for it. */
export const strainMax = 16;
export const heartbeatPeriodMsStrained: Millis = 60_000;

/** Each reply's period differs from the configured one by up to this, so that agents do not beat at once. */
export const heartbeatJitterMsMax: Millis = 500;

/** The jitter is never more than this part of the period, or short periods would vanish in it. */
export const heartbeatJitterShareMax = 0.1;

/**
 * Heartbeats are asked for at the steps of one clock: a manager that wakes up for some at a time needs a quarter less CPU time
 * for each. Of 400 in a second 40 come together. The steps are never more than this part of the period.
 */
export const heartbeatStepMsMax: Millis = 100;
export const heartbeatStepShareMax = 0.02;

/** Periods after which a silent node is DOWN, which is seen at the next full step of the clock. */
export const gracePeriods = 3;
export const silenceStepMs: Millis = 250;

/** The same after a change of leaders, when agents have yet to find the new one. */
export const gracePeriodsUnknown = 6;

/**
 * They get no less than this for each of them. All come at once, and a session costs a manager a handshake and
 * some calls: a few milliseconds of a core, of which it may have a part.
 */
export const comebackMsPerNode: Millis = 10;

/** Nor less than this in all: an agent may wait for 8 s between two tries (SwarmKit's), and then has to connect. */
export const comebackMsMin: Millis = 10_000;

/** Nor are they given up while others keep coming back within `comebackMsMin`, up to so much for each. */
export const comebackMsPerNodeMax: Millis = 50;

/**
 * Nodes that a new leader marks as UNKNOWN in one go, and the time to the next of them. Of thousands most are back before
 * their turn, and cost no write then.
 */
export const unknownNodesMax = 100;
export const unknownNodesMs: Millis = 500;

/** A timer that is later than this says that the manager was held up: what agents sent meanwhile is unread. */
export const timerLatenessMsMax: Millis = 1000;

/** How long a node is DOWN before its tasks are given up. */
export const orphanAfterMs: Millis = 24 * 60 * 60 * 1000;

/** Registrations of one node that may follow each other within `registrationWindowMs`. */
export const registrationsMax = 3;
export const registrationWindowMs: Millis = 8000;

/**
 * So often has a machine to come back within this time, after another took the node's session, until both count as copies
 * of each other. Sessions that were taken are remembered up to a number.
 */
export const copyReturns = 2;
export const copyWindowMs: Millis = 60_000;
export const replacedSessionsMax = 8;

/** Copies of one node that get sessions without tasks. */
export const sparesMax = 100;

/** Live sessions; each has at most one session stream and one assignments stream. */
export const sessionsMax = 20_000;

/** Status updates that are written without further waiting. */
export const statusUpdatesMax = 10_000;

/** Status updates that are written in one go; heartbeats and Raft come in between. */
export const statusWritesMax = 1000;

/** Changes of one node's assignments that are sent without further waiting. */
export const assignmentChangesMax = 100;

/**
 * Shortest and longest wait between two batches of status updates, and between two assignment messages
 * of one node. SwarmKit always waits 100 ms for company.
 */
export const batchWaitMsMin: Millis = 5;
export const batchWaitMsMax: Millis = 100;

/** What each item of a batch adds to the wait for the next one. */
export const batchWaitMsPerItem: Millis = 1;

/**
 * Time that each assignment message takes its manager, with the answer that it leads to, and how far sending may run
 * ahead of that: the other nodes wait in line, and tasks that come to them meanwhile share their message.
 */
export const assignmentMessageMs: Millis = 0.5;
export const assignmentLeadMsMax: Millis = 100;

/** Tasks without a place that one commit brings in a rush, and how long nodes wait for the end of it. */
export const rushTasksMin = 100;
export const rushMsMax: Millis = 2000;

/**
 * For Docker's engine to take in that its node has a place on a network: a container that was started by hand, and joins
 * before, fails for good. SwarmKit gathers all that a node is told for as long.
 */
export const engineSettleMs: Millis = 100;

/** Weight that SwarmKit gives every manager in session messages. */
export const managerWeight = 10;

/**
 * Weight of a manager that has no agents. It may have none because it is away, and cost who tries it some seconds: so
 * managers are weighed only where there are enough sessions to be a load.
 */
export const emptyManagerWeight = 100;
export const weighedSessionsMin = 100;

/** A manager that the leader has not reached for this time weighs least, also in a small swarm. A machine restarts in less. */
export const managerGoneMs: Millis = 300_000;
export const goneManagerWeight = 1;
