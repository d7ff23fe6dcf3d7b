import type { Node } from "@swarmkit/proto/types";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Load } from "../lib/load.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Prng } from "../lib/prng.ts";
import { earliest, type Millis } from "../lib/time.ts";
import type { SessionCall, StreamId } from "./effects.ts";
import {
  gracePeriods,
  gracePeriodsUnknown,
  heartbeatJitterMsMax,
  heartbeatJitterShareMax,
  heartbeatPeriodMsOverloaded,
  heartbeatStepMsMax,
  heartbeatStepShareMax,
  heartbeatsPerSecondMax,
  overdueLatenessMsMax,
  overduePeriods,
  overloadFactorMax,
  overloadWindowMs,
  reconnectMsMin,
  reconnectMsPerNode,
  reconnectMsPerNodeMax,
  recoveryWindowMs,
  registrationsMax,
  registrationWindowMs,
  restartPeriods,
  sessionsMax,
  silenceStepMs,
  timerLatenessMsMax,
} from "./limits.ts";
import {
  nodeNotRegistered,
  sessionInvalid,
  tooManyRegistrations,
  tooManySessions,
} from "./refusals.ts";

/** An agent's session stream, with the node object last sent on it. */
export interface SessionStream {
  readonly id: StreamId;
  /** The node version that must be committed before the first message is sent. */
  readonly awaitedVersion: number;
  /** Undefined until the first message is sent. */
  sentNode: Node | undefined;
}

export interface Session {
  readonly id: string;
  readonly nodeId: string;
  stream: SessionStream | undefined;
  /** Whether a request has used this session ID, which proves that the agent received it. */
  isUsed: boolean;
  /** The earliest known registration time of the machine that holds the session. */
  readonly since: Millis;
  /** When the next heartbeat is clearly late. */
  overdueAt: Millis;
}

export interface RegisterOptions {
  readonly since: Millis;
  /** Exempts the registration from the rate limit. */
  readonly isUrgent: boolean;
}

interface Registrations {
  readonly count: number;
  readonly lastAt: Millis;
}

/** Tracks live sessions by node, their heartbeat deadlines, and each node's registration rate. */
export class SessionTable {
  readonly #ids: IdSource;
  readonly #prng: Prng;
  readonly #sessions = new Map<string, Session>();
  /** Deadlines for nodes that have a session or have not yet connected to this leader. */
  readonly #deadlines = new DeadlineQueue();
  /** When each session's heartbeat is overdue. Nothing is done then, but a late timer reveals a stall. */
  readonly #stallChecks = new DeadlineQueue();
  /**
   * The nodes that have not yet connected to this leader, when one last connected, and the final deadline for the rest.
   */
  readonly #awaited = new Set<string>();
  #lastReconnectAt: Millis = Number.NEGATIVE_INFINITY;
  #awaitedUntil: Millis = Number.NEGATIVE_INFINITY;
  /** Nodes whose deadline was extended because this manager stalled, and that have not sent a heartbeat since. */
  readonly #extended = new Set<string>();
  /** The extended deadline. */
  #extendedUntil: Millis = Number.NEGATIVE_INFINITY;
  readonly #overload = new Overload();
  readonly #registrations = new Map<string, Registrations>();

  constructor(options: { readonly ids: IdSource; readonly prng: Prng }) {
    this.#ids = options.ids;
    this.#prng = options.prng;
  }

