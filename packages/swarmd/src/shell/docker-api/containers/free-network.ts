import type { Network } from "@swarmkit/proto/types";
import type { Engines } from "./engines.ts";
import { removeRun } from "./remove-run.ts";
import { isOver, listRuns } from "./run-services.ts";

/**
 * Removes exited `docker run --rm` containers from a network: users consider them gone, so they must not block its
 * removal.
 */
export async function freeNetwork(engines: Engines, { id, spec }: Network): Promise<void> {
  const names = [id, spec.annotations.name];
  for (const run of await listRuns(engines.swarm)) {
    const isThere = run.service.spec.task.networks.some(({ target }) => names.includes(target));
    if (isThere && isOver(run)) await removeRun(engines, run.service.id);
  }
}
