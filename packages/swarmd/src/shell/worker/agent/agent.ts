// The agent's shell. It connects the agent's core to the clock, the executor, the journal and a manager, and performs
// the core's effects.

import type { Node, NodeDescription, SessionMessage, Task } from "@swarmkit/proto/types";
import type { StopReason } from "@swarmkit/spec/fitness";
import { AgentCore, type AgentEffect, type AgentInput } from "../../../core/agent/agent-core.ts";
import type { ManagerFailure } from "../../../core/agent/manager-failure.ts";
import type { ResourceCall, ResourceOutcome } from "../../../core/agent/node-resource.ts";
import type { Prng } from "../../../core/lib/prng.ts";
import { findLogLimits } from "../../../core/log-search/session-limits.ts";
import { isSpareSessionId } from "../../../core/model/spare-session.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { OpenRepository } from "../../base/tree-repository.ts";
import type { DirectLinks } from "../../grpc/direct-links.ts";
import type { NodeVolumeRequest } from "../../plugins/csi/node-plugins.ts";
import type { Executor } from "../executor/port.ts";
import { hostDisk } from "../local-data/host-disk.ts";
import { createNodeVolumes, type NodeVolumes } from "../local-data/node-volumes.ts";
import type { LogArchive } from "../logs/log-archive.ts";
import { searchTarget } from "../logs/search-target.ts";
import { ControllerRunner } from "./controller-runner.ts";
import type { ConnectDispatcher, DispatcherConnection } from "./dispatcher-connection.ts";
import { EngineExchanges } from "./engine-exchanges.ts";
import type { ExchangeTarget } from "./exchange-target.ts";
import type { HostMonitor } from "./host-monitor.ts";
import type { AgentJournal } from "./journal.ts";
import type { LeaseRunner } from "./lease-runner.ts";
import { LeftoverSweeper } from "./leftover-sweeper.ts";
import { LogSender } from "./log-sender.ts";
import { SessionRunner } from "./session-runner.ts";
import { StopReporter } from "./stop-reporter.ts";

/** Notifies the node of agent events. */
export interface AgentObserver {
  /** Receives the node object, managers, root CA and network keys when a session starts and whenever they change. */
  sessionMessage?(message: SessionMessage): void;
  registered?(sessionId: string): void;
  sessionLost?(failure: ManagerFailure): void;
}

export interface AgentOptions {
  readonly executor: Executor;
  readonly journal: AgentJournal;
  /** If omitted, logs are not rotated, archived or searched. The agent closes the archive when it stops. */
  readonly logArchive?: LogArchive;
  /** If omitted, no failure is attributed to the host. The agent starts and stops the monitor. */
  readonly host?: HostMonitor;
  readonly connect: ConnectDispatcher;
  readonly clock: Clock;
  readonly prng: Prng;
  /** Returns the full node description, including the executor's part. */
  readonly describe: () => Promise<NodeDescription>;
  /**
   * Mounts or unmounts a cluster volume through a storage plugin. Never rejects. If omitted, no volumes are mounted.
   */
  readonly callForVolume?: (request: NodeVolumeRequest) => Promise<ResourceOutcome>;
  /** Resolves when outside clients have moved to another node, if this one is about to stop serving them. */
  readonly handOver?: () => Promise<void>;
  readonly openRepository?: OpenRepository;
  readonly openLeases?: () => Promise<LeaseRunner>;
  readonly links?: DirectLinks;
  /** If omitted, an emptied host directory is not noticed. */
  readonly notesDirectory?: string;
  readonly exchangeTargets?: readonly ExchangeTarget[];
  readonly log: Logger;
  readonly observer?: AgentObserver;
}

/** A part of the node that works through the manager of the current session. */
interface SessionService {
  /** A node has one stream of each kind, so this is called only if no other machine has the same node ID. */
  began?(connection: DispatcherConnection): void;
  /** Called instead of `began` if another machine has. */
  spare?(): void;
  /** Called for each session message, when the executor knows its node ID. */
  observe?(connection: DispatcherConnection, message: SessionMessage): void;
  lost(): void;
}

const noPlugins: ResourceOutcome = { ok: false, message: "this node has no storage plugins" };

