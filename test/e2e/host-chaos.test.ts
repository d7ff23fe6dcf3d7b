// Injects random faults on one host and checks that it converges to the desired tasks. For a more thorough run than in
// CI, set SWARMKIT_TEST_CHAOS_MS=600000.
import { expect, test } from "vitest";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { readChaosPlan } from "../lib/chaos/chaos-run.ts";
import { HostChaos } from "../lib/chaos/host-chaos.ts";

const { plan, testOptions } = readChaosPlan(0);

test.runIf(hasGoEngine("host-chaos.test.ts"))(
  "the engine converges to the tasks in the store after random faults",
  testOptions,
  async () => {
    const counts = await HostChaos.run(plan);
    process.stderr.write(`chaos on one host: ${JSON.stringify(counts)}\n`);
    expect(Object.keys(counts).length).toBeGreaterThan(10);
  },
);
