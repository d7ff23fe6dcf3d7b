import { afterAll, afterEach, beforeAll } from "vitest";
import { chaosHeartbeatSeconds } from "../lib/chaos/chaos-run.ts";
import { testRestarts } from "../lib/chaos/restart-suite.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

let swarm: TestSwarm;
beforeAll(async () => {
  swarm = await TestSwarm.startMany(processWorkload, {
    workers: 2,
    heartbeatSeconds: chaosHeartbeatSeconds,
  });
});
afterEach(() => swarm.clear());
afterAll(() => swarm?.destroy());

testRestarts(() => swarm, { rounds: 12, roundsPerCheck: 3 });
