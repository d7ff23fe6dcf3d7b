// The agent's side of a dispatcher session: connect to a manager, register, send heartbeats, receive assignments, and
// reconnect if any step fails.
//
// Each connection has an epoch. Inputs from an earlier epoch are stale and are ignored.
import type {
  AssignmentChange,
  AssignmentsMessage,
  AssignmentsMessageType,
  Node,
  NodeDescription,
  SessionMessage,
  SessionRequest,
} from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import type { Prng } from "../lib/prng.ts";
import type { Millis } from "../lib/time.ts";
import { AssignmentChain } from "./assignment-chain.ts";
import type { ManagerFailure, ManagerFailureCode } from "./manager-failure.ts";
import { crowdPeriodMs, ReconnectBackoff } from "./reconnect-backoff.ts";

/** Timeout for connecting to a manager, and the initial timeout for a heartbeat response (SwarmKit: 5 s). */
export const rpcTimeoutMs = 5000;

/**
 * Maximum registration timeout. The timeout doubles each time it expires. A manager that accepted the connection is
 * alive, but responds slowly when the whole swarm registers at once, and would never catch up if every agent kept
 * giving up and retrying. With only one manager there is no alternative, so the maximum applies from the start.
 */
export const registerTimeoutMsMax = 60_000;

/**
 * Registration timeout, in heartbeat periods, after a node in a large swarm loses an established session. When the
 * leader fails, all nodes register at once, and retrying only adds load. The heartbeat period reflects the number of
 * nodes, and a new leader waits at least four periods for them.
 */
const registerAgainPeriods = 2.5;
const registerAgainMsMax: Millis = 30_000;

/** Maximum heartbeat timeout. The timeout doubles each time it expires. */
const heartbeatTimeoutMsMax = 20_000;

/** How often the node description is refreshed (SwarmKit: 20 s). */
export const describeIntervalMs = 20_000;

/** SwarmKit managers allow a heartbeat period of 0, which would cause a busy loop. */
const heartbeatPeriodMsMin = 50;

export type SessionInput =
  | { readonly type: "start" }
  | { readonly type: "stop" }
  | { readonly type: "tick" }
  /** The node description is out of date. */
  | { readonly type: "outdated" }
  | { readonly type: "described"; readonly description: NodeDescription }
  | { readonly type: "describe-failed"; readonly message: string }
  | { readonly type: "connected"; readonly epoch: number }
  | { readonly type: "session-message"; readonly epoch: number; readonly message: SessionMessage }
  | { readonly type: "heartbeat-answered"; readonly epoch: number; readonly periodMs: Millis }
  | {
      readonly type: "assignments-message";
      readonly epoch: number;
      readonly stream: number;
      readonly message: AssignmentsMessage;
    }
  /** The manager closed the session stream. */
  | { readonly type: "session-ended"; readonly epoch: number }
  | { readonly type: "assignments-ended"; readonly epoch: number; readonly stream: number }
  /** The connection, or a request on it, failed. */
  | ({ readonly type: "failed"; readonly epoch: number } & ManagerFailure);

export type SessionEffect =
  | { readonly type: "describe" }
  | { readonly type: "connect"; readonly epoch: number }
  | { readonly type: "open-session"; readonly epoch: number; readonly request: SessionRequest }
  | { readonly type: "send-heartbeat"; readonly epoch: number; readonly sessionId: string }
  /** Opens an assignments stream, replacing the previous one if any. */
  | {
      readonly type: "open-assignments";
      readonly epoch: number;
      readonly stream: number;
      readonly sessionId: string;
    }
  | { readonly type: "registered"; readonly sessionId: string }
  /** A session message from the manager. `isNodeChanged` is true if the executor must be reconfigured. */
  | {
      readonly type: "observe";
      readonly message: SessionMessage;
      readonly isNodeChanged: boolean;
    }
  | {
      readonly type: "apply-assignments";
      readonly set: AssignmentsMessageType;
      readonly changes: readonly AssignmentChange[];
    }
  /** Closes the session's streams and requests. If `keepsConnection` is set, the next session reuses the connection. */
  | { readonly type: "close"; readonly keepsConnection: boolean }
  /** The session has ended. The next attempt starts at `retryAt`, if set. */
  | {
      readonly type: "session-lost";
      readonly message: string;
      readonly retryAt: Millis | undefined;
      /** The failure code, or undefined if the node closed the session itself in order to reconnect or stop. */
      readonly code: ManagerFailureCode | undefined;
    };

