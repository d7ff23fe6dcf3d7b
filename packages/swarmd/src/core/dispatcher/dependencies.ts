import type { Assignment, Secret, Task } from "@swarmkit/proto/types";
import type { ReadView } from "../store/types.ts";
import type { DriverSecrets } from "./driver-secrets.ts";
import { removedConfig, removedSecret } from "./removed-objects.ts";

export interface Reference {
  readonly table: "secret" | "config";
  readonly id: string;
}

interface Dependency {
  readonly reference: Reference;
  /** False if the object was missing and could not be sent. */
  isSent: boolean;
  readonly userIds: Set<string>;
}

/** Tracks the secrets and configs sent to one node, and the tasks and volumes that use them. */
export class Dependencies {
  readonly #byKey = new Map<string, Dependency>();
  readonly #keysOfUser = new Map<string, readonly string[]>();
  readonly #drivers: DriverSecrets;

  constructor(drivers: DriverSecrets) {
    this.#drivers = drivers;
  }

  /** Records the references of a task or volume. Returns the objects that the node does not have yet. */
  take(userId: string, references: readonly Reference[], view: ReadView): readonly Assignment[] {
    const missing: Assignment[] = [];
    const keys: string[] = [];
    for (const named of references) {
      const driven = this.#findDriven(named, userId, view);
      const reference = driven === undefined ? named : { ...named, id: driven.id };
      const key = `${reference.table} ${reference.id}`;
      const dependency = this.#byKey.get(key) ?? { reference, isSent: false, userIds: new Set() };
      this.#byKey.set(key, dependency);
      dependency.userIds.add(userId);
      keys.push(key);
      // A new value from a secret driver replaces the one that the node has.
      const found = dependency.isSent ? undefined : find(reference, view);
      const assignment = driven === undefined ? found : { secret: driven };
      if (assignment === undefined) continue;
      dependency.isSent = true;
      missing.push(assignment);
    }
    if (keys.length > 0) this.#keysOfUser.set(userId, keys);
    return missing;
  }

  has(userId: string): boolean {
    return this.#keysOfUser.has(userId);
  }

  /** Releases the references of a task or volume. Returns the objects that the node should drop. */
  release(userId: string): readonly Assignment[] {
    const dropped: Assignment[] = [];
    for (const key of this.#keysOfUser.get(userId) ?? []) {
      const dependency = this.#byKey.get(key);
      dependency?.userIds.delete(userId);
      if (dependency === undefined || dependency.userIds.size > 0) continue;
      this.#byKey.delete(key);
      if (dependency.isSent) dropped.push(toRemoval(dependency.reference));
    }
    this.#keysOfUser.delete(userId);
    return dropped;
  }

  /** Returns the secret with the value that its driver supplied for the task. */
  #findDriven({ table, id }: Reference, userId: string, view: ReadView): Secret | undefined {
    const secret = table === "secret" ? view.get("secret", id) : undefined;
    return secret && this.#drivers.find(userId, secret);
  }
}

/** Returns the existing secrets that the task's spec references. */
export function secretsOf(task: Task, view: ReadView): readonly Secret[] {
  return referencesOf(task).flatMap(
    ({ table, id }) => (table === "secret" && view.get(table, id)) || [],
  );
}

/** Returns the secrets and configs that the task's spec references, without duplicates. */
export function referencesOf(task: Task): readonly Reference[] {
  const { container, resourceReferences } = task.spec;
  const found: Reference[] = [];
  for (const { resourceType, resourceId } of resourceReferences) {
    if (resourceType === "SECRET") found.push({ table: "secret", id: resourceId });
    if (resourceType === "CONFIG") found.push({ table: "config", id: resourceId });
  }
  for (const { secretId } of container?.secrets ?? [])
    found.push({ table: "secret", id: secretId });
  for (const { configId } of container?.configs ?? [])
    found.push({ table: "config", id: configId });
  if (found.length < 2) return found;
  return [...new Map(found.map((item) => [`${item.table} ${item.id}`, item])).values()];
}

/**
 * Missing objects, and secrets for which the driver returned no value, are not sent. The agent reports them in the
 * task's status.
 */
function find({ table, id }: Reference, view: ReadView): Assignment | undefined {
  if (table === "config") {
    const config = view.get("config", id);
    return config === undefined ? undefined : { config };
  }
  const secret = view.get("secret", id);
  return secret === undefined || secret.spec.driver !== undefined ? undefined : { secret };
}

function toRemoval({ table, id }: Reference): Assignment {
  return table === "secret" ? { secret: removedSecret(id) } : { config: removedConfig(id) };
}
