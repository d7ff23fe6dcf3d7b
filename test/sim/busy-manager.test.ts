// A crowd of agents and a manager that has a part of a core, with the deciding code of both. What a call costs
// is measured (docs/benchmarks-managers.md); that the machine of a manager takes connections while its program sleeps is TCP's.
import { expect, test } from "vitest";
import { Session, type SessionEffect } from "../../packages/swarmd/src/core/agent/session.ts";
import { SessionTable } from "../../packages/swarmd/src/core/dispatcher/session-table.ts";
import { createIdSource } from "../../packages/swarmd/src/core/lib/ids.ts";
import { createPrng } from "../../packages/swarmd/src/core/lib/prng.ts";
import { WaitingLine } from "../../packages/swarmd/src/core/lib/waiting-line.ts";

const periodMs = 5000;
const stepMs = 20;
/** CPU time, in milliseconds. */
const heartbeatCostMs = 0.4;
const sessionCostMs = 5;
/** Of a turn in which nothing is done. */
const turnCostMs = 0.5;
/** New sessions that a manager begins between two looks for heartbeats. */
const sessionsPerTurn = 4;
const managers = [{ peer: { nodeId: "manager", addr: "10.0.0.1:4242" }, weight: 10 }];
const description = { hostname: "host", fips: false, csiInfo: [] };
const connectionLost = { code: "unavailable", message: "the connection is lost" } as const;

interface Call {
  readonly agent: Agent;
  readonly epoch: number;
  readonly sessionId: string;
}

interface Agent {
  readonly nodeId: string;
  readonly session: Session;
}

class Crowd {
  now = 0;
  /** Nodes that were taken for DOWN, as often as it happened. */
  downCount = 0;
  /** Sessions that were asked for. */
  attempts = 0;
  readonly #share: number;
  #table: SessionTable;
  readonly #agents: readonly Agent[];
  #heartbeats: Call[] = [];
  readonly #sessions = new WaitingLine<Call>(60_000);
  #busyUntil = 0;

