// Checks linearizability under random faults, with real managers in separate network namespaces.
import { expect, test } from "vitest";
import { hasNetworkLabFor } from "../../../scripts/lib/hosts/network-lab.ts";
import { startManagers } from "../swarm/own-world.ts";
import { ChaosRun, chaosHeartbeatSeconds, readChaosPlan } from "./chaos-run.ts";

/** Defines the test for a swarm with this many managers. */
export function testManagerChaos(managers: number): void {
  const { plan, testOptions } = readChaosPlan(22_000);
  test.runIf(hasNetworkLabFor(`${managers} managers under random faults`))(
    `${managers} managers stay linearizable and lose no write under random faults`,
    testOptions,
    async () => {
      expect(Number.isInteger(plan.seed), "SWARMKIT_TEST_SEED is a number").toBe(true);
      const options = { isolated: true, heartbeatSeconds: chaosHeartbeatSeconds };
      await new ChaosRun(await startManagers(managers, options), plan).run();
    },
  );
}
