// Starts swarms that belong to a single test.
import { onTestFinished } from "vitest";
import { ManagersWorld, type ManagersWorldOptions } from "./managers-world.ts";
import type { TestSwarm } from "./test-swarm.ts";

/** Starts managers and a worker that are destroyed when the current test finishes. A failed test keeps its logs. */
export async function startManagers(
  managers: number,
  options: Omit<ManagersWorldOptions, "managers"> = {},
): Promise<ManagersWorld> {
  const world = await ManagersWorld.start({ managers, ...options });
  endWithTest(world.swarm, () => world.destroy());
  return world;
}

/** Calls `destroy` when the current test finishes. Keeps the swarm's directory if the test failed. */
export function endWithTest(swarm: TestSwarm, destroy: () => Promise<void>): void {
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") swarm.keepDir();
    await destroy();
  });
}