export class Agent {
  readonly #options: AgentOptions;
  readonly #core: AgentCore;
  readonly #calls: ControllerRunner;
  readonly #connections: SessionRunner;
  readonly #logs: LogSender;
  readonly #exchanges: EngineExchanges;
  readonly #sweeper: LeftoverSweeper;
  readonly #stops: StopReporter;
  readonly #local: NodeVolumes | undefined;
  readonly #services: readonly SessionService[];
  readonly #timer: DeadlineTimer;
  readonly #stopping = new AbortController();
  readonly #left = Promise.withResolvers<void>();
  /** The reason for the last session failure since the node registered. */
  #lastFailure = "";
  #hostname = "";
  #describing: Promise<void> | undefined;
  #observedSessionId = "";

  constructor(options: AgentOptions) {
    const { executor, describe, log, connect, prng, clock } = options;
    this.#options = options;
    const core = new AgentCore({ prng });
    this.#core = core;
    this.#sweeper = new LeftoverSweeper({ host: executor.shared, clock, log });
    this.#local = this.#createVolumes();
    this.#calls = new ControllerRunner({
      volumes: this.#local?.guard,
      executor,
      describe,
      clock,
      log,
      openLeases: options.openLeases,
      beforeStart: () => this.#sweeper.settled(),
      reportFaults: () => this.#reportFaults(),
      finished: (taskId, call, outcome) =>
        this.#step({ type: "call-finished", taskId, call, outcome }),
    });
    this.#connections = new SessionRunner({
      connect,
      beforeSession: (connection) => this.#local?.reporter.connected(connection),
      feed: (input) => this.#step(input),
    });
    this.#logs = new LogSender({ executor, clock, log, tasks: () => core.tasks() });
    this.#exchanges = new EngineExchanges({
      targets: this.#listTargets(),
      socketPath: executor.engineSocket,
      keeper: executor.volumeKeeper,
      isHung: () => executor.faults?.some(({ kind }) => kind === "engine-hung") ?? false,
      attached: (name) => executor.attached?.(name),
      clock,
      log,
    });
    this.#stops = new StopReporter({
      executor,
      tasks: () => core.tasks(),
      drained: (taskId) => executor.networks?.drained(taskId),
      clock,
      log,
    });
    this.#services = this.#listServices();
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => core.nextDeadline(),
      tick: () => this.#step({ type: "tick" }),
    });
  }

  /** Resumes the tasks in the journal, then connects to a manager. Resolves once the tasks are resumed. */
  async start(): Promise<void> {
    const { executor, logArchive } = this.#options;
    if (logArchive !== undefined) executor.keepLogs?.(logArchive);
    executor.watch?.(() => this.#step({ type: "strays-possible" }));
    executor.watchVolumes?.((name) => this.#local?.changed(name));
    executor.watchDescription?.(() => this.describeAgain());
    executor.networks?.watch(() => this.describeAgain());
    this.#options.host?.start(() => this.describeAgain());
    const tasks = await this.#options.journal.load();
    if (tasks.length > 0) this.#options.log.info("resuming tasks", { tasks: tasks.length });
    // A resumed task may never change state again, and the networks would not learn of it.
    for (const { task } of tasks) executor.networks?.taskChanged(task);
    this.#stops.resume(tasks.map(({ task }) => task));
    this.#step({ type: "start", tasks });
  }

  tasks(): readonly Task[] {
    return this.#core.tasks();
  }

  /** Sends an updated node description to the manager immediately. */
  describeAgain(): void {
    this.#step({ type: "outdated" });
  }

  /** Call this before `stop`. For a shutdown, it waits a limited time until the tasks get no new connections. */
  async announceStop(reason: StopReason): Promise<void> {
    this.#options.log.info("stopping", { reason });
    await this.#stops.announce(reason);
  }

  /** Closes the session. Tasks keep running, and the next agent that uses this journal resumes them. */
  async stop(): Promise<void> {
    this.#step({ type: "stop" });
    this.#exchanges.stop();
    this.#stopping.abort();
    await this.#calls.close();
    await this.#options.host?.stop();
    await this.#options.logArchive?.close();
    await this.#options.journal.flush();
  }

  /** Removes all tasks from this host, including those missing from the journal, then stops. */
  async leave(): Promise<void> {
    const { executor } = this.#options;
    this.#step({ type: "leave" });
    await this.#left.promise;
    for (const { taskId } of await executor.list()) await this.#removeTraces(taskId);
    await this.stop();
    await executor.volumeKeeper?.remove();
    await executor.nameKeeper?.remove();
  }

  #createVolumes(): NodeVolumes | undefined {
    const { executor, clock, log } = this.#options;
    if (executor.volumeEngine === undefined) return undefined;
    return createNodeVolumes({
      engine: executor.volumeEngine,
      disk: hostDisk,
      keeper: executor.volumeKeeper,
      names: executor.nameKeeper,
      openRepository: this.#options.openRepository,
      links: this.#options.links,
      notesDirectory: this.#options.notesDirectory,
      tasks: () => this.tasks(),
      hostname: () => this.#hostname,
      clock,
      log,
      signal: this.#stopping.signal,
    });
  }

  #listTargets(): readonly ExchangeTarget[] {
    const { clock, exchangeTargets = [], executor, logArchive: archive } = this.#options;
    const tasks = (): readonly Task[] => this.#core.allTasks();
    const search = archive && searchTarget({ archive, executor, tasks, clock });
    return [...exchangeTargets, this.#local?.target ?? [], search ?? []].flat();
  }

  #listServices(): readonly SessionService[] {
    const [logs, exchanges, sweeper] = [this.#logs, this.#exchanges, this.#sweeper];
    const [reporter, { executor }] = [this.#local?.reporter, this.#options];
    return [
      { began: (manager) => logs.sessionBegan(manager.logs), lost: () => logs.sessionLost() },
      {
        began: (manager) => exchanges.sessionBegan(manager.exchanges),
        lost: () => exchanges.sessionLost(),
      },
      { observe: (manager) => sweeper.follow(manager), lost: () => sweeper.sessionLost() },
      { spare: () => reporter?.disconnected(), lost: () => reporter?.disconnected() },
      {
        observe: (manager, { networkBootstrapKeys }) =>
          executor.networks?.follow(manager, networkBootstrapKeys),
        lost: () => executor.networks?.sourceLost(),
      },
      this.#stops,
    ];
  }

  #step(input: AgentInput): void {
    for (const effect of this.#core.step(input, this.#options.clock.now())) this.#perform(effect);
    this.#timer.arm();
  }

  #perform(effect: AgentEffect): void {
    const { journal, log, observer } = this.#options;
    switch (effect.type) {
      case "call":
        this.#calls.run(effect);
        break;
      case "cancel":
        this.#calls.cancel(effect.taskId);
        break;
      case "drain":
        void this.#drain(effect.taskId);
        break;
      case "store":
        journal.put(effect.stored);
        break;
      case "forget":
        this.#calls.forget(effect.taskId);
        journal.delete(effect.taskId);
        this.#options.executor.networks?.taskGone(effect.taskId);
        break;
      case "task-changed":
        this.#logState(effect.task);
        if (this.#stops.noteRestart(effect.task)) queueMicrotask(() => this.describeAgain());
        this.#logs.taskChanged(effect.task);
        this.#options.host?.taskChanged();
        this.#options.executor.networks?.taskChanged(effect.task);
        break;
      case "list-traces":
        this.#listTraces();
        break;
      case "remove-orphan":
        this.#removeOrphan(effect.taskId);
        break;
      case "resource-call":
        void this.#callForResource(effect);
        break;
      case "left":
        this.#left.resolve();
        break;
      case "describe":
        this.#describing = this.#describe();
        break;
      case "configure":
        this.#configure(effect.node);
        break;
      case "registered":
        this.#beginSession(effect.sessionId);
        observer?.registered?.(effect.sessionId);
        break;
      case "observe":
        this.#observe(effect.message);
        observer?.sessionMessage?.(effect.message);
        break;
      case "close":
        this.#connections.close(effect);
        for (const service of this.#services) service.lost();
        break;
      case "session-failed":
        this.#logFailure(effect.message);
        observer?.sessionLost?.(effect);
        break;
      case "session-replaced":
        this.#stops.renewing();
        log.info(`registering again: ${effect.message}`);
        break;
      default:
        this.#connections.perform(effect);
    }
  }

  #observe(message: SessionMessage): void {
    const limits = findLogLimits(message);
    const isNewSession = message.sessionId !== this.#observedSessionId;
    this.#observedSessionId = message.sessionId;
    if (limits !== undefined) this.#options.logArchive?.configure(limits, isNewSession);
    for (const service of this.#services) service.observe?.(this.#connections.connection, message);
  }

  #beginSession(sessionId: string): void {
    const { log } = this.#options;
    this.#lastFailure = "";
    log.info("registered with a manager", { sessionId });
    const isSpare = isSpareSessionId(sessionId);
    if (isSpare) {
      const what = "another machine has the same node ID and runs this node's tasks";
      const remedy = "if this state directory is a copy, empty it and join the swarm again";
      log.warn(`${what}: ${remedy}`);
    }
    for (const service of this.#services) {
      if (isSpare) service.spare?.();
      else service.began?.(this.#connections.connection);
    }
  }

  /** If the drain cannot be confirmed, the core proceeds after a timeout. */
  async #drain(taskId: string): Promise<void> {
    const { executor, log } = this.#options;
    try {
      await executor.networks?.drained(taskId);
      await this.#options.handOver?.();
      this.#step({ type: "drained", taskId });
    } catch (error) {
      log.debug("cannot confirm with a manager that the task has drained", {
        taskId,
        error: messageOf(error),
      });
    }
  }

  async #callForResource(call: ResourceCall): Promise<void> {
    const { kind, id } = call;
    const outcome = (await this.#options.callForVolume?.(call)) ?? noPlugins;
    this.#step({ type: "resource-call-finished", kind, id, outcome });
  }

  async #reportFaults(): Promise<boolean> {
    if (!(await this.#options.host?.hasFault())) return false;
    // A description that was in progress when the fault appeared is followed by another.
    await this.#describing;
    await this.#describing;
    return true;
  }

  #describe(): Promise<void> {
    const describing = this.#options.describe().then((it) => this.#stops.complete(it));
    return describing.then(
      (description) => {
        this.#hostname = description.hostname;
        this.#step({ type: "described", description });
      },
      (error: unknown) => this.#step({ type: "describe-failed", message: messageOf(error) }),
    );
  }

  #configure(node: Node): void {
    const { executor, log } = this.#options;
    executor.configure(node).catch((error: unknown) => {
      log.warn("cannot apply the node's configuration to the executor", {
        error: messageOf(error),
      });
    });
  }

  #listTraces(): void {
    this.#options.executor.list().then(
      (traces) => this.#step({ type: "traces-listed", traces }),
      (error: unknown) => {
        this.#options.log.warn("cannot list orphaned tasks", { error: messageOf(error) });
        this.#step({ type: "traces-failed" });
      },
    );
  }

  #removeOrphan(taskId: string): void {
    const { log } = this.#options;
    log.info("removing an orphaned task that is not assigned to this node", { taskId });
    this.#removeTraces(taskId).catch((error: unknown) => {
      log.warn("cannot remove an orphaned task", { taskId, error: messageOf(error) });
      this.#step({ type: "orphan-remains" });
    });
  }

  async #removeTraces(taskId: string): Promise<void> {
    if (this.#local !== undefined) await this.#local.guard.release(taskId);
    await this.#options.executor.removeOrphan(taskId);
  }

  /** Logs a repeated failure only once as a warning, because an engine or manager can be down for hours. */
  #logFailure(message: string): void {
    const { log } = this.#options;
    if (message === this.#lastFailure) log.debug(`session ended: ${message}`);
    else log.warn(`session ended: ${message}`);
    this.#lastFailure = message;
  }

  #logState({ id: taskId, serviceAnnotations, status }: Task): void {
    const { state, err } = status;
    const fields = { taskId, service: serviceAnnotations.name, state };
    if (err === "") this.#options.log.debug("task", fields);
    else this.#options.log.info("task", { ...fields, error: err });
  }
}
