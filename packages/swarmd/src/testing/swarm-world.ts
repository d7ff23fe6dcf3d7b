// A simulated leader: all components, the dispatcher, the Control API and fake agents on one store, without Raft,
// networking or processes. The test decides when proposals commit, so the latest state runs ahead of the committed
// state, as it does with a real log. The test can also change the leader.

import { getCodec } from "@swarmkit/proto";
import type { PlanChangesResponse, PlannedChange, StoreSnapshot } from "@swarmkit/proto/types";
import type { AdmissionFacts } from "@swarmkit/spec/admission";
import { Autoscaler, type UsageQuery } from "../core/autoscale/autoscaler.ts";
import type { UsageResult } from "../core/autoscale/observe.ts";
import type { ControlContext } from "../core/control/context.ts";
import { removeNode } from "../core/control/node-removal.ts";
import { Dispatcher } from "../core/dispatcher/dispatcher.ts";
import type { DispatcherEffect } from "../core/dispatcher/effects.ts";
import { createComponents } from "../core/leader/components.ts";
import { LeaderJobs } from "../core/leader/leader-jobs.ts";
import { createIdSource, type IdSource } from "../core/lib/ids.ts";
import { type Outcome, refuse } from "../core/lib/outcome.ts";
import type { Prng } from "../core/lib/prng.ts";
import { earliest, type Millis } from "../core/lib/time.ts";
import { computePlan } from "../core/plan/plan-request.ts";
import { Planner } from "../core/plan/planner.ts";
import type { Component } from "../core/store/component.ts";
import { MemoryStore, type StoreFork } from "../core/store/memory-store.ts";
import type {
  Batch,
  Commit,
  Proposal,
  ReadView,
  Scratch,
  WriteTransaction,
} from "../core/store/types.ts";
import { testEpoch } from "./builders.ts";
import { FakeAgent } from "./fake-agent.ts";

/** The number of rounds at the same instant after which the simulation assumes an infinite loop. */
const roundsMax = 20_000;

export class SwarmWorld {
  readonly agents: Map<string, FakeAgent> = new Map();
  /** Follows the commits. A test that has a load ticks it and answers its queries. */
  readonly autoscaler: LeaderJobs<UsageQuery, UsageResult> = new LeaderJobs(
    {
      view: () => this.view,
      batch: (run) => {
        this.batch(run);
        return true;
      },
    },
    () => new Autoscaler(),
  );
  now: Millis = testEpoch;
  readonly #store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  readonly #prng: Prng;
  readonly #ids: IdSource;
  readonly #onCommit: (commit: Commit) => void;
  #queue: Proposal[] = [];
  #nextIndex = 1;
  #nextStreamId = 1;
  #components: readonly Component[] = [];
  #dispatcher: Dispatcher | undefined;

  constructor(prng: Prng, onCommit: (commit: Commit) => void) {
    this.#prng = prng;
    this.#ids = createIdSource(prng);
    this.#onCommit = onCommit;
  }

  /** The committed state. */
  get view(): ReadView {
    return this.#store.view();
  }

  /** The latest state, including uncommitted proposals. */
  get latest(): ReadView {
    return this.#store.latest();
  }

  scratch(): Scratch {
    return this.#store.scratch(this.now);
  }

  fork(): StoreFork {
    return this.#store.fork();
  }

