import { afterAll, afterEach, beforeAll, describe } from "vitest";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { chaosHeartbeatSeconds } from "../lib/chaos/chaos-run.ts";
import { testRestarts } from "../lib/chaos/restart-suite.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload } from "../lib/swarm/workload.ts";

describe.runIf(hasEngineFor("restarts on a Docker engine"))("on a Docker engine", () => {
  let swarm: TestSwarm;
  beforeAll(async () => {
    swarm = await TestSwarm.startMany(await dockerWorkload(testEngine), {
      workers: 2,
      heartbeatSeconds: chaosHeartbeatSeconds,
    });
  });
  afterEach(() => swarm.clear());
  afterAll(() => swarm?.destroy());

  testRestarts(() => swarm, { rounds: 10, roundsPerCheck: 5 });
});
