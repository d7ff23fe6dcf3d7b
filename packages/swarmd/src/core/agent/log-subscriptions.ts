// The agent's side of the log broker. Tracks which tasks' logs each subscription selects, and detects when they have
// all been sent.
import type { LogSelector, SubscriptionMessage, Task } from "@swarmkit/proto/types";
import { hasOutput } from "../log-search/sources.ts";

/**
 * Maximum number of task logs read concurrently. On a node with more running tasks, clients must request logs per task.
 */
export const outputsMax = 500;

export type LogInput =
  /** The manager opened or closed a subscription. */
  | {
      readonly type: "subscription";
      readonly message: SubscriptionMessage;
      /** All tasks on this node. */
      readonly tasks: readonly Task[];
    }
  /** A task was newly assigned, or its state changed. */
  | { readonly type: "task"; readonly task: Task }
  /** A task's log was sent completely, or could not be read. */
  | { readonly type: "output-ended"; readonly subscriptionId: string; readonly taskId: string }
  /** The output has no receiver, because the subscription's stream or the session closed. */
  | { readonly type: "publication-ended"; readonly subscriptionId: string }
  | { readonly type: "session-lost" };

export type LogEffect =
  /** Opens a stream for the subscription's output. */
  | { readonly type: "open"; readonly message: SubscriptionMessage }
  | { readonly type: "send-output"; readonly message: SubscriptionMessage; readonly task: Task }
  /** Reports why a task's log is unavailable. */
  | {
      readonly type: "refuse-output";
      readonly message: SubscriptionMessage;
      readonly task: Task;
      readonly reason: string;
    }
  /** Notifies the manager that all output has been sent. */
  | { readonly type: "finish"; readonly subscriptionId: string }
  /** Stops reading and sending logs for the subscription. */
  | { readonly type: "cancel"; readonly subscriptionId: string };

interface Subscription {
  readonly message: SubscriptionMessage;
  /** Tasks whose logs have started streaming. */
  readonly begun: Set<string>;
  /** The subset of `begun` that is still streaming. */
  readonly open: Set<string>;
}

export class LogSubscriptions {
  readonly #subscriptions = new Map<string, Subscription>();
  #effects: LogEffect[] = [];

  step(input: LogInput): readonly LogEffect[] {
    this.#effects = [];
    this.#handle(input);
    return this.#effects;
  }

  #handle(input: LogInput): void {
    switch (input.type) {
      case "subscription":
        if (input.message.close) this.#cancel(input.message.id);
        else this.#begin(input.message, input.tasks);
        return;
      case "task":
        for (const subscription of this.#subscriptions.values()) {
          if (subscription.message.options?.follow) this.#consider(subscription, input.task);
        }
        return;
      case "output-ended":
        this.#subscriptions.get(input.subscriptionId)?.open.delete(input.taskId);
        this.#finishIfDone(input.subscriptionId);
        return;
      case "publication-ended":
        this.#cancel(input.subscriptionId);
        return;
      case "session-lost":
        for (const id of [...this.#subscriptions.keys()]) this.#cancel(id);
        return;
    }
  }

  #begin(message: SubscriptionMessage, tasks: readonly Task[]): void {
    // Managers resend active subscriptions each time the agent starts listening.
    if (this.#subscriptions.has(message.id)) return;
    const subscription = { message, begun: new Set<string>(), open: new Set<string>() };
    this.#subscriptions.set(message.id, subscription);
    this.#effects.push({ type: "open", message });
    for (const task of tasks) this.#consider(subscription, task);
    this.#finishIfDone(message.id);
  }

  #consider(subscription: Subscription, task: Task): void {
    const { message, begun, open } = subscription;
    if (begun.has(task.id) || !isSelected(task, message.selector) || !hasOutput(task)) return;
    begun.add(task.id);
    if (this.#openCount() >= outputsMax) {
      const reason = `this node is already streaming the logs of ${outputsMax} tasks: select fewer tasks`;
      this.#effects.push({ type: "refuse-output", message, task, reason });
      return;
    }
    open.add(task.id);
    this.#effects.push({ type: "send-output", message, task });
  }

  #openCount(): number {
    return [...this.#subscriptions.values()].reduce((count, { open }) => count + open.size, 0);
  }

  #finishIfDone(id: string): void {
    const subscription = this.#subscriptions.get(id);
    if (subscription === undefined || subscription.open.size > 0) return;
    // When following, stay open: more tasks may start later.
    if (subscription.message.options?.follow) return;
    this.#subscriptions.delete(id);
    this.#effects.push({ type: "finish", subscriptionId: id });
  }

  #cancel(id: string): void {
    if (this.#subscriptions.delete(id)) this.#effects.push({ type: "cancel", subscriptionId: id });
  }
}

function isSelected(task: Task, selector: LogSelector | undefined): boolean {
  if (selector === undefined) return false;
  const { taskIds, serviceIds, nodeIds } = selector;
  return (
    taskIds.includes(task.id) ||
    serviceIds.includes(task.serviceId) ||
    nodeIds.includes(task.nodeId)
  );
}
