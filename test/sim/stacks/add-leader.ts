import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";

/** The engine labels of a node that has every feature. */
export const features: Readonly<Record<string, string>> = {
  "swarmkit.ts.features": leaderFeatures.join(","),
  "swarmkit.ts.version": "1",
};

/** Adds a manager that runs no tasks. Moves and early pulls depend on the features of the managers. */
export function addLeader(swarm: SwarmWorld): void {
  const leader = aNode({
    id: "leader",
    role: "MANAGER",
    spec: { desiredRole: "MANAGER", availability: "PAUSE" },
    description: { hostname: "leader", engine: { labels: features } },
    managerStatus: { leader: true },
  });
  swarm.write((tx) => succeed(tx.create("node", leader)));
  swarm.addAgent("leader");
}
