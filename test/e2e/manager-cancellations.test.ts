// A badly timed stream reset can send Node.js into a native loop that allocates without end. No test timeout can
// interrupt that, so both the manager and its client run in child processes with a memory limit.
import { expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { endWithTest } from "../lib/swarm/own-world.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

const limits = ["--core=0", "--data=1200000000"];
const program = ["--conditions=@swarmkit/source", "test/lib/swarm/cancel-program.ts"];

test("a manager, its agent and its client survive calls that are canceled at random", async () => {
  const swarm = await TestSwarm.startMany(processWorkload, {
    workers: 0,
    place: async () => ({ address: "127.0.0.1:0", launcher: ["prlimit", ...limits] }),
  });
  endWithTest(swarm, () => swarm.destroy());
  const [node] = await swarm.nodes();
  for (const seed of ["1", "2"]) {
    const words = [...program, swarm.local.manager.controlSocket, node?.id ?? "", seed, "400"];
    const result = await run("prlimit", [...limits, process.execPath, ...words], {
      timeoutMs: 120_000,
    });
    expect(result.status, `seed ${seed}: ${result.stderr}`).toBe(0);
    expect(Object.values(JSON.parse(result.stdout)), result.stdout).not.toContain(0);
  }
  await swarm.untilNodesReady();
});