  constructor(options: { readonly agents: number; readonly share: number }) {
    const prng = createPrng(3);
    this.#share = options.share;
    this.#table = aTable();
    this.#agents = Array.from({ length: options.agents }, (_, index) => ({
      nodeId: `node-${index}`,
      session: new Session({ prng }),
    }));
  }

  /** All join, one after the other, with a whole core for the manager. */
  join(): void {
    for (const agent of this.#agents) {
      this.#perform(agent, agent.session.step({ type: "start" }, this.now));
      this.#step(1);
    }
  }

  pause(durationMs: number): void {
    this.#busyUntil = this.now + durationMs;
  }

  /** Another leader takes over, who has the same address. */
  changeLeader(): void {
    this.#table = aTable();
    this.#table.awaitNodes(
      this.#agents.map(({ nodeId }) => nodeId),
      periodMs,
      this.now,
    );
    for (const agent of this.#agents) {
      const { epoch } = agent.session;
      const input = { type: "failed", epoch, ...connectionLost } as const;
      this.#perform(agent, agent.session.step(input, this.now));
    }
  }

  run(durationMs: number): void {
    for (const end = this.now + durationMs; this.now < end;) this.#step(this.#share);
  }

  #step(share: number): void {
    for (const agent of this.#agents) {
      if ((agent.session.nextDeadline() ?? Infinity) > this.now) continue;
      this.#perform(agent, agent.session.step({ type: "tick" }, this.now));
    }
    this.#busyUntil = Math.max(this.#busyUntil, this.now - stepMs);
    while (this.#busyUntil <= this.now) this.#work(share);
    this.now += stepMs;
  }

  /** One turn of the manager's event loop: timers, all heartbeats that have come, some sessions. */
  #work(share: number): void {
    if ((this.#table.nextDeadline() ?? Infinity) <= this.now) {
      for (const nodeId of this.#table.takeExpired(this.now, periodMs)) {
        this.#table.end(nodeId);
        this.downCount += 1;
      }
    }
    const heartbeats = this.#heartbeats;
    this.#heartbeats = [];
    this.#sessions.takeStale(this.now);
    const sessions = Array.from({ length: sessionsPerTurn }, () =>
      this.#sessions.take(this.now),
    ).filter((call) => call !== undefined);
    for (const call of heartbeats) this.#beat(call);
    for (const call of sessions) this.#open(call);
    const costMs = heartbeats.length * heartbeatCostMs + sessions.length * sessionCostMs;
    this.#busyUntil += (costMs + turnCostMs) / share;
  }

  #beat({ agent, epoch, sessionId }: Call): void {
    const { nodeId, session } = agent;
    const isKnown = this.#table.check({ nodeId, sessionId }).ok;
    const input = isKnown
      ? ({
          type: "heartbeat-answered",
          periodMs: this.#table.recordHeartbeat(nodeId, periodMs, this.now),
        } as const)
      : ({ type: "failed", code: "not-found", message: "node not registered" } as const);
    this.#perform(agent, session.step({ ...input, epoch }, this.now));
  }

  /** Costs as much when the agent has gone meanwhile. */
  #open({ agent, epoch, sessionId }: Call): void {
    const { nodeId, session } = agent;
    if (epoch !== session.epoch) return;
    const known = this.#table.check({ nodeId, sessionId });
    const opened = known.ok ? known : this.#table.register(nodeId, this.now);
    if (!opened.ok) {
      const input = { type: "failed", epoch, code: opened.code, message: opened.message } as const;
      this.#perform(agent, session.step(input, this.now));
      return;
    }
    this.#table.recordHeartbeat(nodeId, periodMs, this.now);
    const message = {
      sessionId: opened.value.id,
      node: undefined,
      managers,
      networkBootstrapKeys: [],
      RootCA: new Uint8Array(),
    };
    this.#perform(agent, session.step({ type: "session-message", epoch, message }, this.now));
  }

  #perform(agent: Agent, effects: readonly SessionEffect[]): void {
    const { session } = agent;
    for (const effect of effects) {
      if (effect.type === "describe") {
        this.#perform(agent, session.step({ type: "described", description }, this.now));
      } else if (effect.type === "connect") {
        const { epoch } = effect;
        this.#perform(agent, session.step({ type: "connected", epoch }, this.now));
      } else if (effect.type === "open-session") {
        this.attempts += 1;
        const { sessionId } = effect.request;
        this.#sessions.add({ agent, epoch: effect.epoch, sessionId }, this.now);
      } else if (effect.type === "send-heartbeat") {
        this.#heartbeats.push({ agent, epoch: effect.epoch, sessionId: effect.sessionId });
      }
    }
  }
}

function aTable(): SessionTable {
  const prng = createPrng(5);
  return new SessionTable({ ids: createIdSource(prng), prng });
}

test("600 agents reconnect to a paused manager on the first attempt, and none is DOWN", () => {
  const crowd = new Crowd({ agents: 600, share: 0.15 });
  crowd.join();
  crowd.run(30_000);
  expect(crowd.attempts).toBe(600);
  crowd.pause(20_000);
  crowd.run(120_000);
  expect(crowd.downCount).toBe(0);
  expect(crowd.attempts).toBeLessThanOrEqual(1200);
});

test("an overloaded manager lowers the heartbeat rate, and loses no session", () => {
  const crowd = new Crowd({ agents: 1700, share: 0.1 });
  crowd.join();
  crowd.run(300_000);
  expect([crowd.attempts, crowd.downCount]).toEqual([1700, 0]);
});

test("all agents reconnect to an overloaded manager after a pause, though some go DOWN", () => {
  const crowd = new Crowd({ agents: 1700, share: 0.1 });
  crowd.join();
  crowd.pause(30_000);
  crowd.run(400_000);
  const { attempts, downCount } = crowd;
  crowd.run(200_000);
  expect([crowd.attempts, crowd.downCount]).toEqual([attempts, downCount]);
});

test("4,700 agents find a new leader before any is DOWN", () => {
  const crowd = new Crowd({ agents: 4700, share: 0.8 });
  crowd.join();
  crowd.changeLeader();
  crowd.run(120_000);
  expect([crowd.attempts, crowd.downCount]).toEqual([9400, 0]);
});
