// An in-memory dispatcher for testing agents. Tests control its assignments and failures, and wait for the agent's
// reports.
import type {
  AnnounceShutdownResponse,
  AssignmentChange,
  AssignmentsMessage,
  Node,
  PublishLogsMessage,
  SessionMessage,
  SessionRequest,
  SubscriptionMessage,
  Task,
  TaskState,
  TaskStatus,
} from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";
import {
  type DispatcherConnection,
  DispatcherError,
} from "../shell/worker/agent/dispatcher-connection.ts";
import type { ExchangeConnection } from "../shell/worker/agent/exchange-connection.ts";
import type { LogBrokerConnection } from "../shell/worker/agent/log-broker-connection.ts";
import { aNode } from "./builders.ts";

export class FakeDispatcher {
  /** Session requests in the order received. */
  readonly sessions: SessionRequest[] = [];
  readonly statuses: Map<string, TaskStatus> = new Map();
  readonly #assigned: Map<string, Task> = new Map();
  readonly #waiters: Set<() => void> = new Set();
  /** Log messages from all subscriptions, in the order received. */
  readonly published: PublishLogsMessage[] = [];
  readonly #subscriptions: SubscriptionMessage[] = [];
  readonly #logListeners: Set<Channel<SubscriptionMessage>> = new Set();
  #streams: Set<Channel<AssignmentsMessage>> = new Set();
  #ends: Set<(error: Error) => void> = new Set();
  #isAway = false;
  heartbeats = 0;
  /** The number of times the agent has connected. */
  connections = 0;
  /** The node that each session message describes. */
  readonly node: Node;

  constructor(node: Node = aNode()) {
    this.node = node;
  }

