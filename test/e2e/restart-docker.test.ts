// Kills swarmd while it creates and removes containers. restart-process.test.ts has the directed cases.
import { afterAll, beforeAll, describe, test } from "vitest";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { chaosHeartbeatSeconds, chaosSeed } from "../lib/chaos/chaos-run.ts";
import { KillRun } from "../lib/chaos/kill-run.ts";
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
  afterAll(() => swarm?.destroy());

  test("random kills lose no acknowledged change and duplicate no task", async () => {
    await new KillRun(swarm, chaosSeed, { rounds: 10, roundsPerCheck: 5 }).run();
  });
});
