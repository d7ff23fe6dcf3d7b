import type { AssignmentsMessage, NodeDescription, SessionMessage } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aNode, testEpoch } from "../../testing/builders.ts";
import {
  describeIntervalMs,
  registerTimeoutMsMax,
  rpcTimeoutMs,
  Session,
  type SessionInput,
} from "./session.ts";

const description: NodeDescription = { hostname: "host-1", fips: false, csiInfo: [] };
const welcome: SessionMessage = {
  sessionId: "session-1",
  node: aNode(),
  managers: [],
  networkBootstrapKeys: [],
  RootCA: new Uint8Array(),
};

type Plain = SessionInput extends infer Input
  ? Input extends { readonly epoch: number }
    ? Omit<Input, "epoch" | "code">
    : Input
  : never;

/** A session with what it said, one word per effect. */
class Play {
  readonly session: Session;
  now = testEpoch;

  constructor(random = 0.5) {
    this.session = new Session({ prng: () => random });
  }

  give(input: Plain, epoch: number = this.session.epoch): string[] {
    const whole = { ...input, epoch, code: "unavailable" } as SessionInput;
    const effects = this.session.step(whole, this.now);
    return effects.map((effect) => {
      if (effect.type === "open-session") return `open-session ${effect.request.sessionId}`.trim();
      if (effect.type === "open-assignments") return `open-assignments ${effect.stream}`;
      if (effect.type === "apply-assignments") return `apply ${effect.set}`;
      if (effect.type === "observe") return effect.isNodeChanged ? "observe new node" : "observe";
      return effect.type;
    });
  }

  pass(durationMs: number): string[] {
    this.now += durationMs;
    return this.give({ type: "tick" });
  }

  register(): string[] {
    if (this.session.nextDeadline() === undefined) this.give({ type: "start" });
    this.give({ type: "described", description });
    this.give({ type: "connected" });
    return this.give({ type: "session-message", message: welcome });
  }

  assign(type: "COMPLETE" | "INCREMENTAL", appliesTo: string, resultsIn: string): string[] {
    const message: AssignmentsMessage = { type, appliesTo, resultsIn, changes: [] };
    return this.give({ type: "assignments-message", stream: this.stream, message });
  }

  stream = 1;
}

describe("a session", () => {
  test("describes the node, connects, registers, sends heartbeats and watches assignments", () => {
    const play = new Play();
    expect(play.give({ type: "start" })).toEqual(["describe"]);
    expect(play.give({ type: "described", description })).toEqual(["connect"]);
    expect(play.give({ type: "connected" })).toEqual(["open-session"]);
    expect(play.give({ type: "session-message", message: welcome })).toEqual([
      "registered",
      "send-heartbeat",
      "observe new node",
      "open-assignments 1",
    ]);
  });

  test("sends heartbeats at the period that the manager requests", () => {
    const play = new Play();
    play.register();
    play.give({ type: "heartbeat-answered", periodMs: 4800 });
    expect(play.session.nextDeadline()).toBe(play.now + 4800);
    expect(play.pass(4800)).toEqual(["send-heartbeat"]);
  });

  test("does not busy-loop when the manager requests no heartbeat period", () => {
    const play = new Play();
    play.register();
    play.give({ type: "heartbeat-answered", periodMs: 0 });
    expect(play.session.nextDeadline()).toBeGreaterThan(play.now);
  });

  test("notifies the executor of node changes other than version and status", () => {
    const play = new Play();
    play.register();
    const node = aNode({ meta: { version: { index: 5 } }, status: { message: "fine" } });
    const again = { type: "session-message", message: { ...welcome, node } } as const;
    expect(play.give(again)).toEqual(["observe"]);
    const drained = aNode({ spec: { availability: "DRAIN" } });
    const changed = { type: "session-message", message: { ...welcome, node: drained } } as const;
    expect(play.give(changed)).toEqual(["observe new node"]);
  });

  test("ends permanently when stopped", () => {
    const play = new Play();
    play.register();
    expect(play.give({ type: "stop" })).toEqual(["close", "session-lost"]);
    expect(play.session.nextDeadline()).toBeUndefined();
  });
});

