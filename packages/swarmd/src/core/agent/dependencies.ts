import type { Assignment, Config, Secret, Task, VolumeAssignment } from "@swarmkit/proto/types";
import { taskReferences } from "../model/task-references.ts";
import { lacksCredentials } from "./registry-credentials.ts";

/** Whether a task's dependencies are available on this node. */
export type DependencyState =
  | { readonly type: "present" }
  /**
   * The dependency may still arrive: no complete assignment set has been received, or a volume is not mounted yet.
   * `message` holds the latest error, if any.
   */
  | { readonly type: "awaited"; readonly message?: string | undefined }
  | { readonly type: "missing"; readonly message: string };

/** The dependencies of a single task, keyed by the IDs that the task references. */
export interface TaskDependencies {
  readonly secrets: ReadonlyMap<string, Secret>;
  readonly configs: ReadonlyMap<string, Config>;
  /** The host path at which each of the task's cluster volumes is mounted. */
  readonly volumePaths: ReadonlyMap<string, string>;
}

/** The secrets and configs received from the dispatcher. They are kept only in memory. */
export class Dependencies {
  readonly #secrets: Map<string, Secret> = new Map();
  readonly #configs: Map<string, Config> = new Map();
  #isComplete = false;

  /** Clears all entries before a complete assignment set is applied. */
  reset(): void {
    this.#secrets.clear();
    this.#configs.clear();
    this.#isComplete = true;
  }

  add({ secret, config }: Assignment): void {
    if (secret !== undefined) this.#secrets.set(secret.id, secret);
    if (config !== undefined) this.#configs.set(config.id, config);
  }

  delete({ secret, config }: Assignment): void {
    if (secret !== undefined) this.#secrets.delete(secret.id);
    if (config !== undefined) this.#configs.delete(config.id);
  }

  /** Checks that the task's secrets, configs and registry credentials are available. */
  check(task: Task): DependencyState {
    if (lacksCredentials(task)) return { type: "awaited" };
    const missing = this.#findMissing(task);
    if (missing === undefined) return { type: "present" };
    if (!this.#isComplete) return { type: "awaited" };
    return {
      type: "missing",
      message:
        `${missing} was not sent to this node: check that it still exists; if it uses a secret driver, ` +
        "see the swarmd log on the leader for the driver's error",
    };
  }

  hasFilesOf(task: Task): boolean {
    return this.#findMissing(task) === undefined;
  }

  /** Returns the data of a volume's secrets, keyed by the names that the plugin expects. */
  secretsOf({ secrets }: VolumeAssignment): ReadonlyMap<string, Uint8Array> {
    const found = new Map<string, Uint8Array>();
    for (const { key, secret } of secrets) {
      const data = this.#secrets.get(secret)?.spec.data;
      if (data !== undefined) found.set(key, data);
    }
    return found;
  }

  of(task: Task): Omit<TaskDependencies, "volumePaths"> {
    const { secrets, configs } = taskReferences(task);
    return {
      secrets: pick(secrets, ({ secretId }) => [secretId, this.#findSecret(secretId, task.id)]),
      configs: pick(configs, ({ configId }) => [configId, this.#configs.get(configId)]),
    };
  }

  #findMissing(task: Task): string | undefined {
    const { secrets, configs } = taskReferences(task);
    const secret = secrets.find(({ secretId }) => !this.#findSecret(secretId, task.id));
    if (secret !== undefined) return `secret ${secret.secretName}`;
    const config = configs.find(({ configId }) => !this.#configs.has(configId));
    return config === undefined ? undefined : `config ${config.configName}`;
  }

  /** A secret that must not be shared between tasks is delivered as a per-task copy. */
  #findSecret(secretId: string, taskId: string): Secret | undefined {
    return this.#secrets.get(`${secretId}.${taskId}`) ?? this.#secrets.get(secretId);
  }
}

function pick<R, T>(
  references: readonly R[],
  find: (reference: R) => readonly [id: string, object: T | undefined],
): ReadonlyMap<string, T> {
  const found = new Map<string, T>();
  for (const reference of references) {
    const [id, object] = find(reference);
    if (object !== undefined) found.set(id, object);
  }
  return found;
}