  get load(): Load {
    return { name: "agent-sessions", used: this.#sessions.size, max: sessionsMax };
  }

  get(nodeId: string): Session | undefined {
    return this.#sessions.get(nodeId);
  }

  values(): Iterable<Session> {
    return this.#sessions.values();
  }

  /** Returns the live session that the request refers to. */
  check(call: SessionCall): Outcome<Session> {
    const session = this.#sessions.get(call.nodeId);
    if (session === undefined) return nodeNotRegistered;
    if (session.id !== call.sessionId) return sessionInvalid;
    session.isUsed = true;
    return succeed(session);
  }

  /** Starts a session, replacing the node's previous one. */
  register(
    nodeId: string,
    now: Millis,
    { isUrgent, since }: RegisterOptions = { since: now, isUrgent: false },
  ): Outcome<Session> {
    const isNew = !this.#sessions.has(nodeId);
    if (isNew && this.#sessions.size >= sessionsMax) return tooManySessions;
    if (!isUrgent && !this.#admitRegistration(nodeId, now)) return tooManyRegistrations(nodeId);
    const session: Session = {
      id: this.#ids(),
      nodeId,
      stream: undefined,
      isUsed: false,
      since,
      overdueAt: now,
    };
    this.#sessions.set(nodeId, session);
    if (this.#awaited.delete(nodeId)) this.#lastReconnectAt = now;
    return succeed(session);
  }

  /** Records a heartbeat and extends the node's deadline. Returns the time until the next heartbeat is expected. */
  recordHeartbeat(nodeId: string, periodMs: Millis, now: Millis): Millis {
    this.#extended.delete(nodeId);
    // Count the awaited nodes too, so that the first to reach a new leader do not get too short a period.
    const nodesCount = this.#sessions.size + this.#awaited.size;
    const paceMs = (nodesCount * 1000) / heartbeatsPerSecondMax;
    const aboutMs = this.#withJitter(this.#overload.stretch(Math.max(periodMs, paceMs)));
    const stepMs = Math.min(heartbeatStepMsMax, periodMs * heartbeatStepShareMax);
    const chosenMs = Math.floor((now + aboutMs) / stepMs) * stepMs - now;
    // A heartbeat read after a stall was sent during it, and its sender may have lost the session since.
    this.#deadlines.set(nodeId, Math.max(now + chosenMs * gracePeriods, this.#extendedUntil));
    const session = this.#sessions.get(nodeId);
    const overdueAt = now + chosenMs * overduePeriods;
    if (session !== undefined) session.overdueAt = overdueAt;
    this.#stallChecks.set(nodeId, overdueAt);
    return chosenMs;
  }

  /** Whether the node has no session or has missed a heartbeat. It need not have timed out yet. */
  isSilent(nodeId: string, now: Millis): boolean {
    return (this.#sessions.get(nodeId)?.overdueAt ?? now) <= now;
  }

  /**
   * Shortens the deadline of a disconnected node to the normal grace period, or to the longer one that follows a leader
   * change.
   */
  connectionLost(nodeId: string, periodMs: Millis, now: Millis): void {
    const periods = this.#awaited.size > 0 ? gracePeriodsUnknown : gracePeriods;
    const latest = Math.max(now + periodMs * periods, this.#extendedUntil);
    const deadline = this.#deadlines.get(nodeId);
    if (deadline !== undefined && deadline > latest) this.#deadlines.set(nodeId, latest);
  }

  /** Sets extended deadlines for the nodes that have to find this new leader. */
  awaitNodes(nodeIds: readonly string[], periodMs: Millis, now: Millis): void {
    this.#awaitedUntil = now + nodeIds.length * reconnectMsPerNodeMax;
    for (const nodeId of nodeIds) {
      this.#awaited.add(nodeId);
      const reconnectMs = toReconnectMs(nodeIds.length, this.#withJitter(periodMs));
      this.#deadlines.set(nodeId, now + reconnectMs);
    }
  }

  /** Gives a node without a session the rest of the time for a restart, of which `spentPeriods` have passed. */
  awaitRestart(nodeId: string, spentPeriods: number, periodMs: Millis, now: Millis): void {
    const deadline = now + (restartPeriods - spentPeriods) * periodMs;
    this.#deadlines.set(nodeId, Math.max(deadline, this.#deadlines.get(nodeId) ?? deadline));
  }

  /** Ends the node's session, but keeps its registration count for rate limiting. */
  end(nodeId: string): Session | undefined {
    const session = this.#sessions.get(nodeId);
    this.#sessions.delete(nodeId);
    this.#deadlines.delete(nodeId);
    this.#stallChecks.delete(nodeId);
    this.#awaited.delete(nodeId);
    this.#extended.delete(nodeId);
    return session;
  }

  /** Drops all state for a removed node. */
  forget(nodeId: string): Session | undefined {
    this.#registrations.delete(nodeId);
    return this.end(nodeId);
  }

  /**
   * Returns the nodes whose heartbeat deadline has passed. If this manager was paused or starved of CPU, it missed
   * heartbeats and its agents have lost their sessions. Every node then gets one extension, as long as after a leader
   * change, so that it is not marked DOWN while its heartbeats are still unread.
   */
  takeExpired(now: Millis, periodMs: Millis): readonly string[] {
    const wasStalled =
      now - (this.#deadlines.next() ?? now) > timerLatenessMsMax ||
      now - (this.#stallChecks.next() ?? now) > overdueLatenessMsMax;
    this.#stallChecks.takeDue(now);
    this.#overload.note(wasStalled, now);
    const due = this.#extendAwaited(this.#deadlines.takeDue(now), now);
    if (!wasStalled) return due;
    const silent = due.filter((nodeId) => this.#extended.has(nodeId));
    const all = [...due, ...this.#deadlines.keys()];
    this.#extendedUntil = now + toReconnectMs(all.length, periodMs);
    for (const nodeId of all) {
      if (this.#extended.has(nodeId)) continue;
      this.#extended.add(nodeId);
      // A node with a long heartbeat period may already have a later deadline.
      this.#deadlines.set(nodeId, Math.max(this.#deadlines.get(nodeId) ?? 0, this.#extendedUntil));
    }
    return silent;
  }

  /**
   * Extends the deadlines of awaited nodes as long as others keep reconnecting. Returns the nodes that have really
   * timed out.
   */
  #extendAwaited(due: readonly string[], now: Millis): readonly string[] {
    const until = Math.min(this.#lastReconnectAt + reconnectMsMin, this.#awaitedUntil);
    if (now >= until) {
      for (const nodeId of due) this.#awaited.delete(nodeId);
      return due;
    }
    const late = due.filter((nodeId) => this.#awaited.has(nodeId));
    for (const nodeId of late) this.#deadlines.set(nodeId, until);
    return due.filter((nodeId) => !this.#awaited.has(nodeId));
  }

  /**
   * Rounds the deadline up so that many nodes are checked together. Most have sent a heartbeat by then, and each wakeup
   * has a fixed cost.
   */
  nextDeadline(): Millis | undefined {
    const next = earliest([this.#deadlines.next(), this.#stallChecks.next()]);
    return next === undefined ? undefined : Math.ceil(next / silenceStepMs) * silenceStepMs;
  }

  #admitRegistration(nodeId: string, now: Millis): boolean {
    const known = this.#registrations.get(nodeId);
    const isRecent = known !== undefined && now - known.lastAt <= registrationWindowMs;
    const count = isRecent ? known.count + 1 : 1;
    // Rejected attempts are not counted, or an agent that retries quickly would be locked out forever.
    if (count > registrationsMax) return false;
    this.#registrations.set(nodeId, { count, lastAt: now });
    return true;
  }

  #withJitter(periodMs: Millis): Millis {
    const jitterMs = Math.min(heartbeatJitterMsMax, periodMs * heartbeatJitterShareMax);
    return periodMs + (this.#prng() * 2 - 1) * jitterMs;
  }
}

/** Returns the time allowed for `nodeCount` nodes to reconnect after they all lose their sessions at once. */
function toReconnectMs(nodeCount: number, periodMs: Millis): Millis {
  return Math.max(periodMs * gracePeriodsUnknown, nodeCount * reconnectMsPerNode, reconnectMsMin);
}

/**
 * Detects overload from the lateness of this manager's own timers, and lengthens the heartbeat period in response. A
 * manager that cannot keep up with heartbeats would lose sessions, which would increase its load further.
 */
export class Overload {
  #factor = 1;
  #changedAt: Millis = Number.NEGATIVE_INFINITY;

  /** Records whether a timer fired late. */
  note(isLate: boolean, now: Millis): void {
    if (now - this.#changedAt < (isLate ? overloadWindowMs : recoveryWindowMs)) return;
    if (!isLate && this.#factor === 1) return;
    this.#factor = isLate ? Math.min(this.#factor * 2, overloadFactorMax) : this.#factor / 2;
    this.#changedAt = now;
  }

  /** Returns the heartbeat period adjusted for overload. */
  stretch(periodMs: Millis): Millis {
    return Math.max(periodMs, Math.min(periodMs * this.#factor, heartbeatPeriodMsOverloaded));
  }
}
