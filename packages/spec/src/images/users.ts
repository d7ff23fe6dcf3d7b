import type { Service } from "@swarmkit/proto/types";
import { ownerIdOf } from "../releases/runs.ts";
import { findPushedDigest } from "./pushed-names.ts";

/** Returns, by the digest of a pushed image, the names of the services that run it or would roll back to it. */
export function findUsers(services: readonly Service[]): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const { spec, previousSpec } of services) {
    // A run needs its image only while it has a task, and tasks are counted separately.
    if (ownerIdOf(spec) !== undefined) continue;
    const digests = [spec, previousSpec].flatMap(
      (one) => findPushedDigest(one?.task.container?.image ?? "") ?? [],
    );
    for (const digest of new Set(digests))
      users.set(digest, [...(users.get(digest) ?? []), spec.annotations.name].sort());
  }
  return users;
}
