// Fuzzes container specs. Each must run or fail with a reason, and the agent must survive. For a more thorough run than
// in CI, set SWARMKIT_TEST_SPECS=2000 and any SWARMKIT_TEST_SEED.
import { expect, test } from "vitest";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { randomContainers } from "../lib/specs/random-containers.ts";
import { ExecutorAgent } from "../lib/swarm/executor-agent.ts";

const seed = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);
const count = Number(process.env["SWARMKIT_TEST_SPECS"] ?? 30);
/** Tasks at a time. */
const batchSize = 10;
const title = "a container with a random spec runs, or is rejected with a reason";
const limit = { timeout: 600_000 + count * 2000 };

test.runIf(hasEngineFor(title))(title, limit, async () => {
  await ensureTestImage(testEngine);
  await runAll(await ExecutorAgent.onEngine(testEngine));
});

test("a process with a random spec runs, or is rejected with a reason", limit, async () => {
  await runAll(await ExecutorAgent.onHost());
});

async function runAll(agent: ExecutorAgent): Promise<void> {
  const specs = (await randomContainers(seed, count)).map((container, index) => ({
    id: `fuzzed-${index}`,
    container,
  }));
  const outcomes = { ran: 0, refused: 0 };
  const unexplained: object[] = [];
  try {
    while (specs.length > 0) {
      const batch = specs.splice(0, batchSize);
      for (const { id, container } of batch) agent.assign(id, { container });
      for (const { id, container } of batch) {
        const { state, err } = await agent.dispatcher.reported(id, "RUNNING");
        const hasRun = state === "RUNNING" || state === "COMPLETE";
        outcomes[hasRun ? "ran" : "refused"] += 1;
        if (!hasRun && err === "") unexplained.push({ state, container });
        agent.unassign(id);
      }
    }
  } finally {
    await agent.leave();
  }
  expect({ unexplained, faults: agent.faults, seed }).toEqual({
    unexplained: [],
    faults: [],
    seed,
  });
  expect(outcomes.ran, "some must run").toBeGreaterThan(0);
  expect(outcomes.refused, "some must be refused").toBeGreaterThan(0);
}