  plan(
    changes: readonly PlannedChange[],
    serviceIds: readonly string[] = [],
    facts?: AdmissionFacts,
  ): Outcome<PlanChangesResponse> {
    const planner = new Planner(this.#store.fork(), { ids: this.#ids, now: this.now, serviceIds });
    const steps = changes.map((change) => ({ change, context: this.controlContext() }));
    const work = computePlan(planner, steps, () => false, facts);
    for (;;) {
      const step = work.next();
      if (step.done) return step.value;
    }
  }

  get inFlightCount(): number {
    return this.#queue.length;
  }

  get components(): readonly Component[] {
    return this.#components;
  }

  addAgent(nodeId: string): FakeAgent {
    const agent = new FakeAgent(nodeId);
    agent.actAt = this.now;
    this.agents.set(nodeId, agent);
    return agent;
  }

  /** Simulates a leader change. The first `survivingCount` in-flight proposals are committed and the rest are lost. */
  changeLeader(
    survivingCount = 0,
    {
      componentDelayMs = 0,
      isFirst = false,
    }: { componentDelayMs?: Millis; isFirst?: boolean } = {},
  ): void {
    for (const effect of this.#dispatcher?.stop() ?? []) this.#perform(effect);
    this.#dispatcher = undefined;
    this.#store.abandon();
    const [first] = this.#queue;
    for (const { index, actions } of this.#queue.slice(0, survivingCount)) {
      this.#onCommit(this.#store.apply({ index, actions }));
    }
    this.#nextIndex = (first?.index ?? this.#nextIndex) + survivingCount;
    this.#queue = [];
    const randomBytes = (length: number): Uint8Array => this.#randomBytes(length);
    const readRoot = (): undefined => undefined;
    const term = { since: this.now, isFirst };
    this.#components = [];
    this.#dispatcher = new Dispatcher({ ids: this.#ids, prng: this.#prng, leaderId: "leader" });
    this.batch((store) => this.#dispatcher?.start(store, this.now));
    this.autoscaler.stop();
    if (componentDelayMs > 0) this.advance(componentDelayMs);
    this.#components = createComponents({
      ids: this.#ids,
      randomBytes,
      readRoot,
      findCertificateExpiry: () => undefined,
    });
    this.autoscaler.start(this.now);
    for (const component of this.#components) {
      this.batch((store) => component.start(store, this.now, term));
      this.#checkDeadline(component.name, component.nextDeadline());
    }
  }

  save(): StoreSnapshot {
    return this.#store.save();
  }

  /** Simulates a restore from a backup, on which a new leader then starts. */
  restore(snapshot: StoreSnapshot): void {
    this.settle();
    this.#store.restore(snapshot, this.#nextIndex++);
    this.changeLeader();
  }

  /** Runs a user's transaction and proposes it if it succeeds. */
  write<T>(change: (transaction: WriteTransaction) => Outcome<T>, author = ""): Outcome<T> {
    const at = { index: this.#nextIndex, now: this.now, author };
    const done = this.#store.transact(at, change, ({ ok }) => ok);
    if (!done.ok) throw new Error(done.message);
    if (done.proposal !== undefined) this.#enqueue([done.proposal]);
    return done.value;
  }

  controlContext(): ControlContext {
    const { now } = this;
    return {
      now,
      ids: this.#ids,
      randomBytes: (length) => this.#randomBytes(length),
      members: [],
      findCertificateExpiry: () => undefined,
      checkRoot: () => refuse("invalid-argument", "there are no certificates here"),
    };
  }

  #randomBytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => Math.floor(this.#prng() * 256));
  }

  removeNode(nodeId: string): Outcome<unknown> {
    const request = { nodeId, force: true };
    return this.write((transaction) => removeNode(request, transaction, this.controlContext()));
  }

  batch(run: (store: Batch) => void): void {
    this.#enqueue(this.#store.batch({ nextIndex: this.#nextIndex, now: this.now }, run));
  }

  /** Commits the oldest proposal and notifies all components. Returns false if there is none. */
  commitNext(): boolean {
    const proposal = this.#queue.shift();
    if (proposal === undefined) return false;
    const commit = this.#store.commit(proposal);
    this.#onCommit(commit);
    for (const component of this.#components) {
      this.batch((store) => component.handle(commit, store, this.now));
      this.#checkDeadline(component.name, component.nextDeadline());
    }
    this.autoscaler.handle(commit, this.now);
    this.#performAll(this.#dispatcher?.handle(commit, this.view, this.now) ?? []);
    this.#checkDeadline("dispatcher", this.#dispatcher?.nextDeadline());
    return true;
  }

  /** Ticks everything that is due, and checks that no component's deadline is still due afterward. */
  tick(): void {
    for (const component of this.#components) {
      if ((component.nextDeadline() ?? Number.POSITIVE_INFINITY) > this.now) continue;
      this.batch((store) => component.tick(store, this.now));
      this.#checkDeadline(component.name, component.nextDeadline());
    }
    if ((this.#dispatcher?.nextDeadline() ?? Number.POSITIVE_INFINITY) <= this.now) {
      this.batch((store) =>
        this.#performAll(this.#dispatcher?.tick(this.view, store, this.now) ?? []),
      );
      this.#checkDeadline("dispatcher", this.#dispatcher?.nextDeadline());
    }
    for (const agent of this.agents.values()) if (agent.actAt <= this.now) this.#act(agent);
  }

  /** Sends the agent's pending status updates if it has a session. */
  report(agent: FakeAgent): void {
    const updates = agent.reports(this.now);
    if (agent.isCutOff || agent.sessionId === "" || updates.length === 0) return;
    this.batch((store) => {
      const { nodeId, sessionId } = agent;
      const call = { nodeId, sessionId, updates };
      const outcome = this.#dispatcher?.updateTaskStatus(call, store, this.now);
      if (outcome?.ok === true) agent.markReported();
      else this.#reconnect(agent);
    });
  }

  /** Advances the clock, running all work without delay. */
  advance(spanMs: Millis): void {
    const end = this.now + spanMs;
    for (;;) {
      this.settle();
      const next = earliest([
        ...[...this.#components, this.#dispatcher].map((component) => component?.nextDeadline()),
        ...[...this.agents.values()].map(({ actAt }) => actAt),
      ]);
      if (next === undefined || next > end) break;
      this.now = Math.max(this.now, next);
      this.tick();
    }
    this.now = end;
    this.tick();
    this.settle();
  }

  /** Advances the clock in one step, which costs the same for any span. No agent misses a heartbeat, but other work is late. */
  skip(spanMs: Millis): void {
    this.now += spanMs;
    for (const agent of this.agents.values()) this.#act(agent);
    this.tick();
    this.settle();
  }

  /** Commits proposals and runs the agents until they are idle, without advancing the clock. */
  settle(): void {
    for (let round = 0; ; round += 1) {
      if (round > roundsMax) throw new Error("the simulation did not converge");
      const isCommitted = this.commitNext();
      if (isCommitted) continue;
      for (const agent of this.agents.values()) {
        agent.stepAll(this.#prng);
        this.report(agent);
      }
      if (this.#queue.length === 0) return;
    }
  }

  /** Lets pending promises run, and settles again for as long as they advance an agent. The clock stands still. */
  async catchUp(): Promise<void> {
    for (;;) {
      await new Promise(setImmediate);
      if (![...this.agents.values()].some(({ hasNews }) => hasNews)) return;
      for (const agent of this.agents.values()) agent.hasNews = false;
      this.settle();
    }
  }

  #enqueue(proposals: readonly Proposal[]): void {
    this.#nextIndex += proposals.length;
    this.#queue.push(...proposals);
  }

  #checkDeadline(name: string, deadline: Millis | undefined): void {
    if (deadline === undefined || deadline > this.now) return;
    throw new Error(
      `${name} has a deadline ${this.now - deadline} ms ago, right after it was called`,
    );
  }

  #performAll(effects: readonly DispatcherEffect[]): void {
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: DispatcherEffect): void {
    const agent = [...this.agents.values()].find(
      ({ sessionStream, assignmentsStream }) =>
        sessionStream === effect.streamId || assignmentsStream === effect.streamId,
    );
    if (agent === undefined) return;
    if (effect.kind === "close") this.#reconnect(agent);
    else if (agent.hasDeadSession) return;
    else if (effect.kind === "assignments-message") agent.take(effect.message);
    else if (effect.kind === "session-message" && agent.sessionId !== effect.message.sessionId) {
      agent.sessionId = effect.message.sessionId;
      agent.forgetReports();
      this.#openAssignments(agent);
    }
  }

  /** Closes both of the agent's streams and schedules a reconnect. */
  #reconnect(agent: FakeAgent): void {
    for (const streamId of [agent.sessionStream, agent.assignmentsStream]) {
      if (streamId !== undefined) this.#dispatcher?.closeStream(streamId, this.now);
    }
    agent.sessionStream = undefined;
    agent.assignmentsStream = undefined;
    agent.sessionId = "";
    agent.hasDeadSession = false;
    agent.actAt = this.now + 100 + Math.floor(this.#prng() * 8000);
  }

  #act(agent: FakeAgent): void {
    agent.actAt = this.now + 4000;
    if (agent.isCutOff || agent.hasDeadSession) {
      if (agent.sessionId !== "") this.#reconnect(agent);
    } else if (agent.sessionStream === undefined) this.openSession(agent);
    else if (agent.sessionId !== "") {
      const { nodeId, sessionId } = agent;
      const beat = this.#dispatcher?.heartbeat({ nodeId, sessionId }, this.now);
      if (beat?.ok !== true) this.#reconnect(agent);
    }
  }

  /** Opens a session stream, resuming the agent's session if it has one. */
  openSession(agent: FakeAgent): void {
    const ready = agent.beforeSession();
    const streamId = this.#nextStreamId++;
    agent.sessionStream = streamId;
    if (ready === undefined) this.#register(agent, streamId);
    void ready?.then(() => {
      agent.hasNews = true;
      if (agent.isCutOff) this.#reconnect(agent);
      else if (agent.sessionStream === streamId) this.#register(agent, streamId);
    });
  }

  #register(agent: FakeAgent, streamId: number): void {
    const { description, nodeId, sessionId } = agent;
    const input = { streamId, nodeId, sessionId, address: "10.0.0.1", description };
    let effects: readonly DispatcherEffect[] = [];
    this.batch((store) => {
      effects = this.#dispatcher?.openSession(input, this.view, store, this.now) ?? [];
    });
    this.#performAll(effects);
  }

  #openAssignments(agent: FakeAgent): void {
    const { nodeId, sessionId } = agent;
    const streamId = this.#nextStreamId++;
    agent.assignmentsStream = streamId;
    const input = { streamId, nodeId, sessionId };
    this.#performAll(this.#dispatcher?.openAssignments(input, this.view, this.now) ?? []);
  }
}
