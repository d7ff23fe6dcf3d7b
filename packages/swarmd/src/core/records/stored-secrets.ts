// Finds the secrets that the leader masks in a text about a task. A task can print a secret that was rotated, for
// example from a file in its volume, and its node never receives that version.
import type { Secret, Task } from "@swarmkit/proto/types";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { versionPrefixLengthMax, withoutDigest } from "@swarmkit/spec/stack";
import { taskReferences } from "../model/task-references.ts";
import type { ReadView } from "../store/types.ts";

/** Returns the data of every stored version of the task's secrets, and of those in its service's previous spec. */
export function findStoredSecrets(task: Task, view: ReadView): readonly Uint8Array[] {
  const service = view.get("service", task.serviceId);
  // A hook or a cron job's run is a service of its own, which has no previous spec.
  const ownerId = service && ownerIdOf(service.spec);
  const previous = (ownerId === undefined ? service : view.get("service", ownerId))?.previousSpec;
  const prefixes = [task.spec, previous?.task]
    .flatMap((spec) => (spec === undefined ? [] : taskReferences({ spec }).secrets))
    .flatMap(({ secretId }) => view.get("secret", secretId) ?? [])
    .map(versionPrefixOf);
  return [...new Set(prefixes)]
    .flatMap((prefix) =>
      view
        .find("secret", { by: "name-prefix", prefix })
        .filter((secret) => versionPrefixOf(secret) === prefix),
    )
    .map(({ spec }) => spec.data);
}

function versionPrefixOf({ spec }: Secret): string {
  return withoutDigest(spec.annotations.name).slice(0, versionPrefixLengthMax);
}
