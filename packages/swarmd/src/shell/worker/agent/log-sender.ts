// Publishes task logs for the manager's subscriptions. Failures here are retried and never close the dispatcher
// session.

import type { LogMessage, SubscriptionMessage, Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { listContainers, markLine } from "@swarmkit/spec/pods";
import {
  type LogEffect,
  type LogInput,
  LogSubscriptions,
} from "../../../core/agent/log-subscriptions.ts";
import { missingOutput } from "../../../core/log-broker/missing-output.ts";
import { listLogNames } from "../../../core/log-search/sources.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import { followStream } from "../../base/follow-stream.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import {
  type Executor,
  LogRemovedError,
  type OutputOptions,
  type OutputStream,
} from "../executor/port.ts";
import type { LogBrokerConnection, LogPublication } from "./log-broker-connection.ts";

export interface LogSenderOptions {
  readonly executor: Executor;
  readonly clock: Clock;
  readonly log: Logger;
  /** All tasks of this node. */
  tasks(): readonly Task[];
}

/** The log stream for one subscription. */
interface Sending {
  readonly publication: LogPublication;
  readonly abort: AbortController;
}

export class LogSender {
  readonly #options: LogSenderOptions;
  readonly #subscriptions = new LogSubscriptions();
  readonly #sendings = new Map<string, Sending>();
  /** The task ID of each log that is being read. */
  readonly #terminations = new Map<AbortController, string>();
  #connection: LogBrokerConnection | undefined;
  #abort = new AbortController();

  constructor(options: LogSenderOptions) {
    this.#options = options;
  }

  /** Starts listening for subscriptions on a new session. */
  sessionBegan(connection: LogBrokerConnection): void {
    this.#connection = connection;
    this.#abort = new AbortController();
    void this.#listen(connection, this.#abort.signal);
  }

  sessionLost(): void {
    this.#abort.abort(abortReason);
    this.#connection = undefined;
    this.#step({ type: "session-lost" });
  }

  /** Called when a task is added or changes state. */
  taskChanged(task: Task): void {
    this.#step({ type: "task", task });
    if (!isTerminal(task.status.state)) return;
    for (const [termination, id] of this.#terminations) if (id === task.id) termination.abort();
  }

  async #listen(connection: LogBrokerConnection, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    await followStream({
      clock,
      signal,
      open: () => connection.subscriptions(signal),
      receive: (message) =>
        this.#step({ type: "subscription", message, tasks: this.#options.tasks() }),
      failed: (error) =>
        log.info("the manager's log subscription stream closed; reconnecting", {
          error: String(error),
        }),
      unimplemented: () => log.warn("this node's manager does not support task logs"),
    });
  }

  #step(input: LogInput): void {
    for (const effect of this.#subscriptions.step(input)) this.#perform(effect);
  }

  #perform(effect: LogEffect): void {
    switch (effect.type) {
      case "open":
        this.#open(effect.message.id);
        break;
      case "send-output":
        void this.#send(effect.message, effect.task);
        break;
      case "refuse-output":
        this.#refuse(effect.message.id, effect.task, effect.reason);
        break;
      case "finish":
        this.#finish(effect.subscriptionId);
        break;
      case "cancel":
        this.#sendings.get(effect.subscriptionId)?.abort.abort();
        this.#sendings.delete(effect.subscriptionId);
        break;
    }
  }

  #open(subscriptionId: string): void {
    if (this.#connection === undefined) return;
    const abort = new AbortController();
    const publication = this.#connection.publish(abort.signal);
    this.#sendings.set(subscriptionId, { publication, abort });
    const ended = (): void => {
      if (this.#sendings.get(subscriptionId)?.publication !== publication) return;
      this.#step({ type: "publication-ended", subscriptionId });
    };
    publication.response.then(ended, ended);
  }

  /** Sends a task's logs, applying the manager's backpressure to the reader. */
  async #send(message: SubscriptionMessage, task: Task): Promise<void> {
    const { id: subscriptionId } = message;
    const sending = this.#sendings.get(subscriptionId);
    if (sending === undefined) return;
    const send = (name: string): Promise<void> => this.#sendLog(message, task, name, sending);
    if (message.options?.follow) await Promise.all(listLogNames(task).map(send));
    else for (const name of listLogNames(task)) await send(name);
    if (!sending.abort.signal.aborted) {
      this.#step({ type: "output-ended", subscriptionId, taskId: task.id });
    }
  }

  async #sendLog(
    message: SubscriptionMessage,
    task: Task,
    container: string,
    { publication, abort: { signal } }: Sending,
  ): Promise<void> {
    const { id: subscriptionId } = message;
    const termination = new AbortController();
    if (isTerminal(task.status.state)) termination.abort();
    else this.#terminations.set(termination, task.id);
    try {
      const wanted = { ...toOutputOptions(message), container, terminated: termination.signal };
      for await (const pieces of this.#options.executor.logs(task, wanted, signal)) {
        const context = contextOf(task);
        const messages = pieces.map((piece) => markLine({ ...piece, context }, container));
        publication.send({ subscriptionId, messages, close: false });
        await publication.drained();
        if (signal.aborted) return;
      }
    } catch (error) {
      // A running pod's init containers may have been pruned, and a rejected pod has only some containers.
      const isMain = ["", listContainers(task.spec)[0].name].includes(container);
      if (signal.aborted || (error instanceof LogRemovedError && !isMain)) return;
      this.#refuse(subscriptionId, task, `${isMain ? "" : `${container}: `}${messageOf(error)}`);
    } finally {
      this.#terminations.delete(termination);
    }
  }

  #refuse(subscriptionId: string, task: Task, reason: string): void {
    const message: LogMessage = {
      context: contextOf(task),
      stream: "LOG_STREAM_UNKNOWN",
      data: new TextEncoder().encode(`${reason}\n`),
      attrs: missingOutput(reason),
    };
    const { publication } = this.#sendings.get(subscriptionId) ?? {};
    publication?.send({ subscriptionId, messages: [message], close: false });
  }

  #finish(subscriptionId: string): void {
    const { publication } = this.#sendings.get(subscriptionId) ?? {};
    this.#sendings.delete(subscriptionId);
    publication?.send({ subscriptionId, messages: [], close: true });
    publication?.finish();
  }
}

function contextOf({ serviceId, nodeId, id }: Task): LogMessage["context"] {
  return { serviceId, nodeId, taskId: id };
}

function toOutputOptions({ options }: SubscriptionMessage): OutputOptions {
  const { streams = [], follow = false, tail = 0, since } = options ?? {};
  if (tail > 0) throw new Error("only the last lines of a log can be requested, not the first");
  const both: readonly OutputStream[] = ["LOG_STREAM_STDOUT", "LOG_STREAM_STDERR"];
  const wanted = both.filter((stream) => streams.length === 0 || streams.includes(stream));
  return {
    streams: wanted,
    isFollowed: follow,
    linesMax: tail === 0 ? Infinity : -tail - 1,
    since,
  };
}