type Phase =
  | { readonly name: "stopped" }
  /** Between sessions. The next attempt starts at `until`. */
  | { readonly name: "waiting"; readonly until: Millis }
  /** Waiting for the node description. After `deadline`, an older description is used if there is one. */
  | { readonly name: "describing"; readonly deadline: Millis }
  | { readonly name: "connecting"; readonly deadline: Millis }
  | { readonly name: "registering"; readonly deadline: Millis }
  | {
      readonly name: "active";
      readonly sessionId: string;
      readonly describeAt: Millis;
      /** When the next heartbeat is due or, if one is in flight, when it times out. */
      readonly heartbeat: { readonly isOut: boolean; readonly at: Millis };
    };

export class Session {
  readonly #backoff: ReconnectBackoff;
  #registerTimeoutMs: Millis = rpcTimeoutMs;
  /** The period that the manager most recently requested. */
  #heartbeatPeriodMs: Millis = 0;
  #heartbeatTimeoutMs: Millis = rpcTimeoutMs;
  /** Whether the last session message listed exactly one manager. */
  #hasOneManager = false;
  #phase: Phase = { name: "stopped" };
  #epoch = 0;
  #chain: AssignmentChain = new AssignmentChain();
  /** The ID of the last session, sent so that the manager can resume it. */
  #sessionId = "";
  #description: NodeDescription | undefined;
  /** The description last sent to the manager. */
  #toldDescription: NodeDescription | undefined;
  #isDescribing = false;
  /** True if the node changed while it was being described. */
  #mustDescribeAgain = false;
  #node: Node | undefined;
  #effects: SessionEffect[] = [];

  constructor(options: { readonly prng: Prng }) {
    this.#backoff = new ReconnectBackoff(options.prng);
  }

  /** Identifies the current connection or connection attempt. */
  get epoch(): number {
    return this.#epoch;
  }

  /** The ID of the active session, if any. */
  get sessionId(): string | undefined {
    return this.#phase.name === "active" ? this.#phase.sessionId : undefined;
  }

  step(input: SessionInput, now: Millis): readonly SessionEffect[] {
    this.#effects = [];
    if (!("epoch" in input) || input.epoch === this.#epoch) this.#handle(input, now);
    return this.#effects;
  }

  nextDeadline(): Millis | undefined {
    const phase = this.#phase;
    switch (phase.name) {
      case "waiting":
        return phase.until;
      case "describing":
        // Registration requires a description, so without an older one there is no timeout.
        return this.#description === undefined ? undefined : phase.deadline;
      case "connecting":
      case "registering":
        return phase.deadline;
      case "active":
        return Math.min(phase.heartbeat.at, phase.describeAt);
      default:
        return undefined;
    }
  }

  #handle(input: SessionInput, now: Millis): void {
    switch (input.type) {
      case "start":
        if (this.#phase.name === "stopped") this.#begin(now);
        return;
      case "stop":
        this.#stop();
        return;
      case "tick":
        this.#tick(now);
        return;
      case "outdated":
        this.#onOutdated();
        return;
      case "described":
        this.#onDescribed(input.description, now);
        return;
      case "describe-failed":
        this.#onDescribeFailed(input.message, now);
        return;
      case "connected":
        this.#onConnected(now);
        return;
      case "session-message":
        this.#onMessage(input.message, now);
        return;
      case "heartbeat-answered":
        this.#onHeartbeatAnswered(input.periodMs, now);
        return;
      case "assignments-message":
        this.#onAssignments(input.stream, input.message, now);
        return;
      case "session-ended":
        this.#fail("the manager closed the session", now);
        return;
      case "assignments-ended":
        if (input.stream === this.#chain.stream)
          this.#fail("the manager closed the assignments stream", now);
        return;
      case "failed":
        this.#fail(input.message, now, input.code);
        return;
    }
  }

  #begin(now: Millis): void {
    this.#phase = { name: "describing", deadline: now + rpcTimeoutMs };
    this.#describe();
  }

  #describe(): void {
    if (this.#isDescribing) return;
    this.#isDescribing = true;
    this.#mustDescribeAgain = false;
    this.#effects.push({ type: "describe" });
  }

  #connect(now: Millis): void {
    this.#epoch += 1;
    this.#phase = { name: "connecting", deadline: now + rpcTimeoutMs };
    this.#effects.push({ type: "connect", epoch: this.#epoch });
  }

