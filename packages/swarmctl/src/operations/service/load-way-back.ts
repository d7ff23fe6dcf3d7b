import type { Task } from "@swarmkit/proto/types";
import { chooseWayBack, type Release, type WayBack } from "@swarmkit/spec/problems";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { readSwarm } from "../../client/load-state.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import type { CommandContext } from "../command/context.ts";

/** If the histories cannot be read, the service and its `tasks` decide alone, so that no advice hides the report. */
export async function loadWayBack(
  { client }: Pick<CommandContext, "client">,
  release: Release,
  tasks: readonly Task[] = [],
): Promise<WayBack> {
  const loaded = await readSwarm(client, (it) => chooseWayBack(it, release)).catch(skipFailure);
  return loaded ?? chooseWayBack(toSwarmState({ task: tasks }), { service: release.service });
}