describe("a session that fails", () => {
  test("reconnects with the previous session ID", () => {
    const play = new Play();
    play.register();
    expect(play.give({ type: "failed", message: "reset" })).toEqual(["close", "session-lost"]);
    expect(play.pass(100)).toEqual(["describe"]);
    play.give({ type: "described", description });
    expect(play.give({ type: "connected" })).toEqual(["open-session session-1"]);
  });

  test("ignores messages from the abandoned connection", () => {
    const play = new Play();
    play.register();
    const { epoch } = play.session;
    play.give({ type: "failed", message: "reset" });
    expect(play.give({ type: "session-message", message: welcome }, epoch)).toEqual([]);
    expect(play.give({ type: "failed", message: "late" }, epoch)).toEqual([]);
  });

  test("backs off up to 8 s, and resets the back-off after a successful heartbeat", () => {
    const play = new Play(1);
    play.give({ type: "start" });
    const delays = Array.from({ length: 8 }, () => {
      play.give({ type: "described", description });
      play.give({ type: "failed", message: "refused" });
      const delayMs = (play.session.nextDeadline() ?? 0) - play.now;
      play.pass(delayMs);
      return delayMs;
    });
    expect(delays).toEqual([100, 300, 700, 1500, 3100, 6300, 8000, 8000]);
    play.register();
    play.give({ type: "failed", message: "reset" });
    expect(play.session.nextDeadline()).toBe(play.now + 8000);
    play.pass(8000);
    play.register();
    play.give({ type: "heartbeat-answered", periodMs: 5000 });
    play.give({ type: "failed", message: "reset" });
    expect(play.session.nextDeadline()).toBe(play.now + 100);
  });

  test("allows time for a leader election in a large swarm with a long heartbeat period", () => {
    const play = new Play(1);
    play.register();
    play.give({ type: "heartbeat-answered", periodMs: 12_000 });
    play.give({ type: "failed", message: "reset" });
    expect(play.session.nextDeadline()).toBe(play.now + 3100);
  });
});

describe("a session with an unresponsive manager", () => {
  test("times out when the manager's host does not accept the connection", () => {
    const play = new Play();
    play.give({ type: "start" });
    play.give({ type: "described", description });
    expect(play.pass(rpcTimeoutMs - 1)).toEqual([]);
    expect(play.pass(1)).toEqual(["close", "session-lost"]);
  });

  test("increases the timeout with each attempt for a slow manager", () => {
    const play = new Play(0);
    const patience = (): number => {
      play.give({ type: "described", description });
      play.give({ type: "connected" });
      const waitMs = (play.session.nextDeadline() ?? 0) - play.now;
      play.pass(waitMs);
      play.pass(0);
      return waitMs;
    };
    play.give({ type: "start" });
    expect([1, 2, 3, 4, 5].map(patience)).toEqual([5000, 10_000, 20_000, 40_000, 60_000]);
  });

  test.each([
    [5000, rpcTimeoutMs],
    [8000, 20_000],
    [60_000, 30_000],
  ])("with a heartbeat period of %i ms, allows the next manager %i ms", (periodMs, timeoutMs) => {
    const play = new Play(0);
    play.register();
    play.give({ type: "heartbeat-answered", periodMs });
    play.give({ type: "failed", message: "reset" });
    play.pass(0);
    play.give({ type: "described", description });
    play.give({ type: "connected" });
    expect(play.session.nextDeadline()).toBe(play.now + timeoutMs);
  });

  test("uses the maximum timeout from the start if there is only one manager", () => {
    const play = new Play();
    play.register();
    const managers = [{ peer: { nodeId: "m", addr: "10.0.0.1:4242" }, weight: 10 }];
    play.give({ type: "session-message", message: { ...welcome, managers } });
    play.give({ type: "failed", message: "reset" });
    play.pass(100);
    play.give({ type: "described", description });
    play.give({ type: "connected" });
    expect(play.session.nextDeadline()).toBe(play.now + registerTimeoutMsMax);
  });

  test("ends when a heartbeat times out", () => {
    const play = new Play();
    play.register();
    expect(play.pass(rpcTimeoutMs)).toEqual(["close", "session-lost"]);
  });

  test("then extends the heartbeat timeout until a response is fast", () => {
    const play = new Play(0);
    const patience = (answerMs?: number): number => {
      play.register();
      const waitMs = (play.session.nextDeadline() ?? 0) - play.now;
      play.pass(answerMs ?? waitMs);
      if (answerMs !== undefined) {
        play.give({ type: "heartbeat-answered", periodMs: 5000 });
        play.give({ type: "failed", message: "reset" });
      }
      play.pass(0);
      return waitMs;
    };
    expect([1, 2, 3, 4].map(() => patience())).toEqual([5000, 10_000, 20_000, 20_000]);
    expect([6000, 1000, 1000].map(patience)).toEqual([20_000, 20_000, 5000]);
  });

  test("requires a session ID from the manager", () => {
    const play = new Play();
    play.give({ type: "start" });
    play.give({ type: "described", description });
    play.give({ type: "connected" });
    const message = { ...welcome, sessionId: "" };
    expect(play.give({ type: "session-message", message })).toEqual(["close", "session-lost"]);
  });
});

test("the heartbeat timeout extends to the heartbeat period", () => {
  const play = new Play();
  play.register();
  play.give({ type: "heartbeat-answered", periodMs: 25_000 });
  play.pass(25_000);
  expect(play.pass(24_999)).not.toContain("session-lost");
  expect(play.pass(1)).toContain("session-lost");
});

