import type { Finding, Node } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { checkLeaderNeeds } from "@swarmkit/spec/admission";
import { moveVolumesPolicy } from "@swarmkit/spec/policies";
import { readSwarm } from "../../client/load-state.ts";
import { RpcError } from "../../client/rpc-error.ts";
import type { CommandContext } from "../command/context.ts";
import { checkMovingContainers } from "./check-image-volumes.ts";
import { requestLocalData } from "./requests.ts";
import { tellScratchPaths } from "./scratch-paths.ts";

/** Removes the records of earlier moves from these nodes. The leader then repeats those that failed. */
export async function prepareMoves(context: CommandContext, nodes: readonly Node[]): Promise<void> {
  // A drain of several nodes pauses them first, so it must not be refused after that.
  const refusal = await readSwarm(context.client, (state) =>
    checkLeaderNeeds(state, [moveVolumesPolicy]),
  );
  if (refusal !== undefined) throw new RpcError("INVALID_ARGUMENT", refusal.message);
  for (const { id: nodeId } of nodes)
    await requestLocalData(context.client, "ClearMoves", { nodeId }, "cannot drain the node");
}

/** Asks the node's engine what its moves would leave behind. Throws CliError if one would lose data. */
export async function checkNodeContainers(
  context: CommandContext,
  { id }: Node,
): Promise<readonly Finding[]> {
  const { tasks } = await context.client.call("ListTasks", { filters: { nodeIds: [id] } });
  await tellScratchPaths(
    context,
    tasks.filter((it) => isWanted(it) && it.slot > 0),
  );
  return await checkMovingContainers(context, tasks);
}