  readonly connect = async (): Promise<DispatcherConnection> => {
    if (this.#isAway) throw new DispatcherError("unavailable", "the manager is away");
    this.connections += 1;
    return new FakeConnection(this);
  };

  /** The tasks in the initial message of a new assignments stream. */
  get assigned(): readonly Task[] {
    return [...this.#assigned.values()];
  }

  assign(...tasks: readonly Task[]): void {
    for (const task of tasks) this.#assigned.set(task.id, task);
    this.#push(tasks.map((task) => ({ action: "UPDATE", assignment: { task } })));
  }

  unassign(...tasks: readonly Task[]): void {
    for (const { id } of tasks) this.#assigned.delete(id);
    this.#push(tasks.map((task) => ({ action: "REMOVE", assignment: { task } })));
  }

  /** Opens or closes a log subscription. The message goes to current and future listeners. */
  subscribe(message: SubscriptionMessage): void {
    this.#subscriptions.push(message);
    for (const listener of this.#logListeners) listener.push(message);
  }

  addLogListener(listener: Channel<SubscriptionMessage>): void {
    for (const message of this.#subscriptions) listener.push(message);
    this.#logListeners.add(listener);
  }

  /** Closes all connections and refuses new ones until `comeBack` is called. */
  goAway(): void {
    this.#isAway = true;
    const ends = this.#ends;
    this.#ends = new Set();
    for (const end of ends) end(new DispatcherError("unavailable", "connection reset"));
    this.#notify();
  }

  /** Simulates losing the leader while the manager that proxies to it stays up. */
  loseLeader(): void {
    for (const end of this.#ends) end(new DispatcherError("leader-lost", "the answer was lost"));
  }

  comeBack(): void {
    this.#isAway = false;
  }

  /** Resolves once the agent has reported that the task is in this state or a later one. */
  async reported(taskId: string, state: TaskState): Promise<TaskStatus> {
    return await this.until(() => {
      const status = this.statuses.get(taskId);
      return status && compareTaskStates(status.state, state) >= 0 ? status : undefined;
    });
  }

  /** Resolves with the first defined result of `find`, which is retried after each request from the agent. */
  async until<T>(find: () => T | undefined): Promise<T> {
    for (;;) {
      const result = find();
      if (result !== undefined) return result;
      await new Promise<void>((resolve) => this.#waiters.add(resolve));
    }
  }

  heard(): void {
    this.#notify();
  }

  addStream(stream: Channel<AssignmentsMessage>): void {
    this.#streams.add(stream);
  }

  onAway(end: (error: Error) => void): () => void {
    this.#ends.add(end);
    return () => this.#ends.delete(end);
  }

  #push(changes: readonly AssignmentChange[]): void {
    for (const stream of this.#streams) {
      const appliesTo = String(stream.pushed);
      const resultsIn = String(stream.pushed + 1);
      stream.push({ type: "INCREMENTAL", appliesTo, resultsIn, changes });
    }
    this.#streams = new Set([...this.#streams].filter(({ isEnded }) => !isEnded));
  }

  #notify(): void {
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const wake of waiters) wake();
  }
}

class FakeConnection implements DispatcherConnection {
  readonly reached: Promise<void> = Promise.resolve();
  readonly #dispatcher: FakeDispatcher;
  readonly #channels: Set<Channel<unknown>> = new Set();
  readonly #forget: () => void;

  constructor(dispatcher: FakeDispatcher) {
    this.#dispatcher = dispatcher;
    this.#forget = dispatcher.onAway((error) => {
      for (const channel of this.#channels) channel.end(error);
    });
  }

  session(request: SessionRequest, signal: AbortSignal): AsyncIterable<SessionMessage> {
    this.#dispatcher.sessions.push(request);
    const channel = this.#open<SessionMessage>(signal);
    channel.push({
      sessionId: request.sessionId || `session-${this.#dispatcher.sessions.length}`,
      node: this.#dispatcher.node,
      managers: [],
      networkBootstrapKeys: [],
      RootCA: new Uint8Array(),
    });
    this.#dispatcher.heard();
    return channel;
  }

  assignments(_request: unknown, signal: AbortSignal): AsyncIterable<AssignmentsMessage> {
    const channel = this.#open<AssignmentsMessage>(signal);
    const changes = this.#dispatcher.assigned.map(
      (task): AssignmentChange => ({ action: "UPDATE", assignment: { task } }),
    );
    channel.push({ type: "COMPLETE", appliesTo: "", resultsIn: "1", changes });
    this.#dispatcher.addStream(channel);
    return channel;
  }

  async heartbeat(): ReturnType<DispatcherConnection["heartbeat"]> {
    this.#dispatcher.heartbeats += 1;
    this.#dispatcher.heard();
    return { period: { seconds: 5, nanos: 0 } };
  }

  async updateVolumeStatus(): Promise<void> {}

  async reportCopies(): ReturnType<DispatcherConnection["reportCopies"]> {
    return {
      changes: [],
      isIncomplete: false,
      kept: [],
      released: [],
      stacks: {},
      leftPaths: [],
      departed: [],
    };
  }

  async announceShutdown(): Promise<AnnounceShutdownResponse> {
    return { withdrawnTaskIds: [] };
  }

  async judgeLeftovers(): ReturnType<DispatcherConnection["judgeLeftovers"]> {
    return { endedTaskIds: [], unknownNodeIds: [] };
  }

  /** Unimplemented, as on Docker's managers. */
  followEndpoints(): ReturnType<DispatcherConnection["followEndpoints"]> {
    throw new DispatcherError("unimplemented", "unknown service");
  }

  followGateway(): ReturnType<DispatcherConnection["followGateway"]> {
    throw new DispatcherError("unimplemented", "unknown service");
  }

  async attachNetwork(): Promise<{ readonly attachmentId: string }> {
    return { attachmentId: "" };
  }

  async detachNetwork(): Promise<void> {}

  async reportContainerNames(): Promise<void> {}

  async reportDrained(): Promise<void> {}

  async awaitDrained(): Promise<void> {}

  async updateTaskStatus({
    updates,
  }: Parameters<DispatcherConnection["updateTaskStatus"]>[0]): Promise<void> {
    for (const { taskId, status } of updates) {
      if (status !== undefined) this.#dispatcher.statuses.set(taskId, status);
    }
    this.#dispatcher.heard();
  }

  readonly logs: LogBrokerConnection = {
    subscriptions: (signal) => {
      const channel = this.#open<SubscriptionMessage>(signal);
      this.#dispatcher.addLogListener(channel);
      return channel;
    },
    publish: (signal) => {
      const { promise, resolve } = Promise.withResolvers<object>();
      signal.addEventListener("abort", () => resolve({}), { once: true });
      return {
        send: (message) => {
          if (signal.aborted) return;
          this.#dispatcher.published.push(message);
          this.#dispatcher.heard();
        },
        drained: () => Promise.resolve(),
        finish: () => resolve({}),
        response: promise,
      };
    },
  };

  /** Unimplemented, as on Docker's managers. */
  readonly exchanges: ExchangeConnection = {
    notices: () => {
      throw new DispatcherError("unimplemented", "unknown service");
    },
    open: () => Promise.reject(new DispatcherError("unimplemented", "unknown service")),
  };

  close(): void {
    this.#forget();
    for (const channel of this.#channels) channel.end();
  }

  #open<T>(signal: AbortSignal): Channel<T> {
    const channel = new Channel<T>();
    this.#channels.add(channel as Channel<unknown>);
    signal.addEventListener("abort", () => channel.end(), { once: true });
    return channel;
  }
}

/** An unbounded queue that is consumed as an async iterable. */
class Channel<T> implements AsyncIterable<T> {
  readonly #messages: T[] = [];
  #end: { readonly error: Error | undefined } | undefined;
  #wake: () => void = () => undefined;
  pushed = 0;

  get isEnded(): boolean {
    return this.#end !== undefined;
  }

  push(message: T): void {
    this.pushed += 1;
    this.#messages.push(message);
    this.#wake();
  }

  end(error?: Error): void {
    this.#end ??= { error };
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncIterator<T> {
    for (;;) {
      for (const message of this.#messages.splice(0)) yield message;
      if (this.#messages.length > 0) continue;
      if (this.#end?.error !== undefined) throw this.#end.error;
      if (this.#end !== undefined) return;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