describe("a stale node description", () => {
  const renamed = { ...description, hostname: "renamed" };

  test("is refreshed immediately", () => {
    const play = new Play();
    play.register();
    expect(play.give({ type: "outdated" })).toEqual(["describe"]);
    const effects = ["close", "session-lost", "connect"];
    expect(play.give({ type: "described", description: renamed })).toEqual(effects);
  });

  test("ends the session without an error when it changes", () => {
    const play = new Play();
    play.register();
    const change: SessionInput = { type: "described", description: renamed };
    expect(play.session.step(change, play.now)).toContainEqual({
      type: "session-lost",
      message: "the node description changed",
      retryAt: play.now,
      code: undefined,
    });
  });

  test("is refreshed again if it changed during the refresh", () => {
    const play = new Play();
    play.register();
    play.give({ type: "outdated" });
    expect(play.give({ type: "outdated" })).toEqual([]);
    expect(play.give({ type: "described", description })).toEqual(["describe"]);
    expect(play.give({ type: "described", description: renamed })).toContain("connect");
  });

  test("is sent again if it changed during registration", () => {
    const play = new Play();
    play.give({ type: "start" });
    play.give({ type: "described", description });
    play.give({ type: "connected" });
    expect(play.give({ type: "outdated" })).toEqual(["describe"]);
    expect(play.give({ type: "described", description: renamed })).toEqual([]);
    expect(play.give({ type: "session-message", message: welcome })).toContain("connect");
    expect(play.give({ type: "connected" })).toEqual(["open-session session-1"]);
  });

  test("needs no hint between sessions", () => {
    const play = new Play();
    expect(play.give({ type: "outdated" })).toEqual([]);
  });
});

describe("the node's description", () => {
  test("falls back to the previous one when sampling hangs", () => {
    const play = new Play();
    play.register();
    play.give({ type: "failed", message: "the manager restarts" });
    expect(play.pass(100)).toEqual(["describe"]);
    expect(play.session.nextDeadline()).toBe(play.now + rpcTimeoutMs);
    expect(play.pass(rpcTimeoutMs)).toEqual(["connect"]);
    play.give({ type: "connected" });
    play.give({ type: "session-message", message: welcome });
    expect(play.give({ type: "described", description })).toEqual([]);
  });

  test("is awaited without a timeout the first time", () => {
    const play = new Play();
    play.give({ type: "start" });
    expect(play.session.nextDeadline()).toBeUndefined();
    expect(play.pass(rpcTimeoutMs)).toEqual([]);
    expect(play.give({ type: "described", description })).toEqual(["connect"]);
  });

  test("is sampled every 20 s, and a change begins a new session at once", () => {
    const play = new Play();
    play.register();
    play.give({ type: "heartbeat-answered", periodMs: 60_000 });
    expect(play.pass(describeIntervalMs)).toEqual(["describe"]);
    expect(play.give({ type: "described", description: { ...description } })).toEqual([]);
    expect(play.pass(describeIntervalMs)).toEqual(["describe"]);
    expect(
      play.give({ type: "described", description: { ...description, hostname: "renamed" } }),
    ).toEqual(["close", "session-lost", "connect"]);
    expect(play.give({ type: "connected" })).toEqual(["open-session session-1"]);
  });

  test("is retried if the first attempt fails", () => {
    const play = new Play();
    play.give({ type: "start" });
    const failed = { type: "describe-failed", message: "no engine" } as const;
    expect(play.give(failed)).toEqual(["close", "session-lost"]);
    expect(play.pass(100)).toEqual(["describe"]);
  });

  test("is reused while the engine is temporarily unavailable", () => {
    const play = new Play();
    play.register();
    play.give({ type: "failed", message: "reset" });
    play.pass(100);
    expect(play.give({ type: "describe-failed", message: "no engine" })).toEqual(["connect"]);
  });
});

describe("assignments", () => {
  test("are applied in sequence", () => {
    const play = new Play();
    play.register();
    expect(play.assign("COMPLETE", "", "1")).toEqual(["apply COMPLETE"]);
    expect(play.assign("INCREMENTAL", "1", "2")).toEqual(["apply INCREMENTAL"]);
  });

  test("are not applied after a gap, and the stream is reopened", () => {
    const play = new Play();
    play.register();
    play.assign("COMPLETE", "", "1");
    expect(play.assign("INCREMENTAL", "2", "3")).toEqual(["open-assignments 2"]);
    expect(play.assign("INCREMENTAL", "3", "4")).toEqual([]);
    play.stream = 2;
    expect(play.assign("COMPLETE", "", "1")).toEqual(["apply COMPLETE"]);
  });

  test("that do not begin with a complete set end the session", () => {
    const play = new Play();
    play.register();
    expect(play.assign("INCREMENTAL", "", "1")).toEqual(["close", "session-lost"]);
  });

  test("end the session when their stream closes, unless it was replaced", () => {
    const play = new Play();
    play.register();
    play.assign("COMPLETE", "", "1");
    play.assign("INCREMENTAL", "2", "3");
    expect(play.give({ type: "assignments-ended", stream: 1 })).toEqual([]);
    expect(play.give({ type: "assignments-ended", stream: 2 })).toEqual(["close", "session-lost"]);
  });
});