  #stop(): void {
    if (this.#phase.name === "stopped") return;
    this.#end({ message: "stopped", retryAt: undefined, code: undefined });
    this.#phase = { name: "stopped" };
  }

  #fail(message: string, now: Millis, code: ManagerFailureCode = "unknown"): void {
    const until = now + this.#backoff.nextDelayMs(this.#node?.role === "MANAGER");
    const hasStood = this.#phase.name === "active";
    const isOneOfThousands = this.#heartbeatPeriodMs > crowdPeriodMs;
    const crowdMs = Math.min(registerAgainPeriods * this.#heartbeatPeriodMs, registerAgainMsMax);
    if (hasStood && isOneOfThousands) this.#registerTimeoutMs = crowdMs;
    // If only the leader was lost, keep the connection: this manager is alive and will be first to know the new leader.
    this.#end({ message, retryAt: until, code }, hasStood && code === "leader-lost");
    this.#phase = { name: "waiting", until };
  }

  #end(end: Omit<SessionEffect & { type: "session-lost" }, "type">, keepsConnection = false): void {
    this.#epoch += 1;
    this.#effects.push({ type: "close", keepsConnection }, { type: "session-lost", ...end });
  }

  #tick(now: Millis): void {
    const phase = this.#phase;
    switch (phase.name) {
      case "waiting":
        if (phase.until <= now) this.#begin(now);
        return;
      case "describing":
        if (this.#description !== undefined && phase.deadline <= now) this.#connect(now);
        return;
      case "connecting":
        if (phase.deadline <= now) this.#fail("timed out connecting to a manager", now);
        return;
      case "registering":
        if (phase.deadline > now) return;
        this.#registerTimeoutMs = Math.min(2 * this.#registerTimeoutMs, registerTimeoutMsMax);
        this.#fail("timed out registering with the manager", now);
        return;
      case "active":
        this.#tickActive(phase, now);
        return;
      default:
        return;
    }
  }

  #tickActive(phase: Phase & { name: "active" }, now: Millis): void {
    const { heartbeat, sessionId } = phase;
    if (heartbeat.isOut && heartbeat.at <= now) {
      this.#heartbeatTimeoutMs = Math.min(2 * this.#heartbeatTimeoutMs, heartbeatTimeoutMsMax);
      this.#fail("timed out waiting for a heartbeat response", now);
      return;
    }
    if (heartbeat.at <= now) {
      this.#effects.push({ type: "send-heartbeat", epoch: this.#epoch, sessionId });
      this.#phase = { ...phase, heartbeat: { isOut: true, at: now + this.#answerTimeoutMs } };
    }
    if (phase.describeAt <= now) {
      this.#describe();
      this.#phase = { ...this.#phase, describeAt: now + describeIntervalMs } as Phase;
    }
  }

  /** Does nothing between sessions, because every session starts by describing the node. */
  #onOutdated(): void {
    if (this.#isDescribing) this.#mustDescribeAgain = true;
    else if (this.#phase.name !== "stopped" && this.#phase.name !== "waiting") this.#describe();
  }

  #onDescribed(description: NodeDescription, now: Millis): void {
    this.#isDescribing = false;
    if (this.#mustDescribeAgain) {
      this.#describe();
      return;
    }
    this.#description = description;
    if (this.#phase.name === "describing") this.#connect(now);
    else if (this.#phase.name === "active") this.#tellDescription(now);
  }

  /** Sends a changed description by opening a new session. Nothing failed, so no backoff applies. */
  #tellDescription(now: Millis): void {
    if (isEqual(this.#description, this.#toldDescription)) return;
    const message = "the node description changed";
    this.#end({ message, retryAt: now, code: undefined });
    this.#connect(now);
  }

  /**
   * A manager that sets a long heartbeat period has many nodes and may respond slowly. It tolerates three periods of
   * silence.
   */
  get #answerTimeoutMs(): Millis {
    return Math.max(this.#heartbeatTimeoutMs, this.#heartbeatPeriodMs);
  }

  /** A node whose engine is unavailable still has task statuses to report, so any earlier description is enough. */
  #onDescribeFailed(message: string, now: Millis): void {
    this.#isDescribing = false;
    if (this.#phase.name !== "describing") return;
    if (this.#description !== undefined) {
      this.#connect(now);
      return;
    }
    this.#fail(`cannot collect the node description: ${message}`, now);
  }

  #onConnected(now: Millis): void {
    if (this.#phase.name !== "connecting") return;
    const timeoutMs = this.#hasOneManager ? registerTimeoutMsMax : this.#registerTimeoutMs;
    this.#phase = { name: "registering", deadline: now + timeoutMs };
    this.#toldDescription = this.#description;
    const request = { description: this.#description, sessionId: this.#sessionId };
    this.#effects.push({ type: "open-session", epoch: this.#epoch, request });
  }

  #onMessage(message: SessionMessage, now: Millis): void {
    if (this.#phase.name === "registering") this.#activate(message.sessionId, now);
    if (this.#phase.name !== "active") return;
    const { managers, node } = message;
    this.#hasOneManager = managers.length === 1;
    const isNodeChanged = node !== undefined && !isSameNode(node, this.#node);
    if (node !== undefined) this.#node = node;
    this.#effects.push({ type: "observe", message, isNodeChanged });
    // Open the stream only after passing on the node object, which the first assignments may need.
    if (this.#chain.stream === 0) this.#openAssignments(this.#phase.sessionId);
  }

  #activate(sessionId: string, now: Millis): void {
    if (sessionId === "") {
      this.#fail("the manager returned no session ID", now);
      return;
    }
    this.#sessionId = sessionId;
    this.#registerTimeoutMs = rpcTimeoutMs;
    this.#chain = new AssignmentChain();
    const heartbeat = { isOut: true, at: now + this.#answerTimeoutMs };
    this.#phase = { name: "active", sessionId, heartbeat, describeAt: now + describeIntervalMs };
    this.#effects.push(
      { type: "registered", sessionId },
      { type: "send-heartbeat", epoch: this.#epoch, sessionId },
    );
    // The description may have changed during registration.
    this.#tellDescription(now);
  }

  #openAssignments(sessionId: string): void {
    const stream = this.#chain.reopen();
    this.#effects.push({ type: "open-assignments", epoch: this.#epoch, stream, sessionId });
  }

  #onHeartbeatAnswered(periodMs: Millis, now: Millis): void {
    if (this.#phase.name !== "active") return;
    // Reset the backoff only after a heartbeat succeeds: an overloaded manager may accept sessions that it cannot
    // sustain.
    this.#backoff.reset(periodMs);
    if (now <= this.#phase.heartbeat.at - this.#answerTimeoutMs + rpcTimeoutMs) {
      this.#heartbeatTimeoutMs = rpcTimeoutMs;
    }
    this.#heartbeatPeriodMs = periodMs;
    const at = now + Math.max(periodMs, heartbeatPeriodMsMin);
    this.#phase = { ...this.#phase, heartbeat: { isOut: false, at } };
  }

  #onAssignments(stream: number, message: AssignmentsMessage, now: Millis): void {
    if (this.#phase.name !== "active") return;
    switch (this.#chain.accept(stream, message)) {
      case "apply": {
        const { type: set, changes } = message;
        this.#effects.push({ type: "apply-assignments", set, changes });
        return;
      }
      case "gap":
        this.#openAssignments(this.#phase.sessionId);
        return;
      case "no-base":
        this.#fail("the assignments stream did not start with a complete set", now);
        return;
      case "late":
        return;
    }
  }
}

/** Ignores meta and status, which change frequently and do not affect the executor. */
function isSameNode(node: Node, before: Node | undefined): boolean {
  if (before === undefined) return false;
  return isEqual({ ...node, meta: before.meta, status: before.status }, before);
}
