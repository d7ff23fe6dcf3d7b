// Performs the agent core's connection effects against a real manager and feeds the results back to the core.

import { fromDuration } from "@swarmkit/spec";
import type { AgentInput, ConnectionEffect } from "../../../core/agent/agent-core.ts";
import type { ManagerFailure } from "../../../core/agent/manager-failure.ts";
import { abortReason } from "../../base/abort-reason.ts";
import { messageOf } from "../../base/message-of.ts";
import {
  type ConnectDispatcher,
  type DispatcherConnection,
  DispatcherError,
} from "./dispatcher-connection.ts";

type Effect<Type extends ConnectionEffect["type"]> = Extract<ConnectionEffect, { type: Type }>;

export interface SessionRunnerOptions {
  readonly connect: ConnectDispatcher;
  /** Awaited before the node registers on a connection. Never rejects. */
  readonly beforeSession?: (connection: DispatcherConnection) => Promise<void> | undefined;
  readonly feed: (input: AgentInput) => void;
}

export class SessionRunner {
  readonly #options: SessionRunnerOptions;
  #connection: DispatcherConnection | undefined;
  /** Aborts all operations on the current connection. */
  #abort: AbortController = new AbortController();
  #abortAssignments: AbortController = new AbortController();

  constructor(options: SessionRunnerOptions) {
    this.#options = options;
  }

  /** The connection to the manager. The core never uses it while disconnected. */
  get connection(): DispatcherConnection {
    if (this.#connection === undefined) throw new Error("not connected to a manager");
    return this.#connection;
  }

  perform(effect: ConnectionEffect): void {
    const { epoch } = effect;
    this.#run(effect).catch((error: unknown) => {
      const { code, message } = toFailure(error);
      this.#options.feed({ type: "failed", epoch, code, message });
    });
  }

  /** Cancels the session's RPCs, and closes the connection unless the next session reuses it. */
  close({ keepsConnection }: { readonly keepsConnection: boolean }): void {
    this.#abort.abort(abortReason);
    this.#abortAssignments.abort(abortReason);
    if (keepsConnection) return;
    this.#connection?.close();
    this.#connection = undefined;
  }

  async #run(effect: ConnectionEffect): Promise<unknown> {
    switch (effect.type) {
      case "connect":
        return await this.#connect(effect.epoch);
      case "open-session":
        return await this.#follow(effect);
      case "send-heartbeat":
        return await this.#beat(effect);
      case "open-assignments":
        return await this.#followAssignments(effect);
      case "send-statuses":
        return await this.#sendStatuses(effect);
      case "send-volume-statuses":
        return await this.connection.updateVolumeStatus(effect.request);
    }
  }

  async #connect(epoch: number): Promise<void> {
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    const connection = this.#connection ?? (await this.#options.connect(signal));
    if (signal.aborted) {
      connection.close();
      return;
    }
    this.#connection = connection;
    await connection.reached;
    if (!signal.aborted) await this.#options.beforeSession?.(connection);
    this.#options.feed({ type: "connected", epoch });
  }

  async #follow({ epoch, request }: Effect<"open-session">): Promise<void> {
    const { signal } = this.#abort;
    for await (const message of this.connection.session(request, signal)) {
      if (signal.aborted) return;
      this.#options.feed({ type: "session-message", epoch, message });
    }
    this.#options.feed({ type: "session-ended", epoch });
  }

  async #beat({ epoch, sessionId }: Effect<"send-heartbeat">): Promise<void> {
    const { period } = await this.connection.heartbeat({ sessionId });
    this.#options.feed({ type: "heartbeat-answered", epoch, periodMs: fromDuration(period) });
  }

  async #followAssignments(effect: Effect<"open-assignments">): Promise<void> {
    const { epoch, stream, sessionId } = effect;
    this.#abortAssignments.abort(abortReason);
    this.#abortAssignments = new AbortController();
    const signal = AbortSignal.any([this.#abort.signal, this.#abortAssignments.signal]);
    try {
      for await (const message of this.connection.assignments({ sessionId }, signal)) {
        if (signal.aborted) return;
        this.#options.feed({ type: "assignments-message", epoch, stream, message });
      }
    } catch (error) {
      // A replaced stream fails with its own cancellation error, which is expected.
      if (!signal.aborted) throw error;
    }
    this.#options.feed({ type: "assignments-ended", epoch, stream });
  }

  async #sendStatuses({ batch, request }: Effect<"send-statuses">): Promise<void> {
    const sending = this.connection.updateTaskStatus(request);
    const failure = await sending.then(() => undefined, toFailure);
    this.#options.feed({ type: "statuses-answered", batch, failure });
  }
}

function toFailure(error: unknown): ManagerFailure {
  if (error instanceof DispatcherError) return error;
  return { code: "unknown", message: messageOf(error) };
}
