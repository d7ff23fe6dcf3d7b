import { ApiProblem } from "../http/api-problem.ts";
import type { SwarmClient } from "../swarm/swarm-client.ts";

/** A service with all its tasks, or individual tasks. */
export type Watched = { readonly serviceId: string } | { readonly taskIds: readonly string[] };

/** Bit mask of the create, update and remove actions. */
const action = 7 as never;

/** Calls `check` now and after each change to the objects, and returns its first defined result. */
export async function awaitChange<T>(
  swarm: SwarmClient,
  watched: Watched,
  check: () => Promise<T | undefined>,
): Promise<T> {
  const entries =
    "taskIds" in watched
      ? watched.taskIds.map((id) => ({ kind: "task", action, filters: [{ id }] }))
      : [
          { kind: "task", action, filters: [{ serviceId: watched.serviceId }] },
          { kind: "service", action, filters: [{ id: watched.serviceId }] },
        ];
  // The watch sends its first message immediately, before any change.
  for await (const _ of swarm.stream("Watch", { entries })) {
    const found = await check();
    if (found !== undefined) return found;
  }
  throw new ApiProblem(503, "this manager is shutting down; retry the request");
}
