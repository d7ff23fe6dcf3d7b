import { services } from "@swarmkit/proto";
import type { PulledImage } from "@swarmkit/proto/types";
import { RpcClient } from "../grpc/client/client.ts";
import type { NodeParts } from "./assemble-node.ts";
import { askInTurn, toDialTarget } from "./manager-calls.ts";

const timeoutMs = 15_000;

/** Asks the leader, through any manager, for the IDs of the images that this node may remove. */
export function judgeImages(
  { route, security }: NodeParts,
  images: readonly PulledImage[],
): Promise<readonly string[]> {
  return askInTurn(route.renewalTargets(), async (target) => {
    const { address, trust } = toDialTarget(target, security.identity);
    const client = new RpcClient(address, trust);
    try {
      return (await client.call(services.Leftovers.JudgeImages, { images }, { timeoutMs }))
        .removableIds;
    } finally {
      client.close();
    }
  });
}
