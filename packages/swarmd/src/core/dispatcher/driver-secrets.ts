import type { Secret, Task } from "@swarmkit/proto/types";
import { compareTaskStates } from "@swarmkit/spec";

/** A request to a secret driver for a secret's value for one task. */
export interface SecretRequest {
  readonly secret: Secret;
  readonly task: Task;
}

/** A value returned by a secret driver. */
export interface DriverValue {
  readonly data: Uint8Array;
  /** True if the value must not be shared with other tasks. */
  readonly doNotReuse: boolean;
}

type Answer = DriverValue | "awaited" | "refused";

/**
 * The values that secret drivers return for one node's tasks. Drivers are queried separately for each task. Values are
 * kept only here, and only until the task is sent.
 */
export class DriverSecrets {
  /** Keyed by task ID, then by secret ID. */
  readonly #answers = new Map<string, Map<string, Answer>>();
  #requests: SecretRequest[] = [];

  /** Returns false while the task is waiting for a driver. Queues a request for each secret not yet requested. */
  isReady(task: Task, secrets: readonly Secret[]): boolean {
    // A running task already has its secrets, and some drivers generate a new value on every request.
    const isPastNeed = compareTaskStates(task.status.state, "RUNNING") >= 0;
    if (isPastNeed || secrets.length === 0) return true;
    const answers = this.#answers.get(task.id) ?? new Map<string, Answer>();
    for (const secret of secrets) {
      if (secret.spec.driver === undefined || answers.has(secret.id)) continue;
      answers.set(secret.id, "awaited");
      this.#requests.push({ secret, task });
    }
    if (answers.size > 0) this.#answers.set(task.id, answers);
    return [...answers.values()].every((answer) => answer !== "awaited");
  }

  /** Returns the driver requests queued since the last call. */
  takeRequests(): readonly SecretRequest[] {
    const requests = this.#requests;
    this.#requests = [];
    return requests;
  }

  /** Records a driver's response, which is undefined on failure. Responses for removed tasks are dropped. */
  answer(taskId: string, secretId: string, value: DriverValue | undefined): void {
    const answers = this.#answers.get(taskId);
    if (answers?.get(secretId) === "awaited") answers.set(secretId, value ?? "refused");
  }

  /** Returns the secret with the task's value. A value that must not be shared gets a task-specific secret ID. */
  find(taskId: string, secret: Secret): Secret | undefined {
    const answer = this.#answers.get(taskId)?.get(secret.id);
    if (answer === undefined || typeof answer === "string") return undefined;
    const spec = { ...secret.spec, data: answer.data };
    if (!answer.doNotReuse) return { ...secret, spec };
    return { ...secret, id: `${secret.id}.${taskId}`, spec, internal: true };
  }

  /** Drops the values of a task that has been sent or removed. */
  forget(taskId: string): void {
    this.#answers.delete(taskId);
  }
}
